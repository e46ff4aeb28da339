package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.kafka.KafkaConnection;
import io.thalweg.metadata.model.PartitionId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The partitions that one connection has last fetched below their log start. By default, Kafka's consumer then asks for
 * the latest offset and continues there, which would also skip the records that are still stored. That one request is
 * therefore given the log start. A consumer without a reset policy still gets its exception. Thread-safe.
 */
final class MissedStarts {

    private final Set<PartitionId> partitions = ConcurrentHashMap.newKeySet();

    static MissedStarts of(KafkaConnection connection) {
        return connection.state(MissedStarts.class, MissedStarts::new);
    }

    void onFetch(PartitionId partition, boolean belowStart) {
        if (belowStart) {
            partitions.add(partition);
        } else if (!partitions.isEmpty()) {
            partitions.remove(partition);
        }
    }

    /** Returns whether a request for an offset is the first one after such a fetch. */
    boolean onListOffsets(PartitionId partition) {
        return partitions.remove(partition);
    }
}
