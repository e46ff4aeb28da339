package io.thalweg.client.api.producer;

/**
 * How a producer spreads records without a key over the partitions of a topic. It starts at a random partition. Such
 * records have no order across partitions; to keep records in order, give them the same key.
 */
public enum Keyless {
    /**
     * Sends one record to each partition in turn while the load is light. Under load, each partition gets a longer run
     * of records, up to a full batch. Skips partitions that have no leader or a backlog.
     */
    ADAPTIVE,
    /**
     * Always sends one record to each partition in turn, even to a partition that is slow or has no leader. Batches are
     * smaller, which lowers the throughput.
     */
    ROUND_ROBIN,
    /**
     * Stays with a partition until its batch is full or sent. This makes the fewest batches, but a whole burst may go
     * to one partition.
     */
    STICKY
}
