package io.thalweg.broker.membership;

import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.runtime.link.Proposed;
import io.thalweg.broker.runtime.link.UnansweredException;
import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.codec.ReplyCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.ProposeRequest;
import io.thalweg.proto.v1.ProposeResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Brings commands to the metadata leader, wherever it is, and tries again until the deadline. A command can
 * therefore be applied more than once: see {@link Proposed#duplicated}. Thread-safe; nothing blocks.
 */
public final class Proposer implements MetadataLink {

    /** A living leader answers within milliseconds, unless it waits for brokers that are to be served. */
    private static final long PATIENCE_MILLIS = 1_500;

    private final MetadataTransport transport;
    private volatile List<Endpoint> voters;
    private final ScheduledExecutorService executor;
    private final LongSupplier nanos;
    private final Supplier<RandomGenerator> random;
    private volatile @Nullable Endpoint leader;

    /**
     * Creates the proposer.
     *
     * @param executor runs pauses and short callbacks, one thread
     * @param random gives each proposal its own chance, for jitter
     */
    public Proposer(
            MetadataTransport transport,
            List<Endpoint> voters,
            ScheduledExecutorService executor,
            LongSupplier nanos,
            Supplier<RandomGenerator> random) {
        this.transport = transport;
        this.voters = List.copyOf(voters);
        this.executor = executor;
        this.nanos = nanos;
        this.random = random;
    }

    /** The session found the metadata leader there, or lost it (null). */
    void onLeader(@Nullable Endpoint endpoint) {
        leader = endpoint;
    }

    /** Others vote now. */
    void onVoters(List<Endpoint> now) {
        voters = List.copyOf(now);
    }

    /** A search of its own that begins at the leader of the session, if it has one. */
    LeaderSearch search() {
        LeaderSearch search = new LeaderSearch(voters, random.get());
        Endpoint known = leader;
        if (known != null) {
            search.prefer(known);
        }
        return search;
    }

    @Override
    public CompletableFuture<Proposed> propose(Command command, boolean waitUntilServed, long timeoutMillis) {
        ProposeRequest request = ProposeRequest.newBuilder()
                .setCommand(CommandCodec.toProto(command))
                .setWaitUntilServed(waitUntilServed)
                .build();
        Attempts attempts = new Attempts(request, nanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
        executor.execute(attempts);
        return attempts.outcome;
    }

    private final class Attempts implements Runnable {

        private final ProposeRequest request;
        private final long deadlineNanos;
        private final LeaderSearch search = new LeaderSearch(voters, random.get());
        private final CompletableFuture<Proposed> outcome = new CompletableFuture<>();
        private final Set<Endpoint> silent = new HashSet<>();
        private int round;
        private @Nullable Endpoint askedSessionLeader;
        private boolean maybeDone;

        Attempts(ProposeRequest request, long deadlineNanos) {
            this.request = request;
            this.deadlineNanos = deadlineNanos;
        }

        @Override
        public void run() {
            if (outcome.isDone()) {
                return;
            }
            long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - nanos.getAsLong());
            if (leftMillis <= 0) {
                fail();
                return;
            }
            Endpoint known = leader;
            if (known != null && !known.equals(askedSessionLeader)) {
                askedSessionLeader = known;
                search.prefer(known);
            }
            int now = ++round;
            Endpoint voter = search.next();
            if (silent.add(voter)) {
                transport
                        .propose(voter, request, leftMillis)
                        .whenCompleteAsync((response, problem) -> onAnswer(voter, now, response, problem), executor);
            }
            executor.schedule(() -> onSilence(now), Math.min(leftMillis, PATIENCE_MILLIS), TimeUnit.MILLISECONDS);
        }

        /** A frozen voter takes a request and never answers: the next one is asked while this one may still do. */
        private void onSilence(int asked) {
            if (asked == round && !outcome.isDone()) {
                next(null);
            }
        }

        private void next(@Nullable Endpoint hint) {
            round++;
            search.failed(hint);
            executor.schedule(this, search.pauseMillis(), TimeUnit.MILLISECONDS);
        }

        private void onAnswer(
                Endpoint voter, int asked, @Nullable ProposeResponse response, @Nullable Throwable problem) {
            silent.remove(voter);
            if (outcome.isDone()) {
                return;
            }
            if (response != null) {
                outcome.complete(new Proposed(response.getIndex(), ReplyCodec.decode(response.getReply()), inDoubt()));
                return;
            }
            Throwable cause = problem instanceof CompletionException ? problem.getCause() : problem;
            if (cause instanceof VoterRefusal refusal) {
                RejectionReason last = last(refusal.reason());
                if (last != null) {
                    var rejected =
                            new CommandReply.Rejected(last, String.valueOf(refusal.getMessage()), refusal.details());
                    outcome.completeExceptionally(
                            new UnansweredException(inDoubt() ? Proposed.unknown(rejected) : rejected));
                    return;
                }
            }
            maybeDone |= !(cause instanceof VoterRefusal refusal) || isDoubtful(refusal.reason());
            if (asked == round) {
                next(cause instanceof VoterRefusal refusal ? refusal.leaderHint() : null);
            }
        }

        private boolean inDoubt() {
            return maybeDone || !silent.isEmpty();
        }

        private void fail() {
            outcome.completeExceptionally(
                    inDoubt()
                            ? unanswered(
                                    RejectionReason.TIMED_OUT,
                                    "It is not known whether the metadata changed: no metadata leader responded in"
                                            + " time.")
                            : unanswered(RejectionReason.NO_METADATA_QUORUM, "No metadata leader responded in time."));
        }
    }

    private static UnansweredException unanswered(RejectionReason reason, String message) {
        return new UnansweredException(new CommandReply.Rejected(reason, message, Map.of()));
    }

    /** The voter may have logged the command: it says so itself, or its answer got lost. */
    private static boolean isDoubtful(ErrorReason reason) {
        return reason == ErrorReason.ERROR_REASON_TIMED_OUT || reason == ErrorReason.ERROR_REASON_UNSPECIFIED;
    }

    /** The reason, if another voter, or the same one later, would answer alike; else null. */
    private static @Nullable RejectionReason last(ErrorReason reason) {
        return switch (reason) {
            case ERROR_REASON_WRONG_CLUSTER -> RejectionReason.WRONG_CLUSTER;
            case ERROR_REASON_INVALID_REQUEST -> RejectionReason.INVALID_REQUEST;
            case ERROR_REASON_INTERNAL -> RejectionReason.INTERNAL;
            default -> null;
        };
    }
}
