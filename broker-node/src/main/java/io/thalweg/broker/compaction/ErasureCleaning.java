package io.thalweg.broker.compaction;

import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.TransactionalBatches;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Replaces a log with a clean section that lacks the records of erased keys. All other records stay, with their
 * offsets. The cut passes every earlier part, and no part is reused, because those may have such records too. Use
 * once, on one thread, and only if an {@link ErasureSchedule} asks for it.
 */
public final class ErasureCleaning {
    private final Cleaning.Leader leader;
    private final BatchSeed seed;
    private final CleanerSettings settings;
    private final LogicalLog began;
    private final long beganMillis;
    private final LogScan scan;
    private final long cut;
    private final ErasedKeys keys;

    /** @param chance any number that producers cannot know */
    public ErasureCleaning(Cleaning.Leader leader, BatchSeed seed, CleanerSettings settings, long chance) {
        this.leader = leader;
        this.seed = seed;
        this.settings = settings;
        this.began = leader.log();
        this.beganMillis = leader.latestMillis();
        LogLayout layout = began.layout();
        long end = began.cleanableEnd();
        if (end < minCut(began) || layout.hasTier()) {
            throw new CleaningAborted("the log has changed since the cleaning became due");
        }
        this.cut = layout.awaitsErasure() ? end : minCut(began);
        this.scan = new LogScan(leader, began);
        this.keys = new ErasedKeys(scan, layout.erasures(), cut, new KeyMap(settings.keyMapBytes(), chance));
    }

    /** The batch boundary after all that earlier cleanings have committed. */
    static long minCut(LogicalLog log) {
        LogLayout layout = log.layout();
        CleanSection last = layout.cleanSection();
        long written = Math.min(layout.withheldEnd(), layout.highWatermark());
        long[] cut = {last == null ? layout.storedStart() : last.offset() + 1};
        if (written > cut[0]) {
            log.outline(written - 1, batch -> {
                cut[0] = batch.nextOffset();
                return false;
            });
        }
        return cut[0];
    }

    /** Returns the number of removed records. */
    public long run() {
        long copyBytes = began.bytesFrom(began.layout().logStart());
        long room = Math.min(leader.room(), Cleaning.MOST_CLEAN_SECTION_BYTES);
        if (copyBytes > room) {
            long[] bytes = {0};
            copy(batch -> bytes[0] += batch.length());
            if (bytes[0] > room) {
                throw new CleaningAborted(
                        "its other records need " + bytes[0] + " bytes, but the available space is " + room,
                        bytes[0] - room);
            }
        }
        Directory before = scan.directory();
        int partBytes = Cleaning.partBytes(settings, copyBytes);
        var writer = new PartWriter(seed, partBytes, before.cleanedTo(), new AbandonedParts(), leader::append);
        long removed = copy(writer::add);
        List<Part> written = writer.finish();
        List<Part> parts = new ArrayList<>();
        for (long offset : leader.committedParts()) {
            parts.add(written.get(parts.size()).at(offset));
        }
        long expiredEnd = began.expiredEnd(began.layout().logStart());
        var directory =
                new Directory(before.cleanedTo(), before.cleanedMillis(), before.tombstones(), parts, expiredEnd);
        Erasures known = began.layout().erasures();
        long removedBelow = Math.max(known.removedBelow(), keys.end());
        var erasures = followsOtherParts(parts) ? known : new Erasures(known.markEnd(), removedBelow, cut, beganMillis);
        leader.close(
                began.layout().cleanSection(), start -> CleanSection.closing(seed, start, cut, directory, erasures));
        return removed;
    }

    /** An interrupted cleaning may have had parts in flight. The marks then wait for the next cleaning. */
    private boolean followsOtherParts(List<Part> own) {
        boolean[] found = {false};
        long end = own.isEmpty() ? Long.MAX_VALUE : own.getFirst().offset();
        leader.log().outline(cut, batch -> {
            found[0] = batch.withheld() && batch.baseOffset() < end;
            return !batch.withheld();
        });
        return found[0];
    }

    private long copy(Consumer<RecordBatch> kept) {
        long[] removed = {0};
        scan.visit(0, cut, (batch, _) -> {
            removed[0] += keys.filter(TransactionalBatches.plain(batch), seed, kept);
            return true;
        });
        RecordBatch gap = began.endGap();
        if (gap != null) {
            kept.accept(gap);
        }
        return removed[0];
    }
}
