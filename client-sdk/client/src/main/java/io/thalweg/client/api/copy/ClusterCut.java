package io.thalweg.client.api.copy;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * A consistent state of some topics: whole transactions, and the offsets that they committed. A cut contains everything
 * that was acknowledged or read before it was requested, and therefore every earlier cut.
 *
 * @param timeMillis by a broker's clock; the cut contains everything that was acknowledged before this time
 * @param topics the ids of all topics that the caller may describe, requested or not. A transaction of the cut may have
 *     written to any of them, so a caller that finds a new topic of interest needs another cut
 * @param logs all partitions of the requested topics, except those of deleted topics
 * @param firstExcluded by producer id, the number from which its transactions are outside the cut
 * @param positions by group, the committed offsets in the requested topics. Groups without such offsets, and groups
 *     that the caller may not describe, are absent
 * @param plainTopics the ids of requested topics that no transaction has written to, except before the cluster reached
 *     feature level 7. A log that a partial cut omits may have a part of a transaction, unless its topic is among these
 */
public record ClusterCut(
        long timeMillis,
        Map<String, UUID> topics,
        Map<LogName, Log> logs,
        Map<Long, Long> firstExcluded,
        Map<String, Map<TopicPartition, CommittedOffset>> positions,
        Set<UUID> plainTopics) {
    /** A cut that knows no topic to be without transactions. */
    public ClusterCut(
            long timeMillis,
            Map<String, UUID> topics,
            Map<LogName, Log> logs,
            Map<Long, Long> firstExcluded,
            Map<String, Map<TopicPartition, CommittedOffset>> positions) {
        this(timeMillis, topics, logs, firstExcluded, positions, Set.of());
    }

    /**
     * One partition of a cut.
     *
     * @param start the log start offset
     * @param stable every batch below this offset is in the cut
     * @param end no batch from this offset on is in the cut. It is at most the high watermark, but reads reach it only
     *     when the transactions that began below it have ended
     * @param leaderEpoch a batch below the end has a higher epoch only if a forced recovery has invalidated the cut
     */
    public record Log(long start, long stable, long end, long leaderEpoch) {}

    /** Whether a batch of this log is in the cut. */
    public boolean contains(LogName log, SourceBatch batch) {
        Log range = logs.get(log);
        return range != null
                && batch.batch().offset() < range.end()
                && !excludes(batch.producerId(), batch.transactionNumber());
    }

    /** Whether a transaction that has a batch below the end of one of the logs is outside the cut. */
    public boolean excludes(long producerId, long transactionNumber) {
        return transactionNumber >= firstExcluded.getOrDefault(producerId, Long.MAX_VALUE);
    }
}
