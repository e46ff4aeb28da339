package io.thalweg.broker.compaction;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.metadata.model.TopicGrowth;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the records of moved keys that a descendant has superseded, and how far a cleaning without them has
 * <i>absorbed</i> each descendant. Only an absorbed tombstone may age there. Use once, on one thread.
 */
final class MovedRecords {
    private static final int KEYS_PER_CALL = 256;
    private static final int BYTES_PER_CALL = 1 << 20;

    private record Moved(ByteBuffer key, long position, List<Integer> heirs) {}

    private final Heirs heirs;
    private final Deduplication duplicates;
    private final List<Moved> unasked = new ArrayList<>();
    private long unaskedBytes;

    /** The descendants of whose keys a record is left. */
    private final Set<Integer> left = new HashSet<>();

    /** The descendants that did not respond, and so may have superseded such a record. */
    private final Set<Integer> silent = new HashSet<>();

    private boolean unreadable;

    MovedRecords(Heirs heirs, Deduplication duplicates) {
        this.heirs = heirs;
        this.duplicates = duplicates;
    }

    /**
     * Adds the superseded records below the fence to the deduplication.
     *
     * @return the absorbed offsets by descendant
     */
    Map<Integer, Long> find(LogScan scan) {
        scan.visit(0, heirs.fence(), (batch, position) -> {
            if (BatchFilter.isReadable(batch)) {
                read(batch, position, scan.logStart());
            } else {
                unreadable = true;
            }
            return true;
        });
        ask();
        Map<Integer, Long> absorbed = new HashMap<>();
        heirs.bounds().forEach((heir, bound) -> {
            if (!left.contains(heir)) {
                absorbed.put(heir, TopicGrowth.ALL);
            } else if (bound > 0 && !silent.contains(heir)) {
                absorbed.put(heir, bound);
            }
        });
        return unreadable ? Map.of() : absorbed;
    }

    private void read(RecordBatch batch, long firstPosition, long logStart) {
        try (RecordWalk walk = RecordWalk.of(batch)) {
            for (int index = 0; walk.next(); index++) {
                ByteBuffer key = walk.key();
                long position = firstPosition + index;
                // A mark stays even if its key is written again, but it has no value.
                if (key == null
                        || batch.isErasure()
                        || walk.offset() < logStart
                        || duplicates.isSuperseded(key, position)) {
                    continue;
                }
                add(key, position);
            }
        }
    }

    private void add(ByteBuffer key, long position) {
        List<Integer> owners = heirs.of(key);
        if (owners.isEmpty()) {
            return;
        }
        unasked.add(new Moved(
                ByteBuffer.allocate(key.remaining()).put(key.duplicate()).flip(), position, owners));
        unaskedBytes += key.remaining();
        if (unasked.size() == KEYS_PER_CALL || unaskedBytes >= BYTES_PER_CALL) {
            ask();
        }
    }

    private void ask() {
        Map<Integer, List<Moved>> byHeir = new HashMap<>();
        unasked.forEach(moved -> moved.heirs().stream()
                .filter(heir -> heirs.bounds().getOrDefault(heir, 0L) > 0 && !silent.contains(heir))
                .forEach(heir ->
                        byHeir.computeIfAbsent(heir, _ -> new ArrayList<>()).add(moved)));
        byHeir.forEach(this::askFor);
        unasked.stream()
                .filter(moved -> !duplicates.isSuperseded(moved.key(), moved.position()))
                .forEach(moved -> left.addAll(moved.heirs()));
        unasked.clear();
        unaskedBytes = 0;
    }

    private void askFor(int heir, List<Moved> records) {
        List<Boolean> found =
                heirs.haveSuccessors(heir, records.stream().map(Moved::key).toList());
        if (found == null) {
            silent.add(heir);
            return;
        }
        for (int at = 0; at < records.size(); at++) {
            if (found.get(at)) {
                duplicates.supersede(records.get(at).position());
            }
        }
    }
}
