package io.thalweg.client.internal.runtime.transaction;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.PartitionsLostException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.retry.Verdict;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.CoordinatorRoute;
import io.thalweg.client.internal.runtime.port.MemberOffsets;
import io.thalweg.client.internal.runtime.port.ProducerIdentity;
import io.thalweg.client.internal.runtime.port.TransactionOwner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the transactions of one owner at their coordinator, one after another. Thread-safe; nothing here blocks.
 *
 * <p>The identity of the next transaction comes from one of three steps. If a step fails, {@link #begin} repeats it,
 * unless the failure leads to another step:
 *
 * <pre>
 * commit --rejected--&gt; abort --already aborted--&gt; init with the last identity --id expired--&gt; init
 * </pre>
 *
 * <p>A commit or abort is repeated in the background until the coordinator responds. A commit that was reported as
 * definitely failed is never sent again.
 */
public final class CoordinatorSession {
    private static final long REPEAT_MILLIS = 200;

    private final ClientCore core;
    private final TransactionOwner owner;
    private final CoordinatorRoute route;
    private final int timeoutMillis;

    private Supplier<CompletableFuture<ProducerIdentity>> step = () -> init(null);
    private @Nullable CompletableFuture<ProducerIdentity> next;
    private volatile @Nullable ThalwegException fenced;
    private volatile boolean closed;

    private CoordinatorSession(ClientCore core, TransactionOwner owner, CoordinatorRoute route, int timeoutMillis) {
        this.core = core;
        this.owner = owner;
        this.route = route;
        this.timeoutMillis = timeoutMillis;
    }

    /** @param timeoutMillis 0 for the cluster's default */
    static CoordinatorSession named(ClientCore core, String transactionalId, int timeoutMillis) {
        return new CoordinatorSession(
                core,
                new TransactionOwner.Named(transactionalId),
                CoordinatorRoute.ofTransactionalId(core, transactionalId),
                timeoutMillis);
    }

    public static CoordinatorSession ofMember(ClientCore core, String group, String memberId) {
        return new CoordinatorSession(
                core, new TransactionOwner.Member(group, memberId), new CoordinatorRoute(core, group), 0);
    }

    /** Whether the error concerns the transaction as a whole, and not one of its records or offsets. */
    public static boolean endsTransaction(ErrorReason reason) {
        return switch (reason) {
            case TRANSACTION_ABORTED, INVALID_TRANSACTION_STATE, TRANSACTION_NOT_FOUND, PRODUCER_FENCED -> true;
            default -> false;
        };
    }

    /** Returns the identity of the next transaction, as soon as the previous one is decided. */
    public synchronized CompletableFuture<ProducerIdentity> begin() {
        if (next == null || (next.isCompletedExceptionally() && fenced == null)) {
            next = step.get();
        }
        return next;
    }

    /** Completes when the running step has ended, in whatever way. */
    synchronized CompletableFuture<Boolean> idle() {
        return next == null ? CompletableFuture.completedFuture(true) : next.handle((identity, failure) -> true);
    }

    /** Returns the final error if another producer has taken over the id, otherwise null. */
    @Nullable
    ThalwegException fenced() {
        return fenced;
    }

    /** Commits. A failure states whether its outcome is unknown; if it is known, the transaction is aborted. */
    public synchronized CompletableFuture<Void> commit(ProducerIdentity transaction, MemberOffsets offsets) {
        Commit commit = new Commit(transaction, offsets);
        next = proceed(commit::send);
        return commit.outcome;
    }

    public synchronized void abort(ProducerIdentity transaction) {
        next = proceed(() -> sendAbort(transaction));
    }

    /** Stops repeating requests. */
    public void close() {
        closed = true;
    }

    private synchronized CompletableFuture<ProducerIdentity> proceed(Supplier<CompletableFuture<ProducerIdentity>> to) {
        step = to;
        return to.get();
    }

    private CompletableFuture<ProducerIdentity> sendAbort(ProducerIdentity transaction) {
        return repeat(coordinator -> core.network().transactions().abort(coordinator, owner, transaction))
                .exceptionallyCompose(failure ->
                        endsTransaction(ThalwegException.from(failure).reason())
                                ? proceed(() -> init(transaction))
                                : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<ProducerIdentity> init(@Nullable ProducerIdentity previous) {
        return core.call(
                        route,
                        coordinator -> core.network().transactions().init(coordinator, owner, timeoutMillis, previous))
                .exceptionallyCompose(failure -> {
                    ThalwegException cause = ThalwegException.from(failure);
                    boolean isFenced = cause.reason() == ErrorReason.PRODUCER_FENCED;
                    // Nobody else has a member's id, so only its own delayed request can have fenced it.
                    if (isFenced && owner instanceof TransactionOwner.Named) {
                        fenced = cause;
                    } else if (previous != null && (isFenced || cause.reason() == ErrorReason.TRANSACTION_NOT_FOUND)) {
                        return proceed(() -> init(null));
                    }
                    return CompletableFuture.failedFuture(cause);
                });
    }

    /** Like a call of the client, but without a deadline. */
    private CompletableFuture<ProducerIdentity> repeat(
            Function<BrokerAddress, CompletableFuture<ProducerIdentity>> call) {
        CompletableFuture<ProducerIdentity> result = new CompletableFuture<>();
        repeat(call, result);
        return result;
    }

    private void repeat(
            Function<BrokerAddress, CompletableFuture<ProducerIdentity>> call,
            CompletableFuture<ProducerIdentity> result) {
        core.call(route, call).whenComplete((identity, failure) -> {
            if (failure == null) {
                result.complete(identity);
            } else if (closed
                    || isRejection(failure)
                    || !core.loop().after(REPEAT_MILLIS, () -> repeat(call, result))) {
                result.completeExceptionally(failure);
            }
        });
    }

    /** Whether the request had no effect, and a repetition would fail too. */
    private static boolean isRejection(Throwable failure) {
        BrokerError error = BrokerError.from(failure);
        return Verdict.of(error) == Verdict.GIVE_UP && error.reason() != ErrorReason.INTERNAL;
    }

    /** One commit request with all its attempts. */
    private final class Commit {
        private final ProducerIdentity transaction;
        private final MemberOffsets offsets;
        private final CompletableFuture<Void> outcome = new CompletableFuture<>();
        /** Attempts that may have taken effect. */
        private final AtomicInteger unresolved = new AtomicInteger();

        Commit(ProducerIdentity transaction, MemberOffsets offsets) {
            this.transaction = transaction;
            this.offsets = offsets;
        }

        CompletableFuture<ProducerIdentity> send() {
            return repeat(this::attempt)
                    .thenApply(identity -> {
                        outcome.complete(null);
                        return identity;
                    })
                    .exceptionallyCompose(failure -> failed(ThalwegException.from(failure)));
        }

        private CompletableFuture<ProducerIdentity> attempt(BrokerAddress coordinator) {
            unresolved.incrementAndGet();
            return core.network()
                    .transactions()
                    .commit(coordinator, owner, transaction, offsets)
                    .whenComplete((identity, failure) -> {
                        if (failure != null
                                && isRejection(failure)
                                && !ThalwegException.from(failure).outcomeUnknown()) {
                            unresolved.decrementAndGet();
                        }
                    });
        }

        private CompletableFuture<ProducerIdentity> failed(ThalwegException cause) {
            boolean inDoubt = unresolved.get() > 0 && cause.reason() != ErrorReason.TRANSACTION_ABORTED;
            outcome.completeExceptionally(inDoubt ? unknown(cause) : definite(cause));
            // After a rejected credential, for example, the coordinator has not seen the repetition.
            boolean decided = !inDoubt || endsTransaction(cause.reason()) || cause instanceof PartitionsLostException;
            // Offsets may be rejected permanently, for example if their topic was deleted. An abort carries no
            // offsets, and cannot undo a commit.
            boolean aborts = decided || !offsets.offsets().isEmpty();
            return aborts ? proceed(() -> sendAbort(transaction)) : CompletableFuture.failedFuture(cause);
        }

        private ThalwegException unknown(ThalwegException cause) {
            return ThalwegException.of(
                    ErrorReason.CONNECTION_LOST,
                    "the transaction of " + owner + " may have committed; the last attempt failed with "
                            + cause.reason() + ": " + cause.getMessage(),
                    cause.details(),
                    cause);
        }

        private ThalwegException definite(ThalwegException cause) {
            return ThalwegException.withoutEffect(
                    cause.reason(), String.valueOf(cause.getMessage()), cause.details(), cause);
        }
    }
}
