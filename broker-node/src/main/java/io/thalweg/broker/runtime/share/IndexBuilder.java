package io.thalweg.broker.runtime.share;

import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.share.DueRecord;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.SharePartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Reads deferred records from the log for the index of one state. Used only on the share thread. */
final class IndexBuilder {
    private static final int READ_BYTES = 512 << 10;
    private static final int MAX_SCAN_RECORDS = 32_768;
    private static final long NO_SPACE_RETRY_MILLIS = 1_000;
    private static final long LARGE_RECORDS = 10_000;

    private final LeaderContext context;
    private final SharePartition partition;
    private final SpanReader reader;
    private final Runnable changed;

    private boolean reading;
    private boolean closed;
    private boolean asked;
    private boolean noSpace;
    private long finishedReads;
    private long retryAtMillis = Long.MIN_VALUE;
    private @Nullable ShareException failure;

    private record Scan(long first, long end, List<DueRecord> records) {}

    IndexBuilder(LeaderContext context, SharePartition partition, SpanReader reader, Runnable changed) {
        this.context = context;
        this.partition = partition;
        this.reader = reader;
        this.changed = changed;
    }

    /**
     * Starts a read if one is needed to deliver {@code wanted} records.
     *
     * @return whether a needed read is in progress, so that another step follows
     * @throws ShareException if a read has failed
     */
    boolean step(int wanted) {
        if (failure != null) {
            throw failure;
        }
        asked |= wanted > 0;
        OptionalLong offset = partition.schedule().offsetToIndex(Math.max(wanted, asked ? 1 : 0), context.now());
        if (offset.isPresent() && !reading && context.millis() >= retryAtMillis) {
            reading = true;
            ReadMode mode = RecordSource.modeOf(partition.settings());
            long nowMillis = context.now().wallMillis();
            context.read(
                    () -> reader.read(offset.getAsLong(), READ_BYTES, mode, batch -> false)
                            .map(span -> scan(span, nowMillis)),
                    scan -> finish(scan, mode),
                    cause -> {
                        failure = cause;
                        changed.run();
                    });
        }
        return offset.isPresent() && reading;
    }

    private static Scan scan(Span span, long nowMillis) {
        List<DueRecord> records = new ArrayList<>();
        for (Piece piece : span.pieces()) {
            long end = Math.min(piece.end(), piece.first() + MAX_SCAN_RECORDS - records.size());
            long appendMillis = piece.batch().appendTimeMillis();
            long next = piece.isUnpacked() ? piece.first() : walk(piece, end, nowMillis, records);
            for (long offset = next; offset < end; offset++) {
                // The records of a damaged batch are due at once, so that their delivery reports the damage.
                PlainRecord record = piece.records().isEmpty() ? null : piece.recordAt(offset);
                long hash = SharePartition.hashKey(record == null ? null : record.key());
                records.add(DueRecord.of(
                        offset, hash, record == null ? 0 : record.createTimeMillis(), appendMillis, nowMillis));
            }
            if (end < piece.end()) {
                return new Scan(span.first(), end, records);
            }
        }
        return new Scan(span.first(), span.end(), records);
    }

    /** Adds records without copying their values or headers. Returns {@code end}, or where damage begins. */
    private static long walk(Piece piece, long end, long nowMillis, List<DueRecord> records) {
        long appendMillis = piece.batch().appendTimeMillis();
        long next = piece.first();
        try (RecordWalk walk = RecordWalk.of(piece.batch())) {
            while (next < end && walk.next()) {
                if (walk.offset() == next) {
                    long hash = SharePartition.hashKey(walk.key());
                    records.add(DueRecord.of(next++, hash, walk.createTimeMillis(), appendMillis, nowMillis));
                }
            }
            return next;
        } catch (MalformedBatchException e) {
            return next;
        }
    }

    private void finish(Optional<Scan> result, ReadMode mode) {
        reading = false;
        finishedReads++;
        if (result.isEmpty()) {
            retryAtMillis = context.millis() + RecordSource.RETRY_MILLIS;
        } else if (!closed && mode == RecordSource.modeOf(partition.settings())) {
            Scan scan = result.get();
            noSpace = !partition.schedule().index(scan.first(), scan.end(), scan.records());
            retryAtMillis = noSpace ? context.millis() + NO_SPACE_RETRY_MILLIS : Long.MIN_VALUE;
        }
        changed.run();
    }

    /** A worker that asks rarely and briefly would otherwise find a large index under construction every time. */
    boolean isWorthKeeping() {
        return reading
                || (asked
                        && partition.settings().orderedByKey()
                        && partition.schedule().records() >= LARGE_RECORDS);
    }

    long finishedReads() {
        return finishedReads;
    }

    long deadlineMillis() {
        return context.millis() < retryAtMillis ? retryAtMillis : Long.MAX_VALUE;
    }

    /** Empty unless the index has run out of space. */
    String problem() {
        return noSpace && partition.schedule().records() > 0
                ? "The partition's leader cannot extend the index of scheduled records. Free space on its disk."
                : "";
    }

    void close() {
        closed = true;
        partition.schedule().close();
    }
}
