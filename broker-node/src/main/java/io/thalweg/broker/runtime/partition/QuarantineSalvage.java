package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.QuarantinedPart;
import java.util.concurrent.RejectedExecutionException;

/**
 * Copies the readable batches of a damaged log to quarantine, as one part for each range between damaged batches. Like
 * {@link QuarantineCopy}, it reads a piece at a time.
 */
final class QuarantineSalvage implements QuarantineCopy.Listener {
    private static final int MAX_PIECE_BYTES = 1 << 20;

    private final QuarantineCopy.Source source;
    private final QuarantinedPart whole;
    private final QuarantineCopy.Listener listener;

    /** The batches from here to {@link #next} are readable, and not yet copied. */
    private long from;

    private long next;
    private int pieceBytes = MAX_PIECE_BYTES;
    private long copiedBytes;

    QuarantineSalvage(QuarantineCopy.Source source, QuarantinedPart whole, QuarantineCopy.Listener listener) {
        this.source = source;
        this.whole = whole;
        this.listener = listener;
        this.from = whole.from();
        this.next = from;
    }

    /** Schedules the next step. */
    void proceed() {
        try {
            source.reader().execute(this::step);
        } catch (RejectedExecutionException stopping) {
            // The log is kept, so the copy starts again after the restart.
        }
    }

    private void step() {
        if (next < whole.to() && readPiece()) {
            proceed();
        } else if (next > from) {
            var range = new QuarantinedPart(whole.topic(), whole.seed(), from, next, whole.recoveryEpoch());
            from = next;
            new QuarantineCopy(source, range, this).begin();
        } else if (next < whole.to()) {
            skipBatch();
        } else {
            listener.copied(copiedBytes);
        }
    }

    /** Halves the piece after each failure. Returns false if the very next batch is unreadable. */
    private boolean readPiece() {
        try {
            LogSlice slice = source.store().read(source.log(), next, whole.to(), pieceBytes);
            next = Math.max(next, slice.nextOffset());
            pieceBytes = Math.min(MAX_PIECE_BYTES, 2 * pieceBytes);
            return !slice.isEmpty();
        } catch (LogDamage damage) {
            boolean several = pieceBytes > 1;
            pieceBytes = Math.max(1, pieceBytes / 2);
            return several;
        }
    }

    private void skipBatch() {
        next = whole.to();
        try {
            source.store().outline(source.log(), from, whole.to(), batch -> {
                next = batch.nextOffset();
                return false;
            });
        } catch (LogDamage damage) {
            listener.failed("the index cannot be read at offset " + from, true);
            return;
        }
        from = next;
        proceed();
    }

    @Override
    public void copied(long bytes) {
        copiedBytes += bytes;
        proceed();
    }

    @Override
    public void failed(String cause, boolean damaged) {
        listener.failed(cause, damaged);
    }
}
