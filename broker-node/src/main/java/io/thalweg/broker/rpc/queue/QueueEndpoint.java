package io.thalweg.broker.rpc.queue;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.CallDeadline;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.group.GroupRights;
import io.thalweg.broker.rpc.queue.leader.CurrentImages;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.AcknowledgeRequest;
import io.thalweg.proto.v1.AcknowledgeResponse;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.QueueServiceGrpc;
import io.thalweg.proto.v1.ReceiveRequest;
import io.thalweg.proto.v1.ReceiveResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The queue service: checks ACLs and requests, and passes them to the routers. Thread-safe, never blocks. */
public final class QueueEndpoint extends QueueServiceGrpc.QueueServiceImplBase {
    private static final int MAX_TOPICS = 1_000;
    private static final int MAX_NAME_CHARS = 249;

    private final RequestListener listener;
    private final CurrentImages images;
    private final QueueRouter router;
    private final AckRouter acks;

    public QueueEndpoint(QueueRouter router, AckRouter acks, CurrentImages images) {
        this.listener = router.parts().listener();
        this.images = images;
        this.router = router;
        this.acks = acks;
    }

    @Override
    public void receive(ReceiveRequest request, StreamObserver<ReceiveResponse> client) {
        Caller caller = Caller.current();
        var observer = (ServerCallStreamObserver<ReceiveResponse>) client;
        try {
            GroupId group = group(caller, request.getGroup());
            List<String> names = topicNames(request);
            Demand demand = Demand.of(request, CallDeadline.remainingNanos());
            RemoteWorker worker = new RemoteWorker(observer, caller, group, names, listener);
            worker.requireRights();
            images.with(image -> names.stream().allMatch(name -> image.topic(name) != null))
                    .thenCompose(image -> awaitMissing(image, group, names))
                    .thenAccept(image -> {
                        try {
                            router.receive(group, topics(image, names), demand, worker);
                        } catch (RejectedException e) {
                            worker.fail(e.failure());
                        }
                    });
        } catch (RejectedException e) {
            fail(client, e.failure());
        }
    }

    @Override
    public void acknowledge(AcknowledgeRequest request, StreamObserver<AcknowledgeResponse> client) {
        Caller caller = Caller.current();
        // The outcomes are still worth storing if the worker has gone.
        ((ServerCallStreamObserver<AcknowledgeResponse>) client).setOnCancelHandler(() -> {});
        try {
            GroupId group = group(caller, request.getGroup());
            AckRouter.TopicRights rights = topic -> caller.require(Operation.READ, topic);
            Replies.send(acks.acknowledge(group, request, rights, CallDeadline.patienceNanos()), client);
        } catch (RejectedException e) {
            fail(client, e.failure());
        }
    }

    /** The call fails for a missing topic in any case, and the worker's next call repeats a failed attempt. */
    private CompletableFuture<ClusterImage> awaitMissing(ClusterImage image, GroupId group, List<String> names) {
        List<String> missing =
                names.stream().filter(name -> image.topic(name) == null).toList();
        if (missing.isEmpty() || image.topic(GroupCoordinators.TOPIC) == null) {
            return CompletableFuture.completedFuture(image);
        }
        return router.parts().groups().awaitTopics(group, missing).handle((done, problem) -> image);
    }

    private static GroupId group(Caller caller, String name) throws RejectedException {
        return new GroupRights(caller).group(Operation.READ, name);
    }

    private static List<String> topicNames(ReceiveRequest request) throws RejectedException {
        int count = request.getTopicsCount();
        if (count < 1 || count > MAX_TOPICS) {
            throw new RejectedException(
                    Failure.invalid("topics must have 1 to " + MAX_TOPICS + " names, not " + count + "."));
        }
        for (String name : request.getTopicsList()) {
            if (name.isEmpty() || name.length() > MAX_NAME_CHARS) {
                throw new RejectedException(
                        Failure.invalid("A topic name must have 1 to " + MAX_NAME_CHARS + " characters."));
            }
        }
        return request.getTopicsList().stream().distinct().toList();
    }

    private static List<Topic> topics(ClusterImage image, List<String> names) throws RejectedException {
        List<Topic> topics = new ArrayList<>(names.size());
        for (String name : names) {
            Topic topic = PartitionLookup.topic(image, ByteString.EMPTY, name);
            requireReadable(topic);
            topics.add(topic);
        }
        return topics;
    }

    static void requireReadable(Topic topic) throws RejectedException {
        if (topic.hidden()) {
            throw new RejectedException(Failure.of(
                    ErrorReason.ERROR_REASON_INTERNAL_TOPIC,
                    "Topic " + topic.name() + " is internal, and cannot be read as a queue."));
        }
    }

    private void fail(StreamObserver<?> client, Failure failure) {
        listener.onError(failure.reason());
        client.onError(StatusMapper.exception(failure));
    }
}
