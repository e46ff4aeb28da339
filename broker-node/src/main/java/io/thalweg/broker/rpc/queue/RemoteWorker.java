package io.thalweg.broker.rpc.queue;

import io.grpc.stub.ServerCallStreamObserver;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.queue.leader.QueueFailures;
import io.thalweg.broker.runtime.share.ShareGroups;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.security.quota.ClientEvent;
import io.thalweg.broker.security.quota.Direction;
import io.thalweg.broker.security.quota.Throttle;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.ReceiveResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A worker at the other end of a gRPC call. For one thread at a time. */
final class RemoteWorker implements Worker {
    private final ServerCallStreamObserver<ReceiveResponse> client;
    private final Caller caller;
    private final GroupId group;
    private final List<String> topics;
    private final RequestListener listener;
    private final Throttle throttle;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private long allowedAtIndex = Long.MIN_VALUE;

    /** To be called before the call's handler returns. */
    RemoteWorker(
            ServerCallStreamObserver<ReceiveResponse> client,
            Caller caller,
            GroupId group,
            List<String> topics,
            RequestListener listener) {
        this.client = client;
        this.caller = caller;
        this.group = group;
        this.topics = topics;
        this.listener = listener;
        this.throttle = caller.throttle(Direction.FETCH);
        client.setOnCancelHandler(() -> ended.complete(true));
        client.setOnCloseHandler(() -> ended.complete(true));
    }

    @Override
    public void requireRights() throws RejectedException {
        long index = caller.accessIndex();
        if (index != allowedAtIndex) {
            caller.require(Right.group(Operation.READ, group.value()));
            for (String topic : topics) {
                caller.require(Right.topic(Operation.READ, topic));
            }
            allowedAtIndex = index;
        }
    }

    @Override
    public Throttle throttle() {
        return throttle;
    }

    @Override
    public CompletableFuture<?> ended() {
        return ended;
    }

    @Override
    public CompletableFuture<ShareGroups.Creation> attributed(CompletableFuture<ShareGroups.Creation> creation) {
        return QueueFailures.attributed(creation, ShareGroups.Creation::created, caller, ClientEvent.QUEUES);
    }

    @Override
    public boolean isGone() {
        return ended.isDone() || client.isCancelled();
    }

    @Override
    public void respond(ReceiveResponse response) {
        client.onNext(response);
        client.onCompleted();
    }

    @Override
    public void fail(Failure failure) {
        listener.onError(failure.reason());
        client.onError(StatusMapper.exception(failure));
    }
}
