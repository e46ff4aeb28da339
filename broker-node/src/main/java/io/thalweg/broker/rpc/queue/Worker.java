package io.thalweg.broker.rpc.queue;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.runtime.share.ShareGroups;
import io.thalweg.broker.security.quota.Throttle;
import io.thalweg.proto.v1.ReceiveResponse;
import java.util.concurrent.CompletableFuture;

/** The client of one {@code Receive} call. No method blocks. */
interface Worker {
    /** Checks the ACLs as they are at this moment. */
    void requireRights() throws RejectedException;

    /** The user's quota for fetched bytes. */
    Throttle throttle();

    /** Completes when the response has been written, or the call was canceled. */
    CompletableFuture<?> ended();

    /** Whether a response cannot reach the client. */
    boolean isGone();

    /** Attributes the creation of a queue to this client. */
    CompletableFuture<ShareGroups.Creation> attributed(CompletableFuture<ShareGroups.Creation> creation);

    void respond(ReceiveResponse response);

    void fail(Failure failure);
}
