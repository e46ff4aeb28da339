package io.thalweg.cli.backup.continuous;

import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.SourceBatch;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The stored batches of one log that are outside the cut. Their transactions may have been open when they were read,
 * so a cut that does not exclude them must read them again. For one thread at a time.
 */
final class Exclusions {
    private record Excluded(long producerId, long number) {}

    private final Map<Excluded, Long> firstOffsets = new HashMap<>();
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    void add(SourceBatch read) {
        long offset = read.batch().offset();
        firstOffsets.putIfAbsent(new Excluded(read.producerId(), read.transactionNumber()), offset);
        Map.Entry<Long, Long> last = ranges.lastEntry();
        ranges.put(
                last != null && last.getValue() == offset ? last.getKey() : offset,
                read.batch().nextOffset());
    }

    /** The first offset of the transactions that have ended before this cut, or {@link Long#MAX_VALUE}. */
    long firstEnded(ClusterCut cut) {
        return firstOffsets.entrySet().stream()
                .filter(entry -> !cut.excludes(
                        entry.getKey().producerId(), entry.getKey().number()))
                .mapToLong(Map.Entry::getValue)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    void truncate(long end) {
        firstOffsets.values().removeIf(offset -> offset >= end);
        ranges.tailMap(end, true).clear();
        ranges.replaceAll((from, to) -> Math.min(to, end));
    }

    /** As {@code LogCut.excluded}. */
    NavigableMap<Long, Long> ranges() {
        return new TreeMap<>(ranges);
    }
}
