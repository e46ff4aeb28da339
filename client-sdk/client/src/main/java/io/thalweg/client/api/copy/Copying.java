package io.thalweg.client.api.copy;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.admin.CreatedTopic;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicSplit;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.consumer.CommittedOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The operations that a tool needs to copy a cluster, in addition to the admin API. Calls block, retry and fail as
 * described in {@link StoredLogs}.
 */
public interface Copying extends StoredLogs {

    /** Splits a concatenation of this log's batches. Fails with {@code CORRUPT_BATCH} if a batch is invalid. */
    List<StoredBatch> split(LogName log, byte[] batches);

    /** Lists the non-internal topics, including every topic that was created before the call. */
    List<TopicSummary> topics();

    /**
     * Takes a cut of these topics, which are given as a map from name to id. Requires permission to read them, and a
     * leader for each of their partitions and for each coordinator partition.
     */
    default Optional<ClusterCut> cut(Map<String, UUID> topics) {
        return Optional.empty();
    }

    /**
     * As {@link #cut}, but omits the logs of unavailable partitions instead of failing. A transaction of the cut may
     * have written to them. The cut still has the offsets that groups have committed in them.
     */
    default Optional<ClusterCut> partialCut(Map<String, UUID> topics) {
        return cut(topics);
    }

    /**
     * As {@link #partialCut}, but needs no coordinator. The cut may lack all offsets, and may have parts of
     * transactions, so it is consistent only for logs without transactions.
     */
    default Optional<ClusterCut> cutOfLogs(Map<String, UUID> topics) {
        return partialCut(topics);
    }

    /**
     * Creates a topic that begins with the tiered records of another topic. Requires the
     * permission to enable tiering. Fails with {@code INVALID_CONFIG}, and creates nothing, if tiering is off or a
     * broker cannot read those records.
     *
     * @param source a {@code StoredTierSource} of {@code metadata.proto}
     */
    default CreatedTopic attachTopic(NewTopic topic, byte[] source) {
        throw new UnsupportedOperationException("attachTopic");
    }

    /**
     * Replaces the splits of a topic, and adds the partitions that it lacks. A fence that is set stays if it is given
     * as -1. Requires feature level 7, and the permission to alter the cluster.
     */
    default void copySplits(String topic, int partitions, List<TopicSplit> splits) {
        throw new UnsupportedOperationException("copySplits");
    }

    /**
     * Like {@link #readSource}, and continues past the open transactions that a cut excludes. Their batches are part of
     * the result, and may still be aborted.
     */
    default SourceRead readCut(ClusterCut cut, LogName log, long offset, int maxBytes) {
        throw new UnsupportedOperationException("readCut");
    }

    /** Lists the names of all groups. Fails instead of returning an incomplete list if a coordinator is unavailable. */
    List<String> groups();

    /**
     * Returns a group's committed offsets in these topics, which are given as a map from name to id. The result is
     * empty if the group does not exist.
     */
    Map<TopicPartition, CommittedOffset> positions(String group, Map<String, UUID> topics);

    /**
     * Sets a group's committed offsets and their metadata. Fails with {@code GROUP_NOT_EMPTY} while the group has
     * members.
     */
    void place(String group, Map<TopicPartition, CommittedOffset> positions, Map<String, UUID> topics);

    /**
     * Exports users, tokens, ACLs and quotas. Unless there is nothing to export, this requires a super user who did not
     * authenticate with an API token.
     */
    ExportedAccess exportAccess();

    /**
     * Imports ACLs, quotas, users and their unexpired tokens. The access mode does not change. The call is idempotent.
     *
     * @return the users that already exist with a different password or status; they are not changed, and their tokens
     *     are not imported
     */
    List<String> importAccess(ExportedAccess access);

    /**
     * Makes the changes that turn {@code current}, an export of this cluster, into {@code wanted}, including deletions
     * and changes of passwords. Entries that are in neither stay unchanged, and so does the access mode. At every step,
     * a credential has at most its permissions in one of the two. After a failure, export again before a retry.
     *
     * @return the number of requests that were needed
     */
    default int replaceAccess(ExportedAccess current, ExportedAccess wanted) {
        throw new UnsupportedOperationException("replaceAccess");
    }

    /**
     * Waits until every active broker knows whether the cluster is promoted, and has responded to the changes of
     * mirrors that it admitted earlier.
     */
    default void awaitMirrorFence() {
        throw new UnsupportedOperationException("awaitMirrorFence");
    }

    /** Adds the detail {@code cluster} to the failures of this client's later requests, for a tool with two clients. */
    default void labelFailures(String cluster) {}

    /** Returns the ACLs that {@link #importAccess} skips because they can match no valid name. */
    default List<AccessRule> skippedRules(ExportedAccess access) {
        return List.of();
    }

    /** Returns a queue's progress in a log. */
    default QueueState exportQueue(String group, LogName log) {
        throw new UnsupportedOperationException("exportQueue");
    }

    /**
     * Adds exported progress to an existing queue: a record is finished if it is finished in either state.
     * Fails with {@code GROUP_NOT_EMPTY} while the queue has members, or locked records in this log.
     *
     * @param runs where the source's records are in this log, in order
     * @param readPosition the state's read position as an offset of this log, and at most its end
     * @param replace whether to discard the queue's present progress in this log
     * @return whether the queue had finished a record that is not finished in the imported state
     */
    default boolean importQueue(
            String group, LogName log, QueueState state, List<OffsetRun> runs, long readPosition, boolean replace) {
        throw new UnsupportedOperationException("importQueue");
    }

    /** Discards a queue's progress in a log, and stops its deliveries from that log until the next import or reset. */
    default void holdQueue(String group, LogName log) {
        throw new UnsupportedOperationException("holdQueue");
    }
}
