package io.thalweg.broker.transaction.coordinator;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.coordinator.EndRequest.Protocol;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** End: stores the outcome, the next transaction and any offsets in one write, and responds before the markers. */
final class EndProtocol {
    private final Ledger ledger;

    EndProtocol(Ledger ledger) {
        this.ledger = ledger;
    }

    void end(EndRequest request, Supplier<Optional<List<Row>>> offsets, Reply<TransactionRef> reply) {
        IdState state = ledger.ids.get(request.id());
        if (state == null) {
            ledger.refuse(Objection.unknownId(request.id()), reply);
            return;
        }
        if (request.id().member() != null && !state.user.equals(request.user())) {
            ledger.refuse(Objection.wrongUser(state.id), reply);
            return;
        }
        IdState.End last = state.lastEnd;
        boolean ofLastEpoch = last != null && request.transaction().hasEpochOf(last.transaction());
        if (last != null && ofLastEpoch && !last.next().hasEpochOf(last.transaction())) {
            repeat(last, request, reply);
            return;
        }
        Objection objection = check(state, request);
        if (objection != null) {
            ledger.refuse(objection, reply);
        } else if (state.open != null || request.protocol() == Protocol.NATIVE) {
            decide(state, request, offsets, reply);
        } else if (request.protocol() == Protocol.KAFKA_V1 && last != null && ofLastEpoch) {
            repeat(last, request, reply);
        } else if (request.commit()) {
            ledger.refuse(Objection.invalid(state.id, "there is no open transaction to commit"), reply);
        } else if (request.protocol() == Protocol.KAFKA_V1) {
            TransactionRef current = state.current;
            ledger.respondProved(() -> reply.done(current));
        } else {
            decide(state, request, offsets, reply);
        }
    }

    private @Nullable Objection check(IdState state, EndRequest request) {
        Objection objection = ledger.checkCurrent(state, request.transaction());
        if (request.protocol() == Protocol.KAFKA_V1) {
            return objection != null || ledger.hear(state, request.connection())
                    ? objection
                    : Objection.staleConnection();
        }
        // The producer wants what the coordinator has done already, and its response can carry the next epoch.
        boolean agrees = objection != null && objection.error() == TransactionError.ABORTED && !request.commit();
        return agrees && !state.disowned ? null : objection;
    }

    private void repeat(IdState.End last, EndRequest request, Reply<TransactionRef> reply) {
        if (last.committed() == request.commit()) {
            ledger.respondProved(() -> reply.done(last.next()));
        } else {
            String outcome = last.committed() ? "committed" : "aborted";
            ledger.refuse(Objection.invalid(request.id(), "the transaction was already " + outcome), reply);
        }
    }

    private void decide(
            IdState state, EndRequest request, Supplier<Optional<List<Row>>> offsets, Reply<TransactionRef> reply) {
        if (state.open == null && !ledger.host.acceptsNewTransactions()) {
            ledger.refuse(Objection.diskFull(), reply);
            return;
        }
        TransactionRef next = next(state, request.protocol());
        if (next == null) {
            ledger.refuse(Objection.noProducerId(), reply);
            return;
        }
        Optional<List<Row>> offsetRows = request.commit() ? offsets.get() : Optional.of(List.of());
        if (offsetRows.isEmpty()) {
            return;
        }
        var draft = new DecisionDraft();
        offsetRows.get().forEach(draft::row);
        ledger.decide(state, request.commit(), draft);
        state.outcome = request.commit() ? TransactionState.COMMITTED : TransactionState.ABORTED;
        state.lastEnd = new IdState.End(request.transaction(), request.commit(), next);
        state.replaced = null;
        state.abortedByCoordinator = false;
        ledger.advance(state, next, draft);
        draft.then(() -> reply.done(next));
        ledger.submit(draft);
    }

    /** Flink may end a version 2 transaction with a version 1 request, so the transaction decides too. */
    private @Nullable TransactionRef next(IdState state, Protocol protocol) {
        Transaction open = state.open;
        boolean keepsEpoch = open != null && protocol == Protocol.KAFKA_V1 && open.versionOne;
        TransactionRef current = state.current;
        return keepsEpoch
                ? new TransactionRef(current.producerId(), current.producerEpoch(), current.number() + 1)
                : ledger.nextEpoch(state);
    }
}
