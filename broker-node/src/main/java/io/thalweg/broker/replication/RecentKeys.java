package io.thalweg.broker.replication;

import io.thalweg.broker.record.BatchKeys;
import io.thalweg.broker.record.RecordBatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The key hashes of a leader's newest batches. A conditional append has looked up its key below some offset, and these
 * decide the rest of the log, so that the partition loop never reads the index. It keeps the uncommitted batches, and
 * about 32 KiB for older ones.
 */
final class RecentKeys {
    private static final int MAX_COMMITTED_WORDS = 4_096;
    private static final int WORDS_PER_BATCH = 12;

    private record Batch(long end, BatchKeys keys) {}

    private final Deque<Batch> batches = new ArrayDeque<>();
    private long words;

    /** The keys below this offset are unknown. */
    private long knownFrom;

    RecentKeys(long logEnd) {
        this.knownFrom = logEnd;
    }

    /** Whether the key of a conditional append certainly has no record after those that its lookup has seen. */
    boolean isUnchanged(BatchKeys conditional) {
        Iterator<Batch> newestFirst = batches.descendingIterator();
        while (newestFirst.hasNext()) {
            Batch batch = newestFirst.next();
            if (batch.end() <= conditional.checkedEnd()) {
                break;
            }
            if (batch.keys().mayContain(conditional)) {
                return false;
            }
        }
        return conditional.checkedEnd() >= knownFrom;
    }

    /** @param keys null if they are unknown */
    void appended(RecordBatch batch, @Nullable BatchKeys keys, long highWatermark) {
        if (keys != null) {
            batches.add(new Batch(batch.nextOffset(), keys));
            words += WORDS_PER_BATCH + keys.count();
        } else if (!batch.isControl()) {
            knownFrom = batch.nextOffset();
        }
        while (words > MAX_COMMITTED_WORDS && batches.getFirst().end() <= highWatermark) {
            Batch oldest = batches.removeFirst();
            words -= WORDS_PER_BATCH + oldest.keys().count();
            knownFrom = Math.max(knownFrom, oldest.end());
        }
    }
}
