package io.thalweg.broker.transaction.coordinator;

/**
 * The size of one shard's state.
 *
 * @param open transactions without an outcome
 * @param ending transactions with an outcome that some participant has not stored yet
 * @param oldestStartMillis when the oldest of either kind began, in milliseconds since the epoch; Long.MAX_VALUE if
 *     there is none
 */
public record ShardFigures(int ids, int open, int ending, long oldestStartMillis) {
    public static final ShardFigures NONE = new ShardFigures(0, 0, 0, Long.MAX_VALUE);
}
