package io.thalweg.broker.runtime.retention;

import io.thalweg.broker.runtime.link.DiskSpace;
import io.thalweg.metadata.model.BrokerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the expired bytes that a leader keeps for readers. On each disk, they may take twice the space that is still
 * free. So a hold shrinks as the disk fills, ends before writes are refused, and never deletes more than the disk
 * needs. The largest holds shrink first. Pure.
 */
final class HoldBudget {

    /** No hold uses this space, so that the garbage collector has freed it before writes are refused. */
    static final long RESERVE_BYTES = 2 * DiskSpace.APPEND_RESERVE_BYTES;

    private static final int HELD_PER_FREE_BYTE = 2;

    private final Map<BrokerId, Long> maxBytes = new HashMap<>();

    /** @param heldBytes the size of each hold that has a replica on a broker */
    HoldBudget(Map<BrokerId, Long> freeBytes, Map<BrokerId, List<Long>> heldBytes) {
        freeBytes.forEach((broker, free) -> {
            long spare = Math.clamp(free - RESERVE_BYTES, 0, Long.MAX_VALUE / HELD_PER_FREE_BYTE);
            maxBytes.put(broker, level(HELD_PER_FREE_BYTE * spare, heldBytes.getOrDefault(broker, List.of())));
        });
    }

    /** The highest limit for each hold under which their sum fits the budget. */
    private static long level(long budget, List<Long> sizes) {
        List<Long> ascending = sizes.stream().sorted().toList();
        long left = budget;
        int index = 0;
        while (index < ascending.size() - 1 && ascending.get(index) <= left / (ascending.size() - index)) {
            left -= ascending.get(index++);
        }
        return left / Math.max(1, ascending.size() - index);
    }

    /** The limit for a partition with these replicas. */
    long maxBytes(List<BrokerId> replicas) {
        return replicas.stream()
                .mapToLong(broker -> maxBytes.getOrDefault(broker, Long.MAX_VALUE))
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
