package io.thalweg.broker.runtime.share;

import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.share.SharePartition;
import java.util.Optional;

/**
 * Finds the waiting records that compaction has removed. Nothing else would read such a record before it is due, so it
 * would hold up the record that replaced it. Reads the unfinished records of a group with order once after each
 * cleaning. Used only on the share thread.
 */
final class CompactionCheck {
    private static final int READ_BYTES = 256 << 10;
    private static final long RETRY_MILLIS = 1_000;

    private final LeaderContext context;
    private final SharePartition partition;
    private final SpanReader reader;
    private final Runnable changed;
    private long position;
    private long end;
    private boolean reading;
    private boolean closed;
    private long retryAtMillis = Long.MIN_VALUE;

    CompactionCheck(LeaderContext context, SharePartition partition, SpanReader reader, Runnable changed) {
        this.context = context;
        this.partition = partition;
        this.reader = reader;
        this.changed = changed;
    }

    /** A check in progress ends first, so that frequent cleanings do not keep it from the later records. */
    void step(long cleanedEnd) {
        if (reading
                || !partition.settings().orderedByKey()
                || partition.schedule().awaitsKeys()) {
            return;
        }
        position = position < end ? partition.schedule().nextUnfinished(position) : position;
        if (position >= end && cleanedEnd != end) {
            position = partition.schedule().nextUnfinished(0);
            end = cleanedEnd;
        }
        if (position < end && context.millis() >= retryAtMillis) {
            reading = true;
            long offset = position;
            context.read(
                    () -> reader.read(offset, READ_BYTES, ReadMode.KAFKA_UNCOMMITTED, batch -> false),
                    this::finish,
                    failure -> finish(Optional.empty()));
        }
    }

    private void finish(Optional<Span> result) {
        reading = false;
        if (result.isEmpty()) {
            retryAtMillis = context.millis() + RETRY_MILLIS;
        } else if (!closed) {
            Span span = result.get();
            partition.schedule().retainExisting(span.first(), span.end(), offset -> {
                Piece piece = span.pieceFrom(offset);
                return piece != null && piece.first() <= offset;
            });
            position = span.end();
        }
        changed.run();
    }

    void close() {
        closed = true;
    }
}
