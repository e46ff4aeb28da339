package io.thalweg.cli.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.SourceRead;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/** One partition in memory, by the rules of a broker. A record is known by append time and place in the batch. */
public final class MemoryLog implements StoredLogs {

    public static final LogName NAME = new LogName(new TopicPartition("orders", 0), new UUID(1, 2));

    private final List<StoredBatch> batches = new ArrayList<>();
    private Runnable trouble = () -> {};
    private Optional<Copied> lastCopied = Optional.empty();
    private int readLimit;
    private long start;
    private long localStart;
    private long expiredEnd;
    private long compactedEnd;
    private long end;
    private long uncommitted;
    private long openFrom = Long.MAX_VALUE;
    private boolean stalled;
    private boolean leaseExpired;
    private int withheldEnds;
    private int cleanings;
    private long cleanedAt = -1;
    private long epoch;
    private long time = 1_000;

    public MemoryLog() {
        elect();
    }

    /** Runs before each call, and after each copied batch; may throw. */
    public void trouble(Runnable task) {
        trouble = task;
    }

    public void elect() {
        epoch++;
        add(1, ++time, true, -1);
    }

    public void produce(int records) {
        add(records, ++time, false, -1);
    }

    /** As with acks {@code leader}. */
    public void produceUncommitted(int records) {
        produce(records);
        uncommitted += records;
    }

    /** Appends a record of a transaction that stays open. */
    public void produceOpen() {
        openFrom = Math.min(openFrom, end);
        produce(1);
    }

    private long stableEnd() {
        return Math.min(openFrom, end - uncommitted);
    }

    /** Waiting commits nothing from now on. */
    public void stall() {
        stalled = true;
    }

    /** As without a metadata quorum: the leader serves records, but not its end. */
    public void expireLease() {
        leaseExpired = true;
    }

    public int withheldEnds() {
        return withheldEnds;
    }

    /** Retention removes all. */
    public void expire() {
        start = end;
        batches.clear();
    }

    /** Retention keeps a job below this batch boundary, and leaves a gap for all later records. */
    public void expireFrom(long offset) {
        batches.removeIf(batch -> batch.offset() >= offset);
        expiredEnd = end;
        end = offset;
        fill(expiredEnd);
    }

    @Override
    public long expiredEnd(LogName log, long offset) {
        return offset < expiredEnd ? expiredEnd : 0;
    }

    /** Moves the start in either direction, as a trim and its undo do. */
    public void hide(long offset) {
        start = offset;
    }

    /** The log starts there, perhaps inside a batch. */
    public void trim(long offset) {
        start = offset;
        batches.removeIf(batch -> batch.nextOffset() <= offset);
    }

    /** Compaction removes the batch that begins there. */
    public void compactAway(long offset) {
        batches.removeIf(batch -> batch.offset() == offset);
        compactedEnd = end;
    }

    /** Replaces the last record with a gap, as when another partition has superseded it. */
    public void absorbLast() {
        StoredBatch last = batches.removeLast();
        batches.add(new StoredBatch(end - 1, end, 1, epoch, last.appendTime(), true, -1, ByteBuffer.allocate(1)));
        compactedEnd = end;
    }

    /** A cleaning takes so many offsets, which readers see as a gap. */
    public void clean(int offsets) {
        fill(end + offsets);
    }

    /** How many cleanings were asked for and made. */
    public int cleanings() {
        return cleanings;
    }

    /** A cleaning takes two offsets, and ends when its request is repeated. */
    @Override
    public boolean compact(LogName log, long logEnd) {
        if (logEnd != cleanedAt) {
            cleanedAt = logEnd;
            clean(2);
            cleanings++;
            return true;
        }
        return false;
    }

    /** A recovery loses the last batch. */
    public void recover() {
        end = batches.remove(batches.size() - 1).offset();
        elect();
    }

    /** Moves all batches to the tier, where brokers do not validate epochs. */
    public void tier() {
        localStart = end;
    }

    /** Takes a cut of all that was appended so far. */
    public Cut cut(long number, long nowMillis) {
        var range = new ClusterCut.Log(start, end, end, epoch);
        return Cut.request(number, nowMillis)
                .with(
                        ReaderPositions.NONE,
                        new ClusterCut(nowMillis, Map.of(), Map.of(NAME, range), Map.of(), Map.of()));
    }

    /** By offset. */
    public NavigableMap<Long, String> records() {
        var records = new TreeMap<Long, String>();
        for (StoredBatch batch : batches) {
            for (int i = 0; !batch.control() && i < batch.count(); i++) {
                records.put(batch.offset() + i, batch.appendTime() + "/" + i);
            }
        }
        return records;
    }

    /** The bytes of all batches, which are text. */
    public String text() {
        return batches.stream().map(batch -> UTF_8.decode(batch.bytes())).collect(Collectors.joining());
    }

    private void add(long count, long appendTime, boolean control, long source) {
        batches.add(new StoredBatch(
                end, end + count, count, epoch, appendTime, control, source, UTF_8.encode(appendTime + ";")));
        end += count;
    }

    @Override
    public ListedOffset ends(LogName log) {
        trouble.run();
        if (leaseExpired) {
            withheldEnds++;
            throw ThalwegException.of(ErrorReason.TIMED_OUT, "the lease has expired");
        }
        return new ListedOffset(stableEnd(), -1, start, end - uncommitted, end);
    }

    @Override
    public List<StoredBatch> read(LogName log, long offset, long epochBefore) {
        trouble.run();
        boolean otherHistory = epochBefore >= 0
                && offset > localStart
                && batches.stream()
                        .anyMatch(batch -> batch.offset() < offset
                                && offset <= batch.nextOffset()
                                && batch.leaderEpoch() != epochBefore);
        if (offset < start || offset > end || otherHistory) {
            throw ThalwegException.of(ErrorReason.OFFSET_OUT_OF_RANGE, "no offset " + offset);
        }
        return batches.stream()
                .filter(batch -> batch.nextOffset() > offset && batch.nextOffset() <= stableEnd())
                .limit(4)
                .toList();
    }

    @Override
    public List<StoredBatch> read(LogName log, long offset, long epochBefore, int maxBytes) {
        readLimit = maxBytes;
        return read(log, offset, epochBefore);
    }

    @Override
    public SourceRead readSource(LogName log, long offset, long epochBefore, int maxBytes) {
        SourceRead read = StoredLogs.super.readSource(log, offset, epochBefore, maxBytes);
        return new SourceRead(read.batches(), offset < compactedEnd ? compactedEnd : 0);
    }

    /** The size limit of the last read that had one. */
    public int readLimit() {
        return readLimit;
    }

    public void produceBytes(int bytes) {
        batches.add(new StoredBatch(end, end + 1, 1, epoch, ++time, false, -1, ByteBuffer.allocate(bytes)));
        end++;
    }

    /** Each wait commits one offset. */
    @Override
    public void awaitCommit(LogName log, long offset, Duration atMost) {
        uncommitted = stalled ? uncommitted : Math.max(0, uncommitted - 1);
    }

    @Override
    public Appended append(LogName log, long logEnd, UUID sourceTopicId, List<StoredBatch> copies, long fillTo) {
        requireEnd(logEnd);
        List<StoredBatch> taken = copies.stream().limit(3).toList();
        for (StoredBatch batch : taken) {
            fill(batch.offset());
            lastCopied = Optional.of(new Copied(end, batch.offset(), batch.count(), batch.appendTime()));
            add(batch.count(), batch.appendTime(), false, batch.offset());
            requireEnd(end);
        }
        fill(taken.size() == copies.size() ? fillTo : 0);
        return new Appended(taken.size(), end);
    }

    @Override
    public Optional<Copied> lastCopied(LogName log) {
        trouble.run();
        return lastCopied;
    }

    private void fill(long offset) {
        if (end < offset) {
            add(offset - end, 0, true, end);
        }
    }

    @Override
    public void startAtEnd(LogName log, long logEnd) {
        requireEnd(logEnd);
        expire();
    }

    private void requireEnd(long expected) {
        trouble.run();
        if (end != expected) {
            throw ThalwegException.of(ErrorReason.LOG_END_MISMATCH, "the log ends at " + end);
        }
    }
}
