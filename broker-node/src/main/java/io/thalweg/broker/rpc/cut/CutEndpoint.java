package io.thalweg.broker.rpc.cut;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.group.GroupMessages;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.proto.v1.CutOffsetPage;
import io.thalweg.proto.v1.CutServiceGrpc;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.ListCutOffsetsRequest;
import io.thalweg.proto.v1.TakeCutRequest;
import io.thalweg.proto.v1.TakeCutResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The cut service of the client port. Thread-safe. */
public final class CutEndpoint extends CutServiceGrpc.CutServiceImplBase {
    /** Each call holds a page of every broker in memory. */
    private static final int MAX_CALLS = 16;
    /** One user cannot take all calls from the mirror of another. */
    private static final int MAX_CALLS_PER_USER = 4;

    private static final int MAX_TOPICS = 200_000;

    private final ImageView view;
    private final Function<CutCensus.Scope, CutCensus> censuses;
    /** The user of each call in progress. */
    private final List<String> users = new ArrayList<>();

    public CutEndpoint(ImageView view, Function<CutCensus.Scope, CutCensus> censuses) {
        this.view = view;
        this.censuses = censuses;
    }

    @Override
    public void takeCut(TakeCutRequest request, StreamObserver<TakeCutResponse> client) {
        try {
            Replies.send(run(request.getTopicIdsList(), census -> census.take(request)), client);
        } catch (RejectedException e) {
            client.onError(StatusMapper.exception(e.failure()));
        }
    }

    @Override
    public void listCutOffsets(ListCutOffsetsRequest request, StreamObserver<CutOffsetPage> client) {
        try {
            GroupMessages.offsets(List.of(request.getAfter().getOffset()));
            if (Rounds.shards(view.image()).isEmpty()) {
                throw new RejectedException(Replies.failure(Rounds.unavailable("this broker knows no coordinator")));
            }
            Replies.send(
                    run(
                            request.getTopicIdsList(),
                            census -> census.offsetsAfter(request.getBarrier(), request.getAfter())),
                    client);
        } catch (RejectedException e) {
            client.onError(StatusMapper.exception(e.failure()));
        }
    }

    private <T> CompletableFuture<T> run(List<ByteString> topicIds, Function<CutCensus, CompletableFuture<T>> call)
            throws RejectedException {
        Caller caller = Caller.current();
        CutCensus census = censuses.apply(scope(caller, topicIds));
        String user = caller.actor().user();
        admit(user);
        return call.apply(census).whenComplete((response, failure) -> finish(user));
    }

    private CutCensus.Scope scope(Caller caller, List<ByteString> topicIds) throws RejectedException {
        ClusterImage image = view.image();
        if (topicIds.size() > MAX_TOPICS) {
            throw new RejectedException(Failure.invalid("A cut may have at most " + MAX_TOPICS + " topics."));
        }
        Set<ByteString> readable = new LinkedHashSet<>();
        for (ByteString bytes : topicIds) {
            TopicId id = PartitionLookup.id(bytes, "");
            if (id == null) {
                throw new RejectedException(Failure.invalid("A topic id must have 16 bytes."));
            }
            Topic topic = image.topic(id);
            if (topic != null && readable.add(bytes)) {
                caller.require(Operation.READ, id);
                if (topic.hidden()) {
                    throw new RejectedException(Failure.invalid("A cut cannot contain an internal topic."));
                }
            }
        }
        return new CutCensus.Scope(
                List.copyOf(readable), caller.visible(ResourceType.GROUP), caller.visible(ResourceType.TOPIC));
    }

    private synchronized void admit(String user) throws RejectedException {
        if (users.size() >= MAX_CALLS || Collections.frequency(users, user) >= MAX_CALLS_PER_USER) {
            throw new RejectedException(
                    Failure.of(ErrorReason.ERROR_REASON_OVERLOADED, "Too many concurrent cuts; try again later."));
        }
        users.add(user);
    }

    private synchronized void finish(String user) {
        users.remove(user);
    }
}
