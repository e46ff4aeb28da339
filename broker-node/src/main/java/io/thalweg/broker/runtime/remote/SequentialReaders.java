package io.thalweg.broker.runtime.remote;

import io.thalweg.broker.tier.TierBlock;
import io.thalweg.metadata.model.PartitionUid;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sizes the read-ahead by the rate at which a reader moves through one partition. A reader is recognized by the block
 * that it will finish next, so slow readers and random reads get none. Thread-safe.
 */
final class SequentialReaders {
    private static final int MAX_AHEAD_BLOCKS = 16;
    private static final int MAX_READERS = 1_024;
    private static final long IDLE_AFTER_MILLIS = 60_000;

    private record Position(PartitionUid uid, long offset) {}

    private final Map<Position, BlockRate> readers = new LinkedHashMap<>();
    private @Nullable Position last;
    private long idleMillis = Long.MIN_VALUE;

    /** Returns how many of the following blocks to load. The broker's only reader gets at least one. */
    synchronized int onFinished(PartitionUid uid, TierBlock block, long nowMillis) {
        var position = new Position(uid, block.baseOffset());
        BlockRate rate = Objects.requireNonNullElseGet(readers.remove(position), BlockRate::new);
        boolean alone = position.equals(last) || nowMillis >= idleMillis;
        int ahead = Math.max(rate.neededSoon(nowMillis), alone ? 1 : 0);
        rate.add(nowMillis);
        last = new Position(uid, block.nextOffset());
        idleMillis = nowMillis + IDLE_AFTER_MILLIS;
        readers.putIfAbsent(last, rate);
        if (readers.size() > MAX_READERS) {
            readers.remove(readers.keySet().iterator().next());
        }
        return Math.min(ahead, MAX_AHEAD_BLOCKS);
    }
}
