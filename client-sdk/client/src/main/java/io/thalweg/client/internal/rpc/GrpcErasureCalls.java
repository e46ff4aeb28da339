package io.thalweg.client.internal.rpc;

import com.google.protobuf.ByteString;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.keys.ErasureStatus;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.internal.runtime.port.KeyCalls;
import io.thalweg.proto.v1.DescribeErasureRequest;
import io.thalweg.proto.v1.DescribeErasureResponse;
import io.thalweg.proto.v1.EraseKeyRequest;
import io.thalweg.proto.v1.ErasureServiceGrpc;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.KeyAppendResponse;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The erasure of keys over gRPC, at one broker. */
record GrpcErasureCalls(ErasureServiceGrpc.ErasureServiceStub stub) {
    CompletableFuture<RecordMetadata> erase(String topic, byte[] key, KeyCalls.Stamp stamp) {
        EraseKeyRequest request = EraseKeyRequest.newBuilder()
                .setTopic(topic)
                .setKey(ByteString.copyFrom(key))
                .setProducer(KeyAppendRequest.Producer.newBuilder()
                        .setId(stamp.producerId())
                        .setSequence(stamp.sequence())
                        .setTopicId(Ids.toBytes(stamp.log().topicId()))
                        .setPartition(stamp.log().partition()))
                .build();
        return UnaryCall.<KeyAppendResponse, RecordMetadata>start(
                answer -> stub.eraseKey(request, answer),
                stored -> new RecordMetadata(
                        new TopicPartition(topic, stored.getPartition()),
                        stored.getLastOffset(),
                        stored.getAppendTimeMillis()));
    }

    CompletableFuture<ErasureStatus> describe(TopicPartition partition, long offset) {
        DescribeErasureRequest request = DescribeErasureRequest.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setOffset(offset)
                .build();
        return UnaryCall.<DescribeErasureResponse, ErasureStatus>start(
                answer -> stub.describeErasure(request, answer),
                found -> new ErasureStatus(
                        Ids.toId(found.getTopicId()),
                        found.getBrokersList().stream()
                                .map(GrpcErasureCalls::toBroker)
                                .toList(),
                        found.hasRemovedMillis()
                                ? Optional.of(Instant.ofEpochMilli(found.getRemovedMillis()))
                                : Optional.empty(),
                        found.getMarksMap()));
    }

    private static ErasureStatus.Broker toBroker(DescribeErasureResponse.Broker broker) {
        ErasureStatus.Stage stage = switch (broker.getStage()) {
            case STAGE_IN_LOG -> ErasureStatus.Stage.IN_LOG;
            case STAGE_IN_FILES -> ErasureStatus.Stage.IN_FILES;
            case STAGE_ERASED -> ErasureStatus.Stage.ERASED;
            case STAGE_UNKNOWN, UNRECOGNIZED -> ErasureStatus.Stage.UNKNOWN;
        };
        return new ErasureStatus.Broker(broker.getId(), broker.getReplica(), stage);
    }
}
