package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.runtime.coordinator.OpenRequest;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.coordinator.Reply;

/** An open request, and the listener that receives its one outcome. */
record ListenerReply<T>(OpenRequest request, GroupListener<T> listener) implements Reply<T> {
    /** Sends a result by the rule of {@link OpenRequest#respond}. */
    void respond(Decision decision, T result) {
        request.respond(decision, () -> listener.done(result));
    }

    /** Sends a rejection by the same rule. */
    void reject(Decision decision, GroupRefusal refusal) {
        request.respond(decision, () -> listener.refused(refusal));
    }

    /** For the effects of a committed decision. */
    @Override
    public void done(T result) {
        if (request.close()) {
            listener.done(result);
        }
    }

    @Override
    public void refused(TransactionError error, String message) {
        fail(new GroupRefusal.ByTransaction(error, message));
    }

    /** Fails the request at once. */
    void fail(GroupRefusal refusal) {
        if (request.close()) {
            listener.refused(refusal);
        }
    }
}
