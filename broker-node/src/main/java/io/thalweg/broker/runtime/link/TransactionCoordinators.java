package io.thalweg.broker.runtime.link;

import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionError;
import java.util.function.Consumer;

/** The way from a participant to the coordinator of a transaction, on this broker or another. */
@FunctionalInterface
public interface TransactionCoordinators {
    /** For a runtime without coordinators. */
    TransactionCoordinators NONE = (enlistment, responses) -> responses.accept(new EnlistResponse.Refused(
            TransactionError.COORDINATOR_UNAVAILABLE, "This broker has no connection to transaction coordinators."));

    /**
     * Makes one attempt, without blocking.
     *
     * @param responses receives at most one {@link EnlistResponse.Accepted}, and then exactly one other response within
     *     a few seconds. It may be called on any thread, including the calling one, and does not block
     */
    void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses);
}
