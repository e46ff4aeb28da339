package io.thalweg.broker.rpc.transaction.peer;

import io.thalweg.broker.rpc.exchange.LeaderCall;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.proto.v1.PeerTransactionRequest;
import io.thalweg.proto.v1.PeerTransactionResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * An enlistment. Its caller receives at most one {@link EnlistResponse.Accepted} and then one final response, in that
 * order even if a timeout on another thread overtakes the first.
 */
final class EnlistCall {
    private final Consumer<EnlistResponse> caller;
    private final CompletableFuture<EnlistResponse> outcome = new CompletableFuture<>();

    /** Set by the first response of either kind. */
    private final AtomicBoolean responded = new AtomicBoolean();

    /** Completes when the caller has processed {@code Accepted}. */
    private final CompletableFuture<Boolean> accepted = new CompletableFuture<>();

    private EnlistCall(Consumer<EnlistResponse> caller) {
        this.caller = caller;
    }

    static LeaderCall<PeerTransactionRequest, PeerTransactionResponse> of(
            Enlistment enlistment, LocalTransactions local, Consumer<EnlistResponse> caller) {
        var call = new EnlistCall(caller);
        return new LeaderCall<>(
                call.outcome,
                () -> local.enlist(enlistment, call::respond),
                number -> PeerTransactionRequest.newBuilder()
                        .setCall(number)
                        .setEnlistment(PeerTransactionMessages.encode(enlistment))
                        .build(),
                response -> call.respond(PeerTransactionMessages.decode(response)),
                cause -> call.respond(new EnlistResponse.Refused(
                        TransactionError.COORDINATOR_UNAVAILABLE, "The transaction's coordinator " + cause + ".")));
    }

    private void respond(EnlistResponse response) {
        if (response instanceof EnlistResponse.Accepted) {
            if (!responded.getAndSet(true)) {
                caller.accept(response);
                accepted.complete(true);
            }
        } else if (outcome.complete(response)) {
            if (responded.getAndSet(true)) {
                accepted.thenRun(() -> caller.accept(response));
            } else {
                caller.accept(response);
            }
        }
    }
}
