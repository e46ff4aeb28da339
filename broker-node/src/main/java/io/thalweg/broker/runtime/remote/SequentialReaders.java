package io.thalweg.broker.runtime.remote;

import io.thalweg.broker.tier.TierBlock;
import io.thalweg.metadata.model.PartitionUid;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Sizes the read-ahead by the rate at which a reader moves through one partition. A reader is recognized by the block
 * that it will finish next, so slow readers and random reads get none. Thread-safe.
 */
final class SequentialReaders {
    private static final int MAX_AHEAD_BLOCKS = 16;
    private static final int MAX_READERS = 1_024;

    private record Position(PartitionUid uid, long offset) {}

    private final Map<Position, BlockRate> readers = new LinkedHashMap<>();
    private final BlockRate all = new BlockRate();

    /** Returns how many of the following blocks to load. A new reader gets one if the broker has no other. */
    synchronized int onFinished(PartitionUid uid, TierBlock block, long nowMillis) {
        BlockRate rate = readers.remove(new Position(uid, block.baseOffset()));
        int ahead = rate != null ? rate.neededSoon(nowMillis) : all.neededSoon(nowMillis) == 0 ? 1 : 0;
        rate = rate == null ? new BlockRate() : rate;
        rate.add(nowMillis);
        all.add(nowMillis);
        readers.putIfAbsent(new Position(uid, block.nextOffset()), rate);
        if (readers.size() > MAX_READERS) {
            readers.remove(readers.keySet().iterator().next());
        }
        return Math.min(ahead, MAX_AHEAD_BLOCKS);
    }
}
