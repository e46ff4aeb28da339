package io.thalweg.broker.rpc.schema;

import static io.thalweg.broker.rpc.schema.SchemaRequests.rejected;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.StoredResponses;
import io.thalweg.broker.rpc.admin.FreshImages;
import io.thalweg.broker.rpc.admin.MetadataChanges;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.schema.format.SchemaException;
import io.thalweg.metadata.apply.Applied;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.command.SchemaChange;
import io.thalweg.metadata.command.SchemaError;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.proto.v1.ErrorReason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Runs the calls of the registry: bounds their memory, gives them a fresh image, and proposes their changes until no
 * concurrent change interferes. Thread-safe, never blocks.
 */
final class SchemaCalls {
    private static final int FRESH_IMAGE_SECONDS = 4;
    /** Each round has a winner, so this many different schemas can be registered in one subject at once. */
    private static final int MAX_ROUNDS = 64;

    private static final int MAX_PENDING_BYTES = 32 << 20;
    private static final int CALL_BYTES = 8 << 10;

    /** Computes a result from an image. */
    interface Step<T> extends Function<SchemaImage, CompletableFuture<T>> {}

    /** The index is that of the change in the metadata log; 0 if no change was needed. */
    record Outcome<A>(A response, long index) {}

    private final MetadataChanges changes;
    private final FreshImages images;
    private final Executor readers;
    private final Semaphore pendingBytes = new Semaphore(MAX_PENDING_BYTES);

    SchemaCalls(MetadataChanges changes, Executor readers) {
        this.changes = changes;
        this.images = new FreshImages(changes);
        this.readers = readers;
    }

    <A> void serve(MessageLite request, StreamObserver<A> client, Function<Caller, CompletableFuture<A>> call) {
        Caller caller = Caller.current();
        int bytes = CALL_BYTES + Math.min(request.getSerializedSize(), MAX_PENDING_BYTES / 2);
        CompletableFuture<A> response = pendingBytes.tryAcquire(bytes)
                ? completedFuture(caller).thenCompose(call).whenComplete((any, problem) -> pendingBytes.release(bytes))
                : CompletableFuture.failedFuture(overloaded("The broker has too many pending schema requests."));
        Replies.send(
                response.exceptionallyCompose(problem -> CompletableFuture.failedFuture(rejected(failure(problem)))),
                client);
    }

    static Failure failure(Throwable problem) {
        Throwable cause = problem instanceof CompletionException ? problem.getCause() : problem;
        if (cause instanceof SchemaException schema) {
            String message = requireNonNull(schema.getMessage());
            return schema.kind() == SchemaException.Kind.BUSY
                    ? Failure.of(ErrorReason.ERROR_REASON_OVERLOADED, message)
                    : Replies.failure(SchemaError.INVALID_SCHEMA.rejection(message));
        }
        return Replies.failure(problem);
    }

    /** This broker's image, which may be behind. */
    SchemaImage local() {
        return changes.view().image().schemas();
    }

    <T> CompletableFuture<T> on(SchemaImage image, Step<T> step) {
        return completedFuture(image).thenComposeAsync(step, readers);
    }

    /** Runs the step on an image that has every change that was committed before this call. */
    <T> CompletableFuture<T> fresh(Step<T> step) {
        return fresh(step, stale -> CompletableFuture.failedFuture(noQuorum()));
    }

    /** Without a quorum, {@code fallback} runs on the local image. A stale image proves no failure, only a success. */
    <T> CompletableFuture<T> fresh(Step<T> step, Step<T> fallback) {
        return images.next()
                .orTimeout(FRESH_IMAGE_SECONDS, TimeUnit.SECONDS)
                .handle((image, problem) -> problem == null
                        ? on(image.schemas(), step)
                        : on(local(), fallback)
                                .exceptionallyCompose(miss -> CompletableFuture.failedFuture(noQuorum())))
                .thenCompose(Function.identity());
    }

    /** Must be called in the context of the client's call. */
    <A extends Message> CompletableFuture<A> change(A type, Step<SchemaPlans.Plan<A>> planner) {
        Context context = Context.current();
        return changes.once(
                context,
                stored -> completedFuture(StoredResponses.decode(stored, type)),
                proposer -> fresh(planner)
                        .thenCompose(plan -> new Rounds<>(context, proposer, planner, true).propose(plan, 1))
                        .thenApply(Outcome::response));
    }

    /**
     * Like {@link #change}, but a schema that is already registered needs no quorum. The response is not stored,
     * because the state machine assigns its id: a retry finds the schema in the image.
     */
    <A extends Message> CompletableFuture<Outcome<A>> register(Step<SchemaPlans.Plan<A>> planner) {
        Context context = Context.current();
        var hasQuorum = new AtomicBoolean(true);
        Step<SchemaPlans.Plan<A>> withoutQuorum = stale -> {
            hasQuorum.set(false);
            return registered(planner, stale);
        };
        return fresh(planner, withoutQuorum)
                .thenCompose(plan -> hasQuorum.get()
                        ? changes.once(
                                context,
                                stored -> registered(planner, local())
                                        .thenApply(found ->
                                                new Outcome<>(found.response().apply(local()), stored.index())),
                                proposer -> new Rounds<>(context, proposer, planner, false).propose(plan, 1))
                        : unchanged(plan));
    }

    private static <A> CompletableFuture<SchemaPlans.Plan<A>> registered(
            Step<SchemaPlans.Plan<A>> planner, SchemaImage image) {
        return planner.apply(image).thenApply(plan -> {
            if (plan.change() != null) {
                throw rejected(
                        SchemaError.VERSION_NOT_FOUND,
                        "The schema was registered, and has been deleted since. Register it again if you need it.");
            }
            return plan;
        });
    }

    private <A> CompletableFuture<Outcome<A>> unchanged(SchemaPlans.Plan<A> plan) {
        return completedFuture(new Outcome<>(plan.response().apply(local()), 0));
    }

    private static boolean isStale(CommandReply reply) {
        return reply instanceof CommandReply.Rejected rejected && rejected.reason() == RejectionReason.STALE_VERSION;
    }

    private static CompletionException noQuorum() {
        return rejected(
                Failure.of(
                        ErrorReason.ERROR_REASON_NO_METADATA_QUORUM,
                        "The broker cannot confirm the state of the schema registry, because no metadata leader responds. Retry the request."));
    }

    private static CompletionException overloaded(String cause) {
        return rejected(Failure.of(ErrorReason.ERROR_REASON_OVERLOADED, cause + " Retry the request."));
    }

    /** The compare-and-set loop of one call. */
    private final class Rounds<A extends Message> {
        private final Context context;
        private final MetadataChanges proposer;
        private final Step<SchemaPlans.Plan<A>> planner;
        private final boolean storesResponse;

        Rounds(Context context, MetadataChanges proposer, Step<SchemaPlans.Plan<A>> planner, boolean storesResponse) {
            this.context = context;
            this.proposer = proposer;
            this.planner = planner;
            this.storesResponse = storesResponse;
        }

        CompletableFuture<Outcome<A>> propose(SchemaPlans.Plan<A> plan, int round) {
            SchemaChange change = plan.change();
            if (change == null) {
                return unchanged(plan);
            }
            // A trial keeps large rejected commands out of the log.
            ClusterImage current = changes.view().image();
            Applied trial = CommandApply.apply(current, change.command(), current.index() + 1);
            if (trial.reply() instanceof CommandReply.Rejected rejection && !isStale(rejection)) {
                throw rejected(Replies.failure(rejection));
            }
            if (round > MAX_ROUNDS || context.isCancelled()) {
                throw overloaded("Concurrent requests delayed the change for too long.");
            }
            MetadataChanges marked = storesResponse
                    ? proposer.responding(plan.response().apply(trial.image().schemas()))
                    : proposer;
            return marked.propose(change.command(), false).thenCompose(outcome -> {
                if (isStale(outcome.reply())) {
                    return after(outcome.index(), planner).thenCompose(next -> propose(next, round + 1));
                }
                return Replies.accepted(outcome.reply())
                        .thenCompose(accepted -> after(
                                outcome.index(),
                                image -> completedFuture(
                                        new Outcome<>(plan.response().apply(image), outcome.index()))));
            });
        }

        private <T> CompletableFuture<T> after(long index, Step<T> step) {
            return changes.view()
                    .atLeast(index)
                    .orTimeout(FRESH_IMAGE_SECONDS, TimeUnit.SECONDS)
                    .thenCompose(image -> on(image.schemas(), step));
        }
    }
}
