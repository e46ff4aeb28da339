package io.thalweg.client.api.admin.queue;

import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.group.OffsetPlan;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Manages queues. A queue is a share group, and has the ACLs of a group of its name. Calls fail with
 * {@code WRONG_GROUP_TYPE} if the name belongs to a consumer group. Naming a dead-letter topic requires {@code WRITE}
 * on it. Thread-safe.
 */
public interface QueueAdmin {
    /** The setting that names a queue's dead-letter topic. */
    String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";

    /** The topic setting that must be {@code true} in a dead-letter topic. */
    String ACCEPTS_DEAD_LETTERS = "errors.deadletterqueue.group.enable";

    /**
     * Creates a queue with these settings. Requires {@code READ} on the group.
     *
     * @return false if the queue existed; its settings are then unchanged
     */
    CompletableFuture<Boolean> create(String group, Map<String, String> settings);

    /**
     * Changes settings, and creates the queue if necessary. Requires {@code ALTER_CONFIGS} on the group.
     *
     * @param reset the settings that return to their defaults
     * @return the effective value of every setting
     */
    CompletableFuture<Map<String, String>> alter(String group, Map<String, String> settings, Set<String> reset);

    /** Lists the queues that the user may describe, sorted by name. */
    CompletableFuture<List<QueueSummary>> list();

    /** Like {@link #list}, but does not ask the partition leaders. */
    CompletableFuture<List<String>> listNames();

    /** Fails with {@code GROUP_NOT_FOUND} if the queue does not exist. */
    CompletableFuture<QueueDescription> describe(String group);

    /** Like {@link #describe}, but does not ask the partition leaders, and so has no figures. */
    CompletableFuture<QueueDescription> describeStored(String group);

    /**
     * Plans a reset without applying it. If {@code topics} is empty, the queue must exist, and the plan covers all
     * topics that it has read.
     *
     * <p>A plan for a time has that time, for {@link #applyReset}. A plan that is rebuilt from its offsets alone does
     * not; pass it to {@link #applyResetToTime}.
     */
    CompletableFuture<OffsetPlan> planReset(String group, Collection<String> topics, Position position);

    /**
     * Makes the queue continue at the offsets of a plan. Records from there on are delivered again, even if they were
     * finished, and earlier ones are never delivered. Fails with {@code GROUP_NOT_EMPTY} while the queue has members.
     *
     * <p>If the plan is for a time, a queue with {@code schedule=timestamp} also skips the records that were due before
     * it.
     *
     * @param force if false, the call also fails while workers hold records of these partitions
     */
    CompletableFuture<Void> applyReset(OffsetPlan plan, boolean force);

    /**
     * Deletes a queue with its settings and progress. A worker that is still running creates the queue again. Fails
     * with {@code GROUP_NOT_EMPTY} while the queue has members.
     *
     * @param force if false, the call also fails while workers hold records or wait for records
     */
    CompletableFuture<Void> delete(String group, boolean force);

    /**
     * Lists the records of a partition that are not due yet, in offset order. Requires {@code DESCRIBE} on the group,
     * and {@code READ} on the topic.
     *
     * @param limit a shorter result is complete; otherwise, continue after its last offset
     */
    default CompletableFuture<List<ScheduledJob>> listScheduled(
            String group, TopicPartition partition, long fromOffset, int limit) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("listScheduled"));
    }

    /**
     * Finishes a record that is not due yet, for this queue only. Requires {@code READ} on the group and on the topic.
     *
     * @return false if the record does not exist, is due, or is finished
     */
    default CompletableFuture<Boolean> cancelScheduled(String group, TopicPartition partition, long offset) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("cancelScheduled"));
    }

    /** Like {@link #list}, and also says why queues do not make progress. */
    default CompletableFuture<List<QueueStatus<QueueSummary>>> listStatus() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("listStatus"));
    }

    /** Like {@link #describe}, and also says why the queue does not make progress. */
    default CompletableFuture<QueueStatus<QueueDescription>> describeStatus(String group) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("describeStatus"));
    }

    /**
     * Like {@link #applyReset}. A queue with {@code schedule=timestamp} also skips the existing records that were due
     * before the time.
     */
    default CompletableFuture<Void> applyResetToTime(OffsetPlan plan, Instant time, boolean force) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("applyResetToTime"));
    }
}
