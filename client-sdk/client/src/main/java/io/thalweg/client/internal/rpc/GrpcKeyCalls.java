package io.thalweg.client.internal.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Header;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.api.keys.ErasureStatus;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.KeyEntry;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.internal.runtime.port.KeyCalls;
import io.thalweg.client.internal.runtime.port.KeyPage;
import io.thalweg.client.internal.runtime.port.KeyVersion;
import io.thalweg.client.internal.runtime.port.PageQuery;
import io.thalweg.client.internal.runtime.port.ProducerIdentity;
import io.thalweg.proto.v1.ErasureServiceGrpc;
import io.thalweg.proto.v1.HistoryRequest;
import io.thalweg.proto.v1.HistoryResponse;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.KeyAppendResponse;
import io.thalweg.proto.v1.KeyReader;
import io.thalweg.proto.v1.KeyRecord;
import io.thalweg.proto.v1.KeyServiceGrpc;
import io.thalweg.proto.v1.LatestRequest;
import io.thalweg.proto.v1.LatestResponse;
import io.thalweg.proto.v1.RecordHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The calls by key over gRPC.
 *
 * @param reader the transaction whose records the reads see, or null
 */
record GrpcKeyCalls(
        Channels channels, long requestMillis, @Nullable KeyReader reader) implements KeyCalls {
    @Override
    public KeyCalls readingAs(ProducerIdentity transaction) {
        return new GrpcKeyCalls(
                channels,
                requestMillis,
                KeyReader.newBuilder()
                        .setProducerId(transaction.id())
                        .setTransactionNumber(transaction.transactionNumber())
                        .build());
    }

    @Override
    public CompletableFuture<List<Optional<ConsumerRecord<byte[], byte[]>>>> latest(
            BrokerAddress broker, String topic, UUID topicId, List<byte[]> keys) {
        LatestRequest.Builder request = latestRequest(topic, topicId, keys.getFirst());
        keys.subList(1, keys.size()).forEach(key -> request.addMoreKeys(wrap(key)));
        return UnaryCall.<LatestResponse, List<Optional<ConsumerRecord<byte[], byte[]>>>>start(
                answer -> stub(broker).latest(request.build(), answer), found -> toRecords(topic, keys, found));
    }

    private List<Optional<ConsumerRecord<byte[], byte[]>>> toRecords(
            String topic, List<byte[]> keys, LatestResponse found) {
        requireTransactions(reader == null || found.getReaderApplied());
        List<Optional<ConsumerRecord<byte[], byte[]>>> records = new ArrayList<>(keys.size());
        records.add(
                found.hasRecord()
                        ? Optional.of(toRecord(topic, found.getPartition(), keys.getFirst(), found.getRecord()))
                        : Optional.empty());
        for (LatestResponse.Result more : found.getMoreResultsList()) {
            byte[] key = keys.get(records.size());
            records.add(
                    more.hasRecord()
                            ? Optional.of(toRecord(topic, more.getPartition(), key, more.getRecord()))
                            : Optional.empty());
        }
        return records;
    }

    @Override
    public CompletableFuture<KeyVersion> version(
            BrokerAddress broker, String topic, UUID topicId, byte[] key, long below, boolean mustBeNew) {
        LatestRequest request = latestRequest(topic, topicId, key)
                .setVersionBelow(below)
                .setMustBeNew(mustBeNew)
                .build();
        return UnaryCall.<LatestResponse, KeyVersion>start(
                answer -> stub(broker).latest(request, answer), found -> {
                    requireTransactions(found.hasVersion());
                    var version = found.getVersion();
                    var partition = new TopicPartition(topic, found.getPartition());
                    return new KeyVersion(
                            partition, topicId, version.getOffset(), version.getAbsent(), version.getLocked());
                });
    }

    private LatestRequest.Builder latestRequest(String topic, UUID topicId, byte[] key) {
        LatestRequest.Builder request = LatestRequest.newBuilder()
                .setTopic(topic)
                .setTopicId(Ids.toBytes(topicId))
                .setKey(wrap(key));
        return reader == null ? request : request.setReader(reader);
    }

    private static void requireTransactions(boolean supported) {
        if (!supported) {
            throw ThalwegException.of(
                    ErrorReason.FEATURE_LEVEL_UNSUPPORTED,
                    "the key's leader cannot serve calls by key in a transaction; upgrade all brokers");
        }
    }

    @Override
    public CompletableFuture<KeyPage> history(BrokerAddress broker, String topic, byte[] key, PageQuery query) {
        UUID topicId = query.topicId();
        HistoryRequest.Builder request = HistoryRequest.newBuilder()
                .setTopic(topic)
                .setKey(wrap(key))
                .setFromOffset(query.fromOffset())
                .setLastRecords(query.lastRecords())
                .setWaitMillis(query.waitMillis())
                .setAllowTruncated(query.allowsTruncated())
                .setTopicId(topicId == null ? ByteString.EMPTY : Ids.toBytes(topicId));
        Optional.ofNullable(reader).ifPresent(request::setReader);
        return UnaryCall.<HistoryResponse, KeyPage>start(
                answer -> stub(broker).history(request.build(), answer),
                page -> new KeyPage(
                        page.getRecordsList().stream()
                                .map(record -> toRecord(topic, page.getPartition(), key, record))
                                .toList(),
                        page.hasNextOffset() ? OptionalLong.of(page.getNextOffset()) : OptionalLong.empty(),
                        resumeOffset(query, page),
                        Ids.toId(page.getTopicId())));
    }

    private long resumeOffset(PageQuery query, HistoryResponse page) {
        requireTransactions(reader == null || page.getReaderApplied());
        if (!page.hasResumeOffset() && (query.lastRecords() > 0 || query.waitMillis() > 0)) {
            throw ThalwegException.of(
                    ErrorReason.FEATURE_LEVEL_UNSUPPORTED,
                    "the broker can neither watch a key nor read its last records; upgrade all brokers");
        }
        return page.getResumeOffset();
    }

    @Override
    public CompletableFuture<RecordMetadata> append(
            BrokerAddress broker,
            String topic,
            byte[] key,
            Expected expected,
            List<KeyEntry<byte[]>> entries,
            Stamp stamp) {
        long lastTime = entries.get(entries.size() - 1).timestamp();
        long baseTime = entries.get(0).timestamp();
        KeyAppendRequest.Builder request = KeyAppendRequest.newBuilder()
                .setTopic(topic)
                .setKey(wrap(key))
                .setBaseCreateTimeMillis(baseTime)
                .setProducer(KeyAppendRequest.Producer.newBuilder()
                        .setId(stamp.producerId())
                        .setSequence(stamp.sequence())
                        .setSoleAttempt(stamp.soleAttempt())
                        .setTopicId(Ids.toBytes(stamp.log().topicId()))
                        .setPartition(stamp.log().partition()));
        expected.lastOffset().ifPresentOrElse(request::setLastOffset, () -> request.setAbsent(true));
        expected.topicId().map(Ids::toBytes).ifPresent(request::setVersionTopicId);
        request.setAllowTruncated(expected.allowsTruncated());
        for (KeyEntry<byte[]> entry : entries) {
            var record = request.addRecordsBuilder().setCreateTimeDeltaMillis(entry.timestamp() - baseTime);
            byte[] value = entry.value();
            if (value != null) {
                record.setValue(wrap(value));
            }
            for (Header header : entry.headers()) {
                record.addHeaders(
                        RecordHeader.newBuilder().setName(header.name()).setValue(wrap(header.value())));
            }
        }
        return UnaryCall.<KeyAppendResponse, RecordMetadata>start(
                answer -> stub(broker).append(request.build(), answer),
                stored -> new RecordMetadata(
                        new TopicPartition(topic, stored.getPartition()),
                        stored.getLastOffset(),
                        stored.getLogAppendTime() ? stored.getAppendTimeMillis() : lastTime));
    }

    @Override
    public CompletableFuture<RecordMetadata> erase(BrokerAddress broker, String topic, byte[] key, Stamp stamp) {
        return erasures(broker).erase(topic, key, stamp);
    }

    @Override
    public CompletableFuture<ErasureStatus> describeErasure(
            BrokerAddress broker, TopicPartition partition, long offset) {
        return erasures(broker).describe(partition, offset);
    }

    private GrpcErasureCalls erasures(BrokerAddress broker) {
        return new GrpcErasureCalls(ErasureServiceGrpc.newStub(channels.to(broker))
                .withDeadlineAfter(requestMillis, TimeUnit.MILLISECONDS));
    }

    private KeyServiceGrpc.KeyServiceStub stub(BrokerAddress broker) {
        return KeyServiceGrpc.newStub(channels.forCalls(broker))
                .withDeadlineAfter(requestMillis, TimeUnit.MILLISECONDS);
    }

    private static ByteString wrap(byte[] bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    private static ConsumerRecord<byte[], byte[]> toRecord(String topic, int partition, byte[] key, KeyRecord record) {
        return new ConsumerRecord<>(
                new RecordOrigin(
                        new TopicPartition(topic, partition), record.getLeaderEpoch(), record.getAppendTimeMillis()),
                record.getOffset(),
                record.getTimestampMillis(),
                key,
                record.hasValue() ? record.getValue().toByteArray() : null,
                Headers.of(record.getHeadersList().stream()
                        .map(header ->
                                new Header(header.getName(), header.getValue().toByteArray()))
                        .toList()));
    }
}
