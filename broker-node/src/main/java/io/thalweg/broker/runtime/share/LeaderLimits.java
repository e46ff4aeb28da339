package io.thalweg.broker.runtime.share;

import io.thalweg.broker.share.PartitionLimits;

/**
 * The bounds of all share groups on one broker.
 *
 * @param cacheBytes of cached batches and records. Evicted ones are read again
 * @param stateBytes of loaded states. Beyond it, idle states are unloaded, and each state of a large group can
 *     have only a few unfinished records. At twice as much, each can have one, and the group loads no further state
 * @param maxStates the number of loaded states
 * @param maxRequests the number of unanswered requests and waiting workers
 * @param partition the bounds of each state
 */
record LeaderLimits(long cacheBytes, long stateBytes, int maxStates, int maxRequests, PartitionLimits partition) {
    LeaderLimits(long cacheBytes, long stateBytes, int maxStates, int maxRequests) {
        this(cacheBytes, stateBytes, maxStates, maxRequests, PartitionLimits.DEFAULT);
    }

    static LeaderLimits forHeap(long heapBytes) {
        return new LeaderLimits(64 << 20, Math.max(32 << 20, heapBytes / 8), 20_000, 100_000);
    }
}
