package io.thalweg.broker.transaction.coordinator;

import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.TransactionError;

/** Why a coordinator refuses a request, with the message for the client. */
record Objection(TransactionError error, String message) {
    /** Whether clients act on the refusal, so that it must not come from a deposed coordinator. */
    boolean isFinal() {
        return error != TransactionError.CONCURRENT
                && error != TransactionError.STALE_CONNECTION
                && error != TransactionError.COORDINATOR_UNAVAILABLE;
    }

    void refuse(Reply<?> reply) {
        reply.refused(error, message);
    }

    EnlistResponse asResponse() {
        return new EnlistResponse.Refused(error, message);
    }

    static Objection unknownId(TransactionalId id) {
        return new Objection(
                TransactionError.UNKNOWN_PRODUCER, "Transactional id " + id + " was not initialized, or has expired.");
    }

    static Objection unknownProducer(long producerId) {
        return new Objection(
                TransactionError.UNKNOWN_PRODUCER,
                "Producer id " + producerId + " does not belong to the transactional id, or the id has expired;"
                        + " initialize it again.");
    }

    static Objection fenced(TransactionalId id) {
        return new Objection(
                TransactionError.FENCED,
                "Transactional id " + id + " has a newer epoch: another producer has initialized it, or the"
                        + " transaction has ended. Give each running producer its own id.");
    }

    static Objection aborted(IdState state) {
        String cause = state.disowned
                ? "because its member left the group"
                : "after its timeout of " + state.timeoutMillis + " ms, for an operator, or after a recovery";
        return new Objection(
                TransactionError.ABORTED, "The coordinator aborted the transaction of " + state.id + " " + cause + ".");
    }

    static Objection wrongUser(TransactionalId id) {
        return new Objection(TransactionError.WRONG_USER, "Another user initialized transactional id " + id + ".");
    }

    static Objection invalid(TransactionalId id, String problem) {
        return new Objection(TransactionError.INVALID_STATE, "Transactional id " + id + ": " + problem + ".");
    }

    static Objection concurrent(TransactionalId id) {
        return new Objection(
                TransactionError.CONCURRENT,
                "An earlier transaction of " + id + " has not ended in all its partitions yet. If this lasts, look"
                        + " for an offline partition with `thalweg transaction describe`.");
    }

    static Objection staleConnection() {
        return new Objection(
                TransactionError.STALE_CONNECTION, "The request came on an earlier connection of its producer.");
    }

    static Objection noProducerId() {
        return new Objection(
                TransactionError.COORDINATOR_UNAVAILABLE, "The coordinator has no unused producer id at the moment.");
    }

    static Objection diskFull() {
        return new Objection(
                TransactionError.COORDINATOR_UNAVAILABLE,
                "The disk of the transaction coordinator is nearly full. Open transactions can end, but none can"
                        + " begin.");
    }

    static Objection limit(String message) {
        return new Objection(TransactionError.LIMIT_REACHED, message);
    }
}
