package io.thalweg.cli.backup.continuous;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.CutScan;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.SourceBatch;
import io.thalweg.client.api.copy.SourceRead;
import io.thalweg.client.api.copy.StoredBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the content of pieces from the brokers. Thread-safe. */
record TailReader(BackedUpCluster cluster, int pieceBytes, Runnable onRead) {

    /**
     * The batches from one offset to below another. The offsets are equal if nothing can be read yet.
     *
     * @param compactedEnd as {@link SourceRead#compactedEnd}; the same for all batches
     */
    record Content(List<SourceBatch> batches, long from, long to, long compactedEnd) {
        int length() {
            return batches.stream().mapToInt(each -> each.batch().length()).sum();
        }

        byte[] bytes() {
            return bytesAfter(0);
        }

        byte[] bytesAfter(int headerBytes) {
            ByteBuffer bytes = ByteBuffer.allocate(headerBytes + length()).position(headerBytes);
            batches.forEach(each -> bytes.put(each.batch().bytes()));
            return bytes.array();
        }
    }

    /** Reads about one piece. Returns null if the log has lost what the cut needs. */
    @Nullable
    Content read(Cut cut, LogName log, long from, long end) {
        return read(cut, log, from, end, pieceBytes / 2);
    }

    /** Stops once it has {@code enoughBytes}. */
    @Nullable
    Content read(Cut cut, LogName log, long from, long end, int enoughBytes) {
        List<SourceBatch> batches = new ArrayList<>();
        long next = from;
        long compactedEnd = 0;
        int bytes = 0;
        while (next < end && bytes < enoughBytes) {
            SourceRead read = fetch(cut, log, next, end - next == 1 ? 1 : pieceBytes);
            if (read == null) {
                return null;
            }
            if (read.batches().isEmpty() || (next > from && read.compactedEnd() != compactedEnd)) {
                break;
            }
            compactedEnd = read.compactedEnd();
            for (SourceBatch each : read.batches()) {
                StoredBatch batch = each.batch();
                if (batch.nextOffset() <= next) {
                    throw ThalwegException.of(
                            ErrorReason.CORRUPT_BATCH,
                            "a read returned a batch at " + batch.offset() + " for offset " + next);
                }
                if (batch.offset() < end) {
                    batches.add(each);
                    bytes += batch.length();
                }
                next = Math.min(end, batch.nextOffset());
            }
        }
        return new Content(batches, from, next, compactedEnd);
    }

    private @Nullable SourceRead fetch(Cut cut, LogName log, long offset, int maxBytes) {
        ClusterCut decided = requireNonNull(cut.transactions());
        try {
            SourceRead read = cluster.read(decided, log, offset, maxBytes);
            onRead.run();
            return new CutScan(decided, log).accepts(read) ? read : null;
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.OFFSET_OUT_OF_RANGE) {
                throw e;
            }
            return null;
        }
    }
}
