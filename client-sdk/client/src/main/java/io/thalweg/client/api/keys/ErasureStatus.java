package io.thalweg.client.api.keys;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * How far {@link Keys#erase} has come in one cluster.
 *
 * @param topicId the id of the topic
 * @param brokers all brokers of the cluster, ordered by id
 * @param removed a time by which the logs of all replicas had lost the records; empty until they have
 * @param marks for each partition that may have had the records, the offset below which it had them
 */
public record ErasureStatus(UUID topicId, List<Broker> brokers, Optional<Instant> removed, Map<Integer, Long> marks) {
    /** Where a broker may still have the records. */
    public enum Stage {
        /** The broker did not respond. */
        UNKNOWN,
        /** Its replica has the records, or does not have the erasure yet. */
        IN_LOG,
        /** No reader gets the records, but the broker's files may contain them. */
        IN_FILES,
        /** No file of its log or its index has the records. */
        ERASED
    }

    /**
     * The stage of one broker.
     *
     * @param id the broker's id
     * @param replica whether it has a replica of the partition; any other may have had one
     * @param stage where it may still have the records
     */
    public record Broker(int id, boolean replica, Stage stage) {}

    public ErasureStatus {
        brokers = List.copyOf(brokers);
        marks = Map.copyOf(marks);
    }

    /** Returns whether no broker has the records. Mirrors and backups are not included. */
    public boolean isComplete() {
        return brokers.stream().allMatch(broker -> broker.stage() == Stage.ERASED);
    }
}
