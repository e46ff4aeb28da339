package io.thalweg.broker.transaction.coordinator;

import io.thalweg.broker.transaction.TransactionError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Init: fences the earlier producers of an id, aborts their transaction, and waits for all their markers. */
final class InitProtocol {
    /** A shard may have this many ids even if the other shards have used up the memory. */
    private static final int MIN_IDS = 32;

    private final Ledger ledger;

    InitProtocol(Ledger ledger) {
        this.ledger = ledger;
    }

    void init(InitRequest request, Reply<TransactionRef> reply) {
        int maxTimeout = ledger.limits.maxTimeoutMillis();
        if (request.timeoutMillis() <= 0 || request.timeoutMillis() > maxTimeout) {
            reply.refused(
                    TransactionError.INVALID_TIMEOUT,
                    "The transaction timeout must be 1 to " + maxTimeout + " ms, but is " + request.timeoutMillis()
                            + " ms. The broker setting transaction.max.timeout.ms sets the maximum.");
            return;
        }
        IdState state = ledger.ids.get(request.id());
        TransactionRef previous = request.previous();
        if (state == null || previous == null) {
            raiseEpoch(state, request, reply);
        } else if (!state.abortedByCoordinator && ledger.wasReplaced(state, previous)) {
            repeat(state, request, reply);
        } else if (mayContinue(state, previous)) {
            raiseEpoch(state, request, reply);
        } else {
            ledger.refuse(Objection.fenced(state.id), reply);
        }
    }

    /** Besides the current pair, a producer may name one that it lost to an abort, or to an end without a response. */
    private boolean mayContinue(IdState state, TransactionRef previous) {
        if (state.abortedByCoordinator) {
            return ledger.wasReplaced(state, previous);
        }
        IdState.End end = state.lastEnd;
        return previous.hasEpochOf(state.current)
                || (end != null && state.open == null && previous.hasEpochOf(end.transaction()));
    }

    /** The response to an init was lost, or this is a late duplicate, which must not abort anything. */
    private void repeat(IdState state, InitRequest request, Reply<TransactionRef> reply) {
        if (!state.user.equals(request.user())) {
            ledger.refuse(Objection.wrongUser(state.id), reply);
            return;
        }
        ledger.hear(state, request.connection());
        ledger.respondProved(responseAfterMarkers(state, reply));
    }

    private void raiseEpoch(@Nullable IdState known, InitRequest request, Reply<TransactionRef> reply) {
        boolean full = known == null
                && (ledger.ids.size() >= ledger.limits.maxIds()
                        || (ledger.ids.size() >= MIN_IDS && ledger.memoryFull.getAsBoolean()));
        IdState victim = full ? ledger.ids.victim() : null;
        if (full && victim == null) {
            ledger.refuse(
                    Objection.limit("Coordinator partition " + ledger.shard + " has " + ledger.ids.size()
                            + " transactional ids, all with an unfinished transaction; end some of them."),
                    reply);
            return;
        }
        if ((known == null || known.open == null) && !ledger.host.acceptsNewTransactions()) {
            ledger.refuse(Objection.diskFull(), reply);
            return;
        }
        TransactionRef next = ledger.nextEpoch(known);
        if (next == null) {
            ledger.refuse(Objection.noProducerId(), reply);
            return;
        }
        var draft = new DecisionDraft();
        if (victim != null) {
            ledger.forget(victim, draft);
        }
        IdState state = known == null ? new IdState(request.id(), next) : known;
        ledger.decide(state, false, draft);
        state.timeoutMillis = request.timeoutMillis();
        state.user = request.user();
        state.outcome = TransactionState.EMPTY;
        state.replaced = request.previous();
        state.abortedByCoordinator = false;
        state.lastEnd = null;
        state.disowned = false;
        state.recoveryEpoch = ledger.recoveryEpoch;
        // The new epoch fences all earlier requests, on whatever connection.
        state.connection = request.connection();
        ledger.advance(state, next, draft);
        draft.then(responseAfterMarkers(state, reply));
        ledger.submit(draft);
    }

    private Runnable responseAfterMarkers(IdState state, Reply<TransactionRef> reply) {
        TransactionRef next = state.current;
        List<Transaction> earlier = List.copyOf(state.ending);
        return () -> ledger.waits.respondWhen(
                state, () -> earlier.stream().allMatch(transaction -> transaction.unmarked.isEmpty()), next, reply);
    }
}
