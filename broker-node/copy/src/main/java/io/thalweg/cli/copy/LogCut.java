package io.thalweg.cli.copy;

import io.thalweg.client.api.copy.StoredBatch;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/**
 * The batches of one log that are in a cut.
 *
 * @param excluded the ranges below the end that later transactions have written: from an offset to below another
 */
public record LogCut(long end, NavigableMap<Long, Long> excluded) {
    public static LogCut upTo(long end) {
        return new LogCut(end, Collections.emptyNavigableMap());
    }

    /** The offset below which nothing is excluded. */
    public long prefixEnd() {
        return excluded.isEmpty() ? end : excluded.firstKey();
    }

    /** Returns the batches, with a gap in place of each excluded one. */
    public List<StoredBatch> mask(List<StoredBatch> batches) {
        return batches.stream()
                .map(batch -> excludes(batch) ? gap(batch.offset(), batch.nextOffset()) : batch)
                .toList();
    }

    private boolean excludes(StoredBatch batch) {
        Map.Entry<Long, Long> range = excluded.lowerEntry(batch.nextOffset());
        return range != null && batch.nextOffset() <= range.getValue();
    }

    /** Returns a control batch that makes {@link TargetLog#write} pass these offsets. */
    public static StoredBatch gap(long from, long to) {
        return new StoredBatch(from, to, to - from, -1, 0, true, -1, ByteBuffer.allocate(0));
    }
}
