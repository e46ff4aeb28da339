package io.thalweg.broker.rpc.transaction.peer;

import io.thalweg.proto.v1.PeerTransactionRequest;
import io.thalweg.proto.v1.PeerTransactionResponse;
import java.util.concurrent.CompletableFuture;

/** One request and its responses. The first final response or failure decides; later ones are ignored. Thread-safe. */
interface PeerCall {
    /** Passes the request to this broker's own coordinator or partition. */
    void runOn(LocalTransactions local);

    /** The request for another broker, without a call number. */
    PeerTransactionRequest.Builder request();

    void onResponse(PeerTransactionResponse response);

    /** @param cause completes a sentence that begins with the receiver, such as "did not respond" */
    void fail(String cause);

    /** Completes when the call is decided. */
    CompletableFuture<?> decided();
}
