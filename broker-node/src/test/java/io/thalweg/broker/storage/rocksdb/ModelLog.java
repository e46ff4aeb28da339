package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The expected content of one log. Every change returns a new instance, so the model can keep its history.
 *
 * @param batches the live batches by base offset
 */
record ModelLog(
        LogId id, NavigableMap<Long, Batch> batches, long start, long committed, long end, long chain, long epoch) {

    /** @param write sequence of the write that appended the batch */
    record Batch(RecordBatch content, long chainBefore, long write) {}

    static ModelLog empty(LogId id, long offset, long epoch) {
        return new ModelLog(id, new TreeMap<>(), offset, offset, offset, 0, epoch);
    }

    ModelLog append(RecordBatch batch, long write) {
        NavigableMap<Long, Batch> next = new TreeMap<>(batches);
        next.put(end, new Batch(batch, chain, write));
        return new ModelLog(
                id, next, start, committed, batch.nextOffset(), batch.chainAfter(chain), batch.leaderEpoch());
    }

    /** Commits the whole log and moves its start so that at most {@code retained} batches remain. */
    ModelLog commitAndRetain(int retained) {
        NavigableMap<Long, Batch> next = new TreeMap<>(batches);
        long nextStart = start;
        while (next.size() > retained) {
            nextStart = next.pollFirstEntry().getValue().content().nextOffset();
        }
        return new ModelLog(id, next, nextStart, end, end, chain, epoch);
    }

    /** Removes a batch and all later ones. As in a real log, the next append has a new epoch. */
    ModelLog truncate(Batch first) {
        long offset = first.content().baseOffset();
        NavigableMap<Long, Batch> next = new TreeMap<>(batches.headMap(offset, false));
        return new ModelLog(id, next, start, committed, offset, first.chainBefore(), epoch + 1);
    }

    long sizeBytes() {
        return batches.values().stream()
                .mapToLong(batch -> batch.content().length())
                .sum();
    }
}
