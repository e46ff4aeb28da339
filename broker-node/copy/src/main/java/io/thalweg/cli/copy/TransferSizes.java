package io.thalweg.cli.copy;

import io.thalweg.client.api.copy.StoredBatch;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/**
 * Chooses how many bytes a log reads or appends in one call. A log has one call in flight, so a long round trip needs
 * large calls, whereas a slow link needs calls that end before their timeout. Each log therefore asks for the amount
 * that it can move in five seconds. What exceeds the initial size comes from a pool, which protects the command's heap
 * and the broker's memory for incomplete messages. Thread-safe.
 */
public final class TransferSizes {

    private static final int MIN_BYTES = 512 << 10;
    private static final int INITIAL_BYTES = 2 << 20;
    private static final int MAX_BYTES = 8 << 20;
    private static final int MARGIN_BYTES = 64 << 10;
    private static final long TARGET_NANOS = 5_000_000_000L;

    private final AtomicInteger poolBytes = new AtomicInteger(MAX_BYTES - INITIAL_BYTES);
    private final LongSupplier nanos;

    public TransferSizes(LongSupplier nanos) {
        this.nanos = nanos;
    }

    public OfLog forLog() {
        return new OfLog();
    }

    /** Sizes the transfers of one log. For one thread at a time. */
    public final class OfLog {
        private int wantedBytes = INITIAL_BYTES;

        /** In the last transfer that had records. */
        private double bytesPerOffset = MAX_BYTES;

        private OfLog() {}

        /** Like {@link #run}, for a caller that discards what lies beyond so many offsets. */
        public void runWithin(long offsets, IntFunction<List<StoredBatch>> transfer) {
            // With a margin, because a read that is too short costs a round trip.
            double expectedBytes = offsets * bytesPerOffset * 1.05 + MARGIN_BYTES;
            run(maxBytes -> transfer.apply((int) Math.min(maxBytes, expectedBytes)));
        }

        /** @param transfer receives the size limit, and returns the batches that it has moved */
        public void run(IntFunction<List<StoredBatch>> transfer) {
            int ownBytes = Math.min(wantedBytes, INITIAL_BYTES);
            int extraBytes = wantedBytes - ownBytes;
            int borrowedBytes = Math.min(extraBytes, poolBytes.getAndUpdate(free -> Math.max(0, free - extraBytes)));
            long startNanos = nanos.getAsLong();
            wantedBytes = MIN_BYTES; // if the transfer fails
            try {
                List<StoredBatch> batches = transfer.apply(ownBytes + borrowedBytes);
                long moved = batches.stream().mapToLong(StoredBatch::length).sum();
                long records = batches.stream()
                        .filter(batch -> !batch.control())
                        .mapToLong(StoredBatch::records)
                        .sum();
                if (records > 0) {
                    bytesPerOffset = (double) moved / records;
                }
                long feasible = moved * TARGET_NANOS / Math.max(1, nanos.getAsLong() - startNanos);
                // A short transfer says nothing about the link, and an idle log must leave the pool to the others.
                wantedBytes =
                        moved < MIN_BYTES / 2 ? ownBytes : (int) Math.max(MIN_BYTES, Math.min(MAX_BYTES, feasible));
            } finally {
                poolBytes.addAndGet(borrowedBytes);
            }
        }
    }
}
