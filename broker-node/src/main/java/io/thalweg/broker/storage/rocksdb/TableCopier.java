package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the live batches of some tables into run tables, sorted by lifetime, log and offset. Batches are read and
 * written without the writers' lock. An instance does one job.
 *
 * <p>It plans runs until they fill its buffer, reads their batches into that buffer in {@link FileOrder}, and then
 * writes the runs.
 */
final class TableCopier {
    private static final Logger LOG = LoggerFactory.getLogger(TableCopier.class);

    private static final int MAX_RUN_BYTES = 1 << 20;
    static final int MAX_RUN_BATCHES = 1_024;

    private final Database database;
    private final Heads heads;
    private final DataReader data;
    private final RunTableWriter output;
    private final SpareBandwidth bandwidth;
    private final Pass pass;
    private final long tableBytes;
    private final int bufferBytes;
    private final BooleanSupplier betweenRuns;
    private final List<IndexEntry> run = new ArrayList<>();
    private final List<Long> unrecognised = new ArrayList<>();
    private final FileOrder reads;
    private final List<Run> planned = new ArrayList<>();
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private long runBytes;
    private long copiedBytes;
    private boolean preempted;

    /** @param at where its batches begin in the buffer */
    private record Run(LogId log, List<IndexEntry> batches, int at, int bytes) {}

    /** An extent in its table. */
    record Piece(DataTable table, Extent extent, Lifetimes.Lifetime lifetime) {}

    /**
     * @param betweenRuns returns whether to continue. It may delete dead tables: it is never called between the
     *     ingestion of a run table and the update of the index, when that table looks dead
     */
    TableCopier(
            Database database,
            Heads heads,
            DataReader data,
            RunTableWriter output,
            SpareBandwidth bandwidth,
            Pass pass,
            GarbageCollector.Surroundings surroundings,
            BooleanSupplier betweenRuns) {
        this.betweenRuns = betweenRuns;
        this.database = database;
        this.heads = heads;
        this.data = data;
        this.output = output;
        this.bandwidth = bandwidth;
        this.pass = pass;
        this.tableBytes = surroundings.tableBytes();
        this.bufferBytes = surroundings.bufferBytes();
        this.reads = new FileOrder(data.loader());
    }

    long copiedBytes() {
        return copiedBytes;
    }

    /** Whether the job ran to its end, and had to leave a damaged batch in the table. */
    boolean hasLeftDamageIn(DataTable table) {
        return !preempted && unrecognised.stream().anyMatch(table::contains);
    }

    /** Returns false if a file could not be written. The batches that were not copied stay where they are. */
    boolean copy(List<Piece> pieces, long jobBytes) {
        List<Piece> sorted = new ArrayList<>(pieces);
        sorted.sort(Comparator.comparing(Piece::lifetime)
                .thenComparingInt(piece -> piece.extent().log().partitionUid())
                .thenComparingLong(piece -> piece.extent().firstOffset()));
        try {
            for (int index = 0; index < sorted.size() && !preempted; index++) {
                Piece piece = sorted.get(index);
                LogId log = piece.extent().log();
                piece.extent().liveBatches(database, heads, piece.table(), batches -> add(log, batches, jobBytes));
                Piece next = index + 1 < sorted.size() ? sorted.get(index + 1) : null;
                if (next == null || !next.extent().log().equals(log)) {
                    endRun(log, jobBytes);
                }
                if (next == null || preempted || next.lifetime() != piece.lifetime()) {
                    writePlanned(jobBytes);
                    output.finish(pass, jobBytes);
                }
            }
            return true;
        } catch (IOException | UncheckedIOException e) {
            LOG.warn(
                    "Garbage collection cannot write to {}, and will try again: {}",
                    database.directory(),
                    e.toString());
            return false;
        } finally {
            output.discard();
            data.closeFiles();
        }
    }

    private boolean add(LogId log, List<IndexEntry> batches, long jobBytes) {
        for (IndexEntry batch : batches) {
            if (!run.isEmpty() && !continuesRun(batch)) {
                endRun(log, jobBytes);
            }
            run.add(batch);
            runBytes += batch.length();
        }
        return !preempted;
    }

    private boolean continuesRun(IndexEntry batch) {
        IndexEntry last = run.get(run.size() - 1);
        return batch.baseOffset() == last.nextOffset()
                && batch.bytesBefore() == last.sums().bytesAfter()
                && run.size() < MAX_RUN_BATCHES
                && runBytes + batch.length() <= MAX_RUN_BYTES;
    }

    private void endRun(LogId log, long jobBytes) {
        if (reads.bytes() + runBytes > bufferBytes || reads.isFull()) {
            writePlanned(jobBytes);
        }
        if (!run.isEmpty() && !preempted) {
            planned.add(new Run(log, List.copyOf(run), (int) reads.bytes(), (int) runBytes));
            reads.add(log, run);
        }
        run.clear();
        runBytes = 0;
    }

    private void writePlanned(long jobBytes) {
        if (buffer.capacity() < reads.bytes()) {
            buffer = ByteBuffer.allocate((int) Math.max(reads.bytes(), Math.min(jobBytes, bufferBytes)));
        }
        Set<LogId> unverified = new HashSet<>();
        reads.visit(pass, (group, window) -> {
            if (!read(group, window)) {
                unverified.add(group.log());
            }
        });
        try {
            for (int index = 0; index < planned.size() && !preempted; index++) {
                Run next = planned.get(index);
                write(next, !unverified.contains(next.log()));
                if (output.bytes() >= tableBytes) {
                    output.finish(pass, jobBytes);
                }
                preempted = !betweenRuns.getAsBoolean();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        planned.clear();
    }

    /** Returns whether the batches are in the buffer, and have passed their checks. */
    private boolean read(FileOrder.Group group, ReadWindow window) {
        LogHead head = heads.head(group.log());
        if (head == null || group.first().nextOffset() <= head.state().logStart()) {
            return false;
        }
        try {
            data.readGroup(head, group, window, buffer.slice((int) group.bytesBefore(), group.bytes()));
            return true;
        } catch (LogDamage damage) {
            // The second read, in the order of the log, reports the first damaged batch.
            return false;
        }
    }

    private void write(Run next, boolean verified) throws IOException {
        LogId log = next.log();
        LogHead head = heads.head(log);
        // The table of a batch that has expired since the index was read may have been deleted.
        List<IndexEntry> live = next.batches().stream()
                .dropWhile(batch ->
                        head == null || batch.nextOffset() <= head.state().logStart())
                .toList();
        if (head == null || live.isEmpty()) {
            return;
        }
        int bytes = live.stream().mapToInt(IndexEntry::length).sum();
        ByteBuffer content = buffer.slice(next.at() + next.bytes() - bytes, bytes);
        try {
            if (!verified) {
                data.readAll(log, head, live, content);
            }
            append(log, live, content.position(bytes));
        } catch (LogDamage damage) {
            pass.suspect(damage);
            salvage(log, live, content);
        }
        pass.step();
    }

    /**
     * Copies damaged batches as they are, so that they keep no table from being deleted and still fail every check. A
     * batch of which nothing is recognised stays in its table, where it may yet be found by hand.
     */
    private void salvage(LogId log, List<IndexEntry> batches, ByteBuffer content) throws IOException {
        content.clear();
        int from = 0;
        for (int index = 0; index < batches.size(); index++) {
            IndexEntry entry = batches.get(index);
            if (isRecognised(log, entry, content.slice().limit(entry.length()))) {
                content.position(content.position() + entry.length());
            } else {
                unrecognised.add(entry.position());
                append(log, batches.subList(from, index), content);
                from = index + 1;
            }
        }
        append(log, batches.subList(from, batches.size()), content);
    }

    private boolean isRecognised(LogId log, IndexEntry entry, ByteBuffer place) {
        try {
            data.load(log, entry, place);
        } catch (LogDamage missing) {
            return false;
        }
        return RecordBatch.resembles(place.flip(), entry.baseOffset());
    }

    private void append(LogId log, List<IndexEntry> batches, ByteBuffer content) throws IOException {
        if (!batches.isEmpty()) {
            int bytes = content.position();
            copiedBytes += bytes;
            long beganMillis = pass.nowMillis();
            output.append(log, batches, content.flip());
            bandwidth.wrote(bytes, beganMillis, pass.nowMillis());
        }
        content.clear();
    }
}
