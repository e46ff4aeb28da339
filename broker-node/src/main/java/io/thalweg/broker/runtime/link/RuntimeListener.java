package io.thalweg.broker.runtime.link;

import io.thalweg.metadata.model.PartitionId;

/** What the runtime tells metrics. Called on the runtime's own threads, often: cheap, thread-safe, never blocking. */
public interface RuntimeListener {
    /** Hears nothing. */
    RuntimeListener NONE = new RuntimeListener() {};

    /** Batches of producers that one turn of a loop stored on leaders. */
    default void appended(int loop, int batches, long records, long bytes) {}

    /** Batches from leaders that one turn of a loop stored on followers. */
    default void replicated(int loop, int batches, long bytes) {}

    /** One turn of a loop: how many mailbox entries it took, how many waited behind them, and how long it took. */
    default void turned(int loop, int taken, int waiting, long nanos) {}

    /** One write to the store. */
    default void wrote(int loop, long bytes, long nanos) {}

    /** One sync of the store. */
    default void synced(long nanos) {}

    /**
     * The high watermark of a led partition; the lag is the log end minus it. At most once per second and partition.
     */
    default void highWatermark(PartitionId partition, long highWatermark, long lag) {}

    /** This broker does not lead the partition: what {@link #highWatermark} said of it no longer holds. */
    default void notLeading(PartitionId partition) {}

    /** Batches that a leader sent to a follower, on the bulk lane or on the hot one. */
    default void sentToFollower(boolean bulk, long bytes) {}

    /** The number of new replicas that do not gain on the partitions that this broker leads. */
    default void laggingCopies(int count) {}

    /** A read of a consumer or follower: from memory or from the store. */
    default void read(boolean fromMemory, long bytes) {}

    /** Batches that a follower read for a consumer. */
    default void servedAsFollower(long bytes) {}

    /** A replica stopped because its bytes or its leader's are wrong; an operator should know. */
    default void faulted(PartitionId partition, String cause) {}

    /** Records that a recovery declared lost were copied to quarantine, to be cut from the log. */
    default void quarantined(PartitionId partition, long records, long bytes) {}

    /** Leaders and replicas hosted here, after an image was acted on. */
    default void hosted(int leaders, int replicas) {}

    /** Deletion by age begins or ceases to be held back because the clock is in doubt. */
    default void deletionByAge(boolean heldBack) {}

    /** Retention or reclaim gave space back. */
    default void reclaimed(long bytes) {}

    /** The cleaner has read batches. */
    default void cleanerRead(long bytes) {}

    /** The cleaner has appended surviving batches. */
    default void cleanerAppended(long bytes) {}

    /** A cleaning has ended with a new clean section, after so long. */
    default void cleaned(long removedRecords, int unreadableBatches, long nanos) {}

    /** A cleaning could not be done, although the partition is still led here. */
    default void cleaningFailed() {}

    /** Over all compacted logs led here: bytes to be gained, logs that are due, age of the oldest dirty record. */
    default void cleanerBacklog(long dirtyBytes, long dueLogs, long oldestMillis) {}
}
