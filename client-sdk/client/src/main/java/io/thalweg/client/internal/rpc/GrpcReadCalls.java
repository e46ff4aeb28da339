package io.thalweg.client.internal.rpc;

import com.google.protobuf.ByteString;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Backlog;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.consumer.Isolation;
import io.thalweg.client.internal.runtime.port.ReadCalls;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.ListOffsetsRequest;
import io.thalweg.proto.v1.ListOffsetsResponse;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Offset lookups over gRPC. */
record GrpcReadCalls(Channels channels, long questionMillis) implements ReadCalls {
    @Override
    public CompletableFuture<Backlog> listOffset(
            BrokerAddress leader,
            @Nullable UUID topicId,
            TopicPartition partition,
            Position position,
            Isolation isolation) {
        return lookUp(leader, topicId, partition, position, isolation, true);
    }

    @Override
    public CompletableFuture<ListedOffset> locate(
            BrokerAddress leader, UUID topicId, TopicPartition partition, Position position, Isolation isolation) {
        return lookUp(leader, topicId, partition, position, isolation, false).thenApply(Backlog::listed);
    }

    private CompletableFuture<Backlog> lookUp(
            BrokerAddress leader,
            @Nullable UUID topicId,
            TopicPartition partition,
            Position position,
            Isolation isolation,
            boolean counts) {
        FetchServiceGrpc.FetchServiceStub stub =
                FetchServiceGrpc.newStub(channels.to(leader)).withDeadlineAfter(questionMillis, TimeUnit.MILLISECONDS);
        ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder()
                .setTopic(topicId == null ? partition.topic() : "")
                .setTopicId(topicId == null ? ByteString.EMPTY : Ids.toBytes(topicId))
                .setPartition(partition.partition())
                .setReadUncommitted(isolation == Isolation.READ_UNCOMMITTED);
        long given = position.dispatch(new PositionInto(request));
        if (counts) {
            request.setCountFrom(given);
        }
        return UnaryCall.<ListOffsetsResponse, Backlog>start(
                answer -> stub.listOffsets(request.build(), answer),
                listed -> toBacklog(given >= 0 ? given : listed.getOffset(), listed));
    }

    private static Backlog toBacklog(long offset, ListOffsetsResponse listed) {
        var known = new ListedOffset(
                offset, listed.getTimeMillis(), listed.getLogStart(), listed.getHighWatermark(), listed.getLogEnd());
        return listed.hasRecords() ? Backlog.of(known, listed.getRecords()) : Backlog.of(known);
    }

    /** Puts a position into a request; answers with the offset if that is what the position is, else -1. */
    private record PositionInto(ListOffsetsRequest.Builder request) implements Position.Handler<Long> {
        @Override
        public Long onEarliest() {
            request.setEarliest(true);
            return -1L;
        }

        @Override
        public Long onLatest() {
            request.setLatest(true);
            return -1L;
        }

        @Override
        public Long onOffset(long offset) {
            request.setLatest(true);
            return offset;
        }

        @Override
        public Long onTime(Instant time) {
            request.setTimeMillis(time.toEpochMilli());
            return -1L;
        }
    }
}
