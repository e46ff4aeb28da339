package io.thalweg.broker.replication;

import io.thalweg.broker.producer.ProducerRows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A producer table that comes in pieces, with the log start that it belongs to. The log is left as it is until the
 * table is whole: then both are replaced in one write. Rows that exceed the heap budget are staged in the store.
 */
final class TableCopy {
    /** A transfer may stage this much on a full disk, because its reset frees the space of the old log. */
    private static final long MAX_BYTES_WITHOUT_SPACE = 1 << 20;

    private final List<byte[]> rows = new ArrayList<>();
    private long logStart;
    private Consumer<List<byte[]>> installation;
    private long receivedBytes;
    private boolean staged;
    /** Every piece covers all batches below this offset. */
    private long committedEnd;

    private long next = ProducerRows.FIRST;

    /**
     * @param logStart the leader's
     * @param installation replaces log and table, given the rows that are not staged
     */
    TableCopy(long logStart, Consumer<List<byte[]>> installation) {
        this.logStart = logStart;
        this.installation = installation;
    }

    long logStart() {
        return logStart;
    }

    /** Where the next piece begins. */
    long next() {
        return next;
    }

    /** Whether this is the piece that comes next. */
    boolean expects(long start, ProducerRows piece) {
        return start == logStart && piece.from() == next;
    }

    /** Takes the piece that comes next. Returns whether the table is whole. */
    boolean add(ProducerRows piece) {
        if (next == ProducerRows.FIRST) {
            committedEnd = piece.committedEnd();
        }
        receivedBytes += piece.rows().stream().mapToLong(row -> row.length).sum();
        rows.addAll(piece.rows());
        next = piece.next();
        return piece.last();
    }

    /**
     * Continues at a later log start if the rows cover the batches below it, and returns whether they do. Otherwise
     * retention would restart the transfer of a large table forever.
     */
    boolean moveTo(long laterStart) {
        boolean covered = laterStart > logStart && laterStart <= committedEnd;
        if (covered) {
            logStart = laterStart;
        }
        return covered;
    }

    void installWith(Consumer<List<byte[]>> replacement) {
        installation = replacement;
    }

    boolean fitsInMemory(ReplicaLog log) {
        return receivedBytes <= log.producers().transferBytes();
    }

    boolean needsDiskSpace() {
        return receivedBytes > MAX_BYTES_WITHOUT_SPACE;
    }

    /** Moves the rows received so far to the store. */
    void stage(ReplicaLog log, Outbox outbox) {
        log.producers().stage(rows);
        log.persist(outbox);
        rows.clear();
        staged = true;
    }

    boolean isStaged() {
        return staged;
    }

    void install() {
        installation.accept(rows);
    }
}
