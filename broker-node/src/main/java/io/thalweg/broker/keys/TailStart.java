package io.thalweg.broker.keys;

import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.transaction.partition.TransactionView;
import java.util.stream.LongStream;

/**
 * Finds the offset at which the last records of a history begin, by counting the visible ones backward. It copies no
 * record, so that {@link KeySearch} can read them in ordinary pages.
 */
final class TailStart {
    private final KeyQuery query;
    private final KeyVisibility visibility;
    private final KeyedLog log;
    private final long hash;
    private long cursor;
    private int missing;
    private long offset;
    private long readBytes;

    TailStart(KeyQuery query, KeyVisibility visibility, KeyedLog log, long hash, long end) {
        this.query = query;
        this.visibility = visibility;
        this.log = log;
        this.hash = hash;
        this.cursor = end - 1;
        this.missing = query.maxRecords();
        this.offset = log.logStart();
    }

    /** As {@link KeySearch#run}. */
    KeySearch.Status run(Generation rows) {
        for (int batches = 0; batches < KeySearch.MAX_BATCHES; batches++) {
            long candidate = missing > 0 && cursor >= log.logStart() ? rows.find(hash, cursor, true) : -1;
            if (candidate < log.logStart()) {
                cursor = -1;
                return KeySearch.Status.DONE;
            }
            LogSlice slice = log.read(candidate, 1);
            if (slice.nextOffset() <= candidate) {
                return KeySearch.Status.OUTDATED;
            }
            readBytes += slice.batches().remaining();
            cursor = candidate - 1;
            RecordBatch batch = slice.isEmpty() ? null : RecordBatch.wrap(slice.batches());
            if (batch != null && !batch.isControl() && batch.baseOffset() <= candidate) {
                cursor = batch.baseOffset() - 1;
                count(batch, candidate);
            }
        }
        return KeySearch.Status.UNFINISHED;
    }

    private void count(RecordBatch batch, long last) {
        TransactionView transactions = log.log().transactions();
        if (transactions.isOpen(batch) ? !visibility.isOwn(batch) : transactions.isAborted(batch)) {
            return;
        }
        LongStream.Builder matches = LongStream.builder();
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (walk.next() && walk.offset() <= last) {
                if (walk.offset() >= log.logStart() && query.key().equals(walk.key())) {
                    matches.add(walk.offset());
                }
            }
        }
        long[] offsets = matches.build().toArray();
        if (offsets.length >= missing) {
            offset = offsets[offsets.length - missing];
        }
        missing = Math.max(0, missing - offsets.length);
    }

    long offset() {
        return offset;
    }

    /** Whether the log has as many records of the key as were requested. */
    boolean isFull() {
        return missing == 0;
    }

    int missing() {
        return missing;
    }

    long readBytes() {
        return readBytes;
    }
}
