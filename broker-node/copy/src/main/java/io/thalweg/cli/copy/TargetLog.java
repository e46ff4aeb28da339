package io.thalweg.cli.copy;

import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.OffsetRun;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * A log that becomes a copy of another one. Every append names the log end that it expects, and every copied batch
 * tells its source offset. So whatever happened to an earlier attempt, of this process or another, the log says what is
 * there: nothing is written twice or left out.
 *
 * <p>One thread at a time writes; any may ask for the checkpoint and translate.
 */
public final class TargetLog {

    /** A broker that is short of memory stores little more of one call. */
    private static final int MIN_APPEND_BATCHES = 2_000;

    private static final int MAX_APPEND_BATCHES = 64_000;

    /** They grow, and take half a minute together. */
    private static final int MOST_WAITS = 80;

    private static final Duration FIRST_WAIT = Duration.ofMillis(10);

    private final StoredLogs logs;
    private final LogName name;
    private final UUID sourceTopicId;
    private final boolean mayShift;
    private final TransferSizes.OfLog appends;
    private int appendBatches = MAX_APPEND_BATCHES;
    private volatile Checkpoint state;
    private long sourceStart;

    /** The topic for which the batches that are being written have their checksums. */
    private UUID checksumTopicId;

    /** @param mayShift whether a record whose offset is taken may get a higher one */
    public TargetLog(
            StoredLogs logs, LogName name, UUID sourceTopicId, Checkpoint from, boolean mayShift, TransferSizes sizes) {
        this.appends = sizes.forLog();
        this.logs = logs;
        this.name = name;
        this.sourceTopicId = sourceTopicId;
        this.checksumTopicId = sourceTopicId;
        this.state = from;
        this.mayShift = mayShift;
    }

    public LogName name() {
        return name;
    }

    public UUID sourceTopicId() {
        return sourceTopicId;
    }

    public Checkpoint checkpoint() {
        return state;
    }

    /** Sets {@link Checkpoint#syncedMillis}. */
    public void syncedAt(long millis) {
        state = state.syncedAt(millis);
    }

    /** Asks for a cleaning, and returns whether it has yet to end. {@link #catchUp} must follow the last call. */
    public boolean compact() {
        return logs.compact(name, state.targetEnd());
    }

    /** Learns what the log has got since the checkpoint. */
    public void catchUp() {
        ListedOffset ends = logs.ends(name);
        if (ends.highWatermark() < state.targetEnd()) {
            throw CopyFailures.targetCut(name, ends.highWatermark(), state.targetEnd());
        }
        if (ends.offset() < ends.highWatermark()) {
            // A copy writes no transactions, and could not read past this one.
            throw CopyFailures.foreignRecords(name, ends.offset());
        }
        skipDeleted(ends.logStart());
        while (state.targetEnd() < ends.highWatermark()) {
            List<StoredBatch> batches = readKept(state.targetEnd());
            for (StoredBatch batch : batches) {
                if (!batch.control() && batch.sourceOffset() < state.recordsEnd()) {
                    throw CopyFailures.foreignRecords(name, batch.offset());
                }
                if (batch.control()) {
                    skipDeleted(batch.offset());
                    state = state.endingAt(batch.nextOffset());
                } else {
                    state = state.copied(batch, batch.sourceOffset(), batch.offset());
                }
            }
            if (batches.isEmpty()) {
                skipDeleted(logStart());
            }
        }
    }

    /** Advances over offsets that can no longer be read. The last copied batch may have been among them. */
    private void skipDeleted(long to) {
        Checkpoint from = state;
        if (to > from.targetEnd()) {
            state = logs.lastCopied(name)
                    .filter(last -> last.offset() >= from.targetEnd() && last.offset() + last.count() <= to)
                    .map(from::copied)
                    .orElse(from)
                    .endingAt(to);
        }
    }

    /** Whether a producer has written to the log after the copy. Reads none of the copied records. */
    public boolean hasOwnRecords() {
        ListedOffset ends = logs.ends(name);
        long at = state.targetEnd();
        if (at < ends.offset()) {
            at = Math.max(
                    at,
                    logs.lastCopied(name)
                            .map(last -> last.offset() + last.count())
                            .orElse(at));
        }
        while (at < ends.offset()) {
            List<StoredBatch> batches = readKept(at);
            if (batches.stream().anyMatch(batch -> !batch.control() && batch.sourceOffset() < state.recordsEnd())) {
                return true;
            }
            at = batches.isEmpty()
                    ? ends.offset()
                    : batches.get(batches.size() - 1).nextOffset();
        }
        // A copy writes no transactions.
        return ends.offset() < ends.highWatermark();
    }

    public long logStart() {
        return logs.ends(name).logStart();
    }

    /** Reads from the offset, or from the log start if retention has passed it. */
    public List<StoredBatch> readKept(long offset) {
        try {
            return logs.read(name, offset, -1);
        } catch (ThalwegException e) {
            long start = e.reason() == ErrorReason.OFFSET_OUT_OF_RANGE
                    ? logs.ends(name).logStart()
                    : offset;
            if (start <= offset) {
                throw e;
            }
            return readKept(start);
        }
    }

    /** The source has nothing below this offset. A log without records starts there too. */
    public void startAt(long sourceStart) {
        this.sourceStart = sourceStart;
        fill(List.of(), sourceStart, 0);
        int fruitless = 0;
        while (sourceStart > 0 && state.recordsEnd() == 0 && logs.ends(name).logStart() < sourceStart) {
            awaitLeader(fruitless++);
            attempt(() -> logs.startAtEnd(name, state.targetEnd()));
        }
        // Before the first record, what expires in the source is no gap in the copy.
        if (state.done() > 0) {
            state = state.doneTo(sourceStart);
        }
    }

    /** Copies what the log lacks of these batches, which follow those of the last call in the source. */
    public void write(List<StoredBatch> batches) {
        if (!batches.isEmpty()) {
            long end = batches.get(batches.size() - 1).nextOffset();
            List<StoredBatch> kept =
                    batches.stream().map(batch -> restOf(batch, sourceStart)).toList();
            // Kafka clients see the end of the log after a final gap with an append time, so the copy needs one too.
            kept.stream()
                    .filter(batch -> !batch.control() || isTimedGap(batch))
                    .reduce((earlier, later) -> later)
                    .filter(StoredBatch::control)
                    .ifPresent(gap -> fill(kept, gap.nextOffset(), gap.appendTime()));
            fill(kept, end, 0);
            state = state.doneTo(end);
        }
    }

    /** A trim may have left the source's start inside a batch, and an erasure may have removed the records after it. */
    public static StoredBatch restOf(StoredBatch batch, long sourceStart) {
        StoredBatch rest = batch.from(sourceStart);
        boolean sparse = !batch.control() && batch.records() < batch.count();
        return sparse && rest.offset() > batch.offset() && !hasRecordFrom(batch, sourceStart)
                ? LogCut.gap(sourceStart, batch.nextOffset())
                : rest;
    }

    /** A batch that cannot be decoded counts as having one, so that it is copied. */
    private static boolean hasRecordFrom(StoredBatch batch, long offset) {
        ByteBuffer bytes =
                ByteBuffer.allocate(batch.length()).put(batch.bytes()).flip();
        try (RecordWalk walk = RecordWalk.of(RecordBatch.wrap(bytes))) {
            while (walk.next()) {
                if (walk.offset() >= offset) {
                    return true;
                }
            }
            return false;
        } catch (MalformedBatchException _) {
            return true;
        }
    }

    /** As {@link #write}, for batches that were read from a staging topic. */
    public void writeStaged(List<StoredBatch> batches, UUID stagingTopicId) {
        checksumTopicId = stagingTopicId;
        try {
            write(batches);
        } finally {
            checksumTopicId = sourceTopicId;
        }
    }

    private static boolean isTimedGap(StoredBatch batch) {
        return batch.control() && batch.sourceOffset() >= 0 && batch.appendTime() > 0;
    }

    /**
     * Appends batches that the caller has built from the records after {@link Checkpoint#recordsEnd}, and fills the log
     * up to an offset with gaps that count as its content.
     *
     * @return false if another attempt has appended meanwhile. Its batches may have other boundaries, so the caller
     *     must build new ones from the checkpoint
     */
    public boolean extend(List<StoredBatch> batches, long end, long nowMillis) {
        int fruitless = 0;
        List<StoredBatch> missing = batches;
        while (!missing.isEmpty() || state.targetEnd() < end) {
            awaitLeader(fruitless);
            long before = state.targetEnd();
            if (!appendPortion(missing, end, nowMillis) && state.targetEnd() > before) {
                return false;
            }
            fruitless = state.targetEnd() > before ? 0 : fruitless + 1;
            missing = missing(missing);
        }
        state = state.doneTo(end);
        return true;
    }

    private void fill(List<StoredBatch> batches, long end, long fillTimeMillis) {
        int fruitless = 0;
        List<StoredBatch> missing = missing(batches);
        while (!missing.isEmpty() || state.targetEnd() < end) {
            awaitLeader(fruitless);
            long before = state.targetEnd();
            appendPortion(missing, end, fillTimeMillis);
            fruitless = state.targetEnd() > before ? 0 : fruitless + 1;
            missing = missing(missing);
        }
    }

    private List<StoredBatch> missing(List<StoredBatch> batches) {
        Checkpoint now = state;
        List<StoredBatch> missing = new ArrayList<>();
        for (StoredBatch batch : batches) {
            // Behind a job, retention replaces tiered records with a gap.
            boolean removed = batch.control() && batch.appendTime() == 0 && batch.sourceOffset() >= 0;
            // A gap that the copy itself has made up says nothing about the source's history.
            boolean holdsLast = !removed
                    && batch.length() > 0
                    && batch.offset() < now.recordsEnd()
                    && batch.nextOffset() >= now.recordsEnd();
            if (holdsLast && (batch.nextOffset() != now.recordsEnd() || batch.appendTime() != now.appendTime())) {
                throw CopyFailures.otherHistory(name);
            }
            if (!batch.control() && batch.offset() >= now.recordsEnd()) {
                missing.add(batch);
            }
        }
        return missing;
    }

    private boolean appendPortion(List<StoredBatch> missing, long end, long fillTimeMillis) {
        return attempt(() -> appends.run(maxBytes -> {
            List<StoredBatch> portion = portion(missing, maxBytes);
            append(portion, portion.size() == missing.size() ? end : 0, fillTimeMillis);
            return portion;
        }));
    }

    private List<StoredBatch> portion(List<StoredBatch> batches, int maxBytes) {
        int count = 0;
        long bytes = 0;
        for (StoredBatch batch : batches) {
            bytes += batch.length();
            if (count == appendBatches || count > 0 && bytes > maxBytes) {
                break;
            }
            count++;
        }
        return batches.subList(0, count);
    }

    private void append(List<StoredBatch> batches, long fillTo, long fillTimeMillis) {
        Checkpoint next = state;
        if (!mayShift && !batches.isEmpty() && batches.get(0).offset() < next.targetEnd()) {
            throw CopyFailures.offsetTaken(name, batches.get(0).offset());
        }
        StoredLogs.Appended appended =
                logs.append(name, next.targetEnd(), checksumTopicId, batches, fillTo, fillTimeMillis);
        for (StoredBatch batch : batches.subList(0, appended.batches())) {
            next = next.copied(batch, batch.offset(), Math.max(batch.offset(), next.targetEnd()));
        }
        state = next.endingAt(appended.logEnd());
        appendBatches = appended.batches() < batches.size()
                ? Math.max(MIN_APPEND_BATCHES, appended.batches())
                : Math.min(MAX_APPEND_BATCHES, appendBatches + appendBatches / 4);
    }

    /** Returns false if the log ended elsewhere than expected. */
    private boolean attempt(Runnable change) {
        try {
            change.run();
            return true;
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.LOG_END_MISMATCH) {
                throw e;
            }
            catchUp();
            return false;
        }
    }

    /** What an earlier attempt has stored can be read only when it is committed. */
    private void awaitLeader(int fruitless) {
        if (fruitless > MOST_WAITS) {
            throw RetryNotes.Side.TARGET.failure(
                    ErrorReason.TIMED_OUT, name + " of the target has not committed its records");
        }
        if (fruitless > 0) {
            logs.awaitCommit(name, state.targetEnd(), FIRST_WAIT.multipliedBy(fruitless));
        }
    }

    /** Returns where the copied records of this range of the source are. The runs may extend beyond the range. */
    public List<OffsetRun> runs(long from, long to) {
        Checkpoint now = state;
        List<OffsetRun> runs = new ArrayList<>();
        if (now.shiftedFrom() > 0) {
            runs.add(new OffsetRun(0, now.shiftedFrom(), 0));
        }
        long reached = now.shiftedFrom();
        long at = Math.max(from, reached);
        while (at < now.targetEnd() && reached < to) {
            List<StoredBatch> batches = readKept(at);
            for (StoredBatch batch : batches) {
                if (!batch.control() && batch.sourceOffset() >= reached) {
                    long shift = batch.offset() - batch.sourceOffset();
                    boolean continues =
                            !runs.isEmpty() && runs.get(runs.size() - 1).shift() == shift;
                    long start = continues ? runs.remove(runs.size() - 1).start() : batch.sourceOffset();
                    reached = batch.sourceOffset() + batch.count();
                    runs.add(new OffsetRun(start, reached, shift));
                }
                at = batch.nextOffset();
            }
            if (batches.isEmpty()) {
                at = Math.max(at, logStart());
            }
        }
        return runs;
    }

    /** Where a reader goes on in this log who stands there in the source; it misses no record. */
    public long translate(long position) {
        Checkpoint now = state;
        if (position <= now.shiftedFrom()) {
            return Math.min(position, now.targetEnd());
        }
        long at = position < now.recordsEnd() ? position : now.targetEnd();
        while (at < now.targetEnd()) {
            List<StoredBatch> batches = readKept(at);
            for (StoredBatch batch : batches) {
                if (!batch.control() && (batch.sourceOffset() < 0 || batch.sourceOffset() + batch.count() > position)) {
                    return batch.offset()
                            + (batch.sourceOffset() < 0 ? 0 : Math.max(0, position - batch.sourceOffset()));
                }
                at = batch.nextOffset();
            }
            if (batches.isEmpty()) {
                at = Math.max(at, logs.ends(name).logStart());
            }
        }
        return now.targetEnd();
    }
}
