package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** A fetch session on one topic. A response is a list like {@code 0: end 2 [0, 1]} or {@code 1: UNKNOWN_TOPIC_ID}. */
public final class RawSession implements AutoCloseable {
    private final RawKafka raw;
    private final int version;
    private final String topic;
    private final Uuid topicId;
    private int id;
    private int epoch;

    public RawSession(RawKafka raw, int version, String topic, Uuid topicId) {
        this.raw = raw;
        this.version = version;
        this.topic = topic;
        this.topicId = topicId;
    }

    /** Returns the next request, which does not wait. It adds or updates the partitions, with these offsets. */
    public FetchRequestData next(Map<Integer, Integer> offsets) {
        FetchTopic wanted = new FetchTopic().setTopic(topic).setTopicId(topicId);
        new TreeMap<>(offsets)
                .forEach((index, offset) -> wanted.partitions()
                        .add(new FetchPartition()
                                .setPartition(index)
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(1 << 20)));
        return new FetchRequestData()
                .setSessionId(id)
                .setSessionEpoch(epoch)
                .setMinBytes(1)
                .setTopics(List.of(wanted));
    }

    /** Returns the next request, which changes nothing and waits. */
    public FetchRequestData waiting() {
        return next(Map.of()).setMaxWaitMs(50_000);
    }

    public List<String> fetch(Map<Integer, Integer> offsets) {
        return fetch(next(offsets));
    }

    public List<String> fetch(FetchRequestData request) {
        send(request);
        return receive();
    }

    public void send(FetchRequestData request) {
        raw.send(request, version);
    }

    public List<String> receive() {
        FetchResponseData response = raw.receive(version, FetchResponseData.class);
        if (response.errorCode() != Errors.NONE.code()) {
            return List.of(Errors.forCode(response.errorCode()).name());
        }
        assertThat(response.sessionId()).isPositive();
        id = response.sessionId();
        epoch++;
        return response.responses().stream()
                .flatMap(entry -> entry.partitions().stream())
                .map(RawSession::describe)
                .toList();
    }

    private static String describe(PartitionData partition) {
        List<Long> offsets = new ArrayList<>();
        ((MemoryRecords) partition.records()).records().forEach(record -> offsets.add(record.offset()));
        Errors error = Errors.forCode(partition.errorCode());
        return partition.partitionIndex() + ": "
                + (error == Errors.NONE ? "end " + partition.highWatermark() : error.name())
                + (partition.logStartOffset() > 0 ? " start " + partition.logStartOffset() : "")
                + (offsets.isEmpty() ? "" : " " + offsets)
                + (partition.preferredReadReplica() < 0 ? "" : " -> " + partition.preferredReadReplica());
    }

    @Override
    public void close() {
        raw.close();
    }
}
