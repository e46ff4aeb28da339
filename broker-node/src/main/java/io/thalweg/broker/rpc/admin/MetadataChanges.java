package io.thalweg.broker.rpc.admin;

import io.grpc.Context;
import io.thalweg.broker.rpc.AttemptHeader;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.runtime.link.Proposed;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.ItemOutcome;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.proto.v1.ErrorReason;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Brings changes to the metadata leader and their outcome back to this broker's own image. Thread-safe. */
public final class MetadataChanges {

    private static final long TIMEOUT_MILLIS = 20_000;
    private static final long OWN_IMAGE_WAIT_SECONDS = 5;

    private final MetadataLink metadata;
    private final ImageView view;
    private final @Nullable CallAttempt mark;

    public MetadataChanges(MetadataLink metadata, ImageView view) {
        this(metadata, view, null);
    }

    private MetadataChanges(MetadataLink metadata, ImageView view, @Nullable CallAttempt mark) {
        this.mark = mark;
        this.metadata = metadata;
        this.view = view;
    }

    /** The image of this broker. */
    public ImageView view() {
        return view;
    }

    /** The id of the client's call, which all its attempts share, or null if the client sent none. */
    @Nullable
    UUID call() {
        return mark == null ? null : mark.call();
    }

    /**
     * Proposes a command, whatever the apply says to it. A rejection other than {@code TIMED_OUT}, of the command or of
     * an item, means that no copy of it takes effect.
     *
     * @param waitUntilServed complete after the brokers concerned have acted on it, within a bound
     */
    public CompletableFuture<Proposed> propose(Command command, boolean waitUntilServed) {
        Command proposed = mark != null && supportsAttempts() ? new Command.Attempt(mark, command) : command;
        if (command instanceof Command.Barrier) {
            return metadata.propose(proposed, waitUntilServed, TIMEOUT_MILLIS);
        }
        // If two concurrent proposals get the same id, the worst result is that one is fenced, with TIMED_OUT.
        UUID id = new UUID(view.image().index(), proposed.hashCode());
        boolean fences = supportsAttempts();
        Command sent = fences ? new Command.Attempt(new CallAttempt(id, 1), proposed) : proposed;
        return metadata.propose(sent, waitUntilServed, TIMEOUT_MILLIS).thenCompose(outcome -> {
            if (!outcome.duplicated()) {
                return CompletableFuture.completedFuture(outcome);
            }
            return (fences ? fenceCopies(id) : CompletableFuture.allOf())
                    .thenCompose(fenced -> ownImage(outcome.index()))
                    .thenApply(image -> new Proposed(
                            outcome.index(), DuplicateReplies.resolve(command, outcome.reply(), image), true));
        });
    }

    /** Keeps a copy that is still in transit from undoing a change that follows the response. */
    private CompletableFuture<Void> fenceCopies(UUID id) {
        Command fence = new Command.Attempt(new CallAttempt(id, 2), new Command.Barrier());
        return metadata.propose(fence, false, TIMEOUT_MILLIS)
                .thenAccept(outcome -> {})
                .exceptionallyCompose(MetadataChanges::unconfirmed);
    }

    /** A step that follows a change must not fail with a reason that says that nothing has changed. */
    static <T> CompletableFuture<T> unconfirmed(Throwable problem) {
        return CompletableFuture.failedFuture(new RejectedException(Failure.of(
                ErrorReason.ERROR_REASON_TIMED_OUT,
                "The change may have taken effect; check the current state. "
                        + Replies.failure(problem).message())));
    }

    /** Waits for the index, and returns an older image if that takes too long. */
    private CompletableFuture<ClusterImage> ownImage(long index) {
        return view.atLeast(index).completeOnTimeout(view.image(), OWN_IMAGE_WAIT_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Runs a client's call in its context. A retry first fences the earlier attempts through the log, so that they
     * cannot take effect later, even if the retry itself changes nothing.
     *
     * @param call must propose through its argument, which marks the commands with the attempt
     */
    public <T> CompletableFuture<T> fenced(Context context, Function<MetadataChanges, CompletableFuture<T>> call) {
        CallAttempt attempt = AttemptHeader.ATTEMPT.get(context);
        if (attempt == null) {
            return call.apply(this);
        }
        MetadataChanges marked = new MetadataChanges(metadata, view, attempt);
        if (attempt.number() == 1 || !supportsAttempts()) {
            return call.apply(marked);
        }
        return marked.accepted(new Command.Barrier(), false)
                .thenComposeAsync(index -> call.apply(marked), context::run);
    }

    /** Voters of an older release cannot read the marked command. */
    private boolean supportsAttempts() {
        return view.image().counters().featureLevel() >= FeatureLevel.CALL_ATTEMPTS;
    }

    /** Outcome of each item of a command with many, in order, and the index of the command. */
    record Items(long index, List<ItemOutcome> items) {}

    /** Proposes a command whose items stand alone; waits as {@link #accepted(Proposed)}. */
    CompletableFuture<Items> items(Command command) {
        return propose(command, false)
                .thenCompose(outcome -> Replies.accepted(outcome.reply())
                        .thenCompose(reply -> accepted(outcome).thenApply(index -> new Items(index, reply.items()))));
    }

    /** Returns the index of the command, or fails as the rejection says. */
    CompletableFuture<Long> accepted(Command command, boolean waitUntilServed) {
        return propose(command, waitUntilServed).thenCompose(this::accepted);
    }

    /**
     * The same for an outcome. Waits until this broker's own image has the change, so that its client reads its own
     * writes.
     */
    public CompletableFuture<Long> accepted(Proposed outcome) {
        return Replies.accepted(outcome.reply())
                .thenCompose(accepted -> ownImage(outcome.index()).thenApply(image -> outcome.index()));
    }
}
