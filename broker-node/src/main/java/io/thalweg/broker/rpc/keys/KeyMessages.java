package io.thalweg.broker.rpc.keys;

import com.google.protobuf.UnsafeByteOperations;
import io.thalweg.broker.keys.KeyQuery;
import io.thalweg.broker.keys.KeyResult;
import io.thalweg.broker.keys.KeyedRecord;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchKeys;
import io.thalweg.broker.record.KeyHash;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.produce.BatchIntake;
import io.thalweg.broker.rpc.queue.leader.QueueFailures;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.proto.v1.HistoryRequest;
import io.thalweg.proto.v1.HistoryResponse;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.KeyAppendResponse;
import io.thalweg.proto.v1.KeyRecord;
import io.thalweg.proto.v1.LatestResponse;
import io.thalweg.proto.v1.PeerKeyRequest;
import io.thalweg.proto.v1.PeerKeyResponse;
import io.thalweg.proto.v1.ProduceResponse;
import io.thalweg.proto.v1.RecordSet;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/** Converts between the messages of calls by key, and lookups and batches. Pure. */
final class KeyMessages {
    private static final int APPEND_TIMEOUT_MILLIS = 15_000;

    private KeyMessages() {}

    static KeyQuery query(PeerKeyRequest request) {
        HistoryRequest history = request.getHistory();
        return switch (request.getRequestCase()) {
            case LATEST ->
                KeyQuery.of(
                        request.getSettled() ? KeyQuery.Kind.VERSION : KeyQuery.Kind.LATEST,
                        request.getLatest().getKey().asReadOnlyByteBuffer());
            case HISTORY ->
                history.getLastRecords() > 0
                        ? new KeyQuery(
                                KeyQuery.Kind.HISTORY,
                                history.getKey().asReadOnlyByteBuffer(),
                                KeyQuery.FROM_END,
                                history.getLastRecords())
                        : new KeyQuery(
                                KeyQuery.Kind.HISTORY,
                                history.getKey().asReadOnlyByteBuffer(),
                                history.getFromOffset(),
                                history.getMaxRecords() == 0 ? KeyCall.MAX_RECORDS : history.getMaxRecords());
            default -> KeyQuery.of(KeyQuery.Kind.PLACEMENT, ByteBuffer.allocate(0));
        };
    }

    /** The response to a {@code Latest} or a {@code History}. */
    static PeerKeyResponse found(PeerKeyRequest request, KeyResult result) {
        PeerKeyResponse.Builder response = PeerKeyResponse.newBuilder().setReadBytes(result.readBytes());
        if (request.hasLatest()) {
            LatestResponse.Builder latest = response.getLatestBuilder().setPartition(request.getPartition());
            KeyedRecord record = result.latest();
            if (record != null) {
                latest.setRecord(encode(record));
            }
        } else {
            HistoryResponse.Builder page = response.getHistoryBuilder()
                    .setPartition(request.getPartition())
                    .setTopicId(request.getTopicId());
            result.records().forEach(record -> page.addRecords(encode(record)));
            if (result.nextOffset() >= 0) {
                page.setNextOffset(result.nextOffset());
            }
        }
        PeerKeyResponse built = response.build();
        // A compressed batch can have a record that exceeds the message size of brokers and clients.
        int limit = TopicConfig.MAX_MESSAGE_BYTES_LIMIT;
        return built.getSerializedSize() <= limit
                ? built
                : problem(KeyFailures.tooLarge(
                        "Only a consumer can read this record of", built.getSerializedSize(), limit));
    }

    private static KeyRecord encode(KeyedRecord record) {
        PlainRecord content = record.content();
        KeyRecord.Builder encoded = KeyRecord.newBuilder()
                .setOffset(record.offset())
                .setTimestampMillis(content.createTimeMillis())
                .setAppendTimeMillis(record.appendTimeMillis())
                .setLeaderEpoch(record.leaderEpoch());
        ByteBuffer value = content.value();
        if (value != null) {
            encoded.setValue(UnsafeByteOperations.unsafeWrap(value));
        }
        content.headers()
                .forEach(header -> encoded.addHeadersBuilder()
                        .setName(header.name())
                        .setValue(UnsafeByteOperations.unsafeWrap(header.value())));
        return encoded.build();
    }

    static PeerKeyResponse problem(Failure failure) {
        return PeerKeyResponse.newBuilder()
                .setProblem(QueueFailures.encode(failure))
                .build();
    }

    static RecordBatch batch(KeyAppendRequest append, PartitionId partition, int maxBytes, long wallMillis)
            throws RejectedException {
        // Each record gets a copy of the key, so the request's size does not bound that of the batch.
        long keyBytes = (long) append.getKey().size() * append.getRecordsCount();
        if (keyBytes > maxBytes) {
            throw new RejectedException(KeyFailures.tooLarge("The keys of the records have", keyBytes, maxBytes));
        }
        RecordSet.Builder records = RecordSet.newBuilder();
        append.getRecordsList()
                .forEach(record -> records.addRecords(record.toBuilder().setKey(append.getKey())));
        BatchBuilder builder = new BatchBuilder(BatchIntake.seed(partition));
        if (append.hasProducer()) {
            builder.producer(
                    append.getProducer().getId(), 0, append.getProducer().getSequence());
        }
        long baseMillis = append.hasBaseCreateTimeMillis() ? append.getBaseCreateTimeMillis() : wallMillis;
        try {
            RecordBatch batch = builder.build(ByteBuffer.wrap(records.build().toByteArray()), baseMillis);
            return BatchIntake.validate(batch.bytes(), partition, maxBytes);
        } catch (MalformedBatchException e) {
            throw new RejectedException(Failure.invalid("records: " + e.getMessage()));
        }
    }

    /** The partition rejects the append if the topic has grown since this state. */
    static AppendRequest append(KeyAppendRequest call, RecordBatch batch, Topic topic, int partition) {
        long hash = KeyHash.of(call.getKey().asReadOnlyByteBuffer());
        var id = new PartitionId(topic.id(), partition);
        return new AppendRequest(id, batch, Acks.ALL, OptionalLong.empty(), APPEND_TIMEOUT_MILLIS)
                .withKeys(BatchKeys.of(new long[] {hash}))
                .withPartitionCount(topic.partitions().size());
    }

    static PeerKeyResponse appended(ProduceResponse stored, int partition, int records) {
        long first = stored.getBaseOffset();
        return PeerKeyResponse.newBuilder()
                .setAppended(KeyAppendResponse.newBuilder()
                        .setPartition(partition)
                        .setBaseOffset(first)
                        .setLastOffset(first < 0 ? first : first + records - 1)
                        .setLeaderEpoch(stored.getLeaderEpoch())
                        .setAppendTimeMillis(stored.getAppendTimeMillis())
                        .setDuplicate(stored.getDuplicate())
                        .setLogAppendTime(stored.getLogAppendTime()))
                .build();
    }
}
