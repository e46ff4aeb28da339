package io.thalweg.client.internal.rpc;

import com.google.protobuf.ByteString;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.Header;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.runtime.port.LockedRecord;
import io.thalweg.client.internal.runtime.port.QueueAck;
import io.thalweg.client.internal.runtime.port.QueueCalls;
import io.thalweg.proto.v1.AckOutcome;
import io.thalweg.proto.v1.AcknowledgeRequest;
import io.thalweg.proto.v1.AcknowledgeResponse;
import io.thalweg.proto.v1.CreateQueueRequest;
import io.thalweg.proto.v1.CreateQueueResponse;
import io.thalweg.proto.v1.QueueAdminServiceGrpc;
import io.thalweg.proto.v1.QueueServiceGrpc;
import io.thalweg.proto.v1.ReceiveRequest;
import io.thalweg.proto.v1.ReceiveResponse;
import io.thalweg.proto.v1.ReceivedRecord;
import io.thalweg.proto.v1.RecordAck;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The calls of a queue's worker on gRPC. */
final class GrpcQueueCalls implements QueueCalls {

    /** Longer than a broker works on a call, because the records of an abandoned call stay locked. */
    private static final long RECEIVE_TIMEOUT_MILLIS = 20_000;

    /** Short enough to repeat a renewal before a lock of the default duration ends. */
    private static final long TIMEOUT_MILLIS = 10_000;

    private final Channels channels;

    GrpcQueueCalls(Channels channels) {
        this.channels = channels;
    }

    @Override
    public CompletableFuture<Map<String, String>> create(
            BrokerAddress broker, String group, Map<String, String> settings, List<String> topics) {
        CreateQueueRequest request = CreateQueueRequest.newBuilder()
                .setGroup(group)
                .putAllSettings(settings)
                .addAllTopics(topics)
                .build();
        return UnaryCall.<CreateQueueResponse, Map<String, String>>start(
                response -> QueueAdminServiceGrpc.newStub(channels.to(broker))
                        .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .createQueue(request, response),
                CreateQueueResponse::getSettingsMap);
    }

    @Override
    public CompletableFuture<List<LockedRecord>> receive(
            BrokerAddress broker,
            String group,
            List<String> topics,
            int maxRecords,
            int waitMillis,
            boolean preferLocal) {
        ReceiveRequest request = ReceiveRequest.newBuilder()
                .setGroup(group)
                .addAllTopics(topics)
                .setMaxRecords(maxRecords)
                .setWaitMillis(waitMillis)
                .setRequireGroup(true)
                .setPreferLocal(preferLocal)
                .build();
        return UnaryCall.<ReceiveResponse, List<LockedRecord>>start(
                response -> stub(broker, waitMillis + RECEIVE_TIMEOUT_MILLIS).receive(request, response),
                GrpcQueueCalls::toRecords);
    }

    @Override
    public CompletableFuture<Map<Integer, BrokerError>> acknowledge(
            BrokerAddress broker, String group, List<QueueAck> acks) {
        AcknowledgeRequest.Builder request = AcknowledgeRequest.newBuilder().setGroup(group);
        acks.forEach(ack -> request.addAcks(toAck(ack)));
        return UnaryCall.<AcknowledgeResponse, Map<Integer, BrokerError>>start(
                response -> stub(broker, TIMEOUT_MILLIS).acknowledge(request.build(), response),
                response -> toErrors(response, acks.size()));
    }

    private QueueServiceGrpc.QueueServiceStub stub(BrokerAddress broker, long timeoutMillis) {
        return QueueServiceGrpc.newStub(channels.forCalls(broker))
                .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
    }

    private static List<LockedRecord> toRecords(ReceiveResponse response) {
        List<LockedRecord> records = new ArrayList<>(response.getRecordsCount());
        RecordOrigin origin = null;
        for (ReceivedRecord received : response.getRecordsList()) {
            if (origin == null
                    || origin.topicPartition().partition() != received.getPartition()
                    || !origin.topicPartition().topic().equals(received.getTopic())) {
                origin = new RecordOrigin(new TopicPartition(received.getTopic(), received.getPartition()), -1, -1);
            }
            ConsumerRecord<byte[], byte[]> record = new ConsumerRecord<>(
                    origin,
                    received.getOffset(),
                    received.getTimestampMillis(),
                    received.hasKey() ? received.getKey().toByteArray() : null,
                    received.hasValue() ? received.getValue().toByteArray() : null,
                    toHeaders(received));
            records.add(new LockedRecord(
                    record,
                    received.getAttempt(),
                    received.getSuspect(),
                    received.getReceipt().asReadOnlyByteBuffer(),
                    received.getLockMillis()));
        }
        return records;
    }

    private static Headers toHeaders(ReceivedRecord received) {
        return received.getHeadersCount() == 0
                ? Headers.empty()
                : Headers.of(received.getHeadersList().stream()
                        .map(header ->
                                new Header(header.getName(), header.getValue().toByteArray()))
                        .toList());
    }

    private static RecordAck toAck(QueueAck ack) {
        RecordAck.Builder built = RecordAck.newBuilder()
                .setReceipt(ByteString.copyFrom(ack.delivery().receipt().duplicate()))
                .setOutcome(toOutcome(ack.outcome()))
                .setMessage(ack.message());
        if (ack.outcome() == QueueAck.Outcome.RENEW) {
            // The caller counts on the same duration, even if an operator has changed the group's.
            built.setDelayMillis(ack.delivery().lockMillis());
        }
        return built.build();
    }

    private static AckOutcome toOutcome(QueueAck.Outcome outcome) {
        return switch (outcome) {
            case ACCEPT -> AckOutcome.ACCEPT;
            case RELEASE -> AckOutcome.RELEASE;
            case REJECT -> AckOutcome.REJECT;
            case RENEW -> AckOutcome.RENEW;
            case UNLOCK -> AckOutcome.UNLOCK;
        };
    }

    private static Map<Integer, BrokerError> toErrors(AcknowledgeResponse response, int acks) {
        Map<Integer, BrokerError> errors = new HashMap<>();
        for (int index = 0; index < acks; index++) {
            if (response.getResults(index).hasError()) {
                errors.put(
                        index, StatusMapper.toError(response.getResults(index).getError()));
            }
        }
        return errors;
    }
}
