package io.thalweg.broker.compaction;

import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.TransactionalBatches;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One cleaning of one log: finds the superseded records, copies the survivors of all below a cut into parts, and
 * closes them as the new clean section. Until that is committed nothing has changed for readers. Appends, trims and
 * retention go on meanwhile. Use once, on one thread.
 */
public final class Cleaning {

    /** Parts grow with the log, so that the directory fits a batch: at most 131 072 of them, each half full. */
    private static final int USUAL_MOST_PARTS = 1 << 15;

    private static final int MOST_PART_BYTES = 4 << 20;
    static final long MOST_CLEAN_SECTION_BYTES = 256L << 30;

    /** Fewer abandoned parts are written again if there is space: a resumed cleaning leaves its records dirty. */
    private static final int MIN_REUSED_PARTS = 128;

    /** A replica of the log. Every method may block, and may end the cleaning with {@link CleaningAborted}. */
    public interface Reader {
        /** The log as it is now, in the epoch in which the cleaning began. */
        LogicalLog log();

        /** So many bytes were read. */
        void pace(int bytes);
    }

    /** The leader of the log. */
    public interface Leader extends Reader {
        /** Bytes that a cleaning may add to the disk. */
        long room();

        /** It is this time, or earlier. */
        long latestMillis();

        void append(RecordBatch part);

        /** Waits until all parts are committed. @return their offsets, in the order of the calls */
        List<Long> committedParts();

        /**
         * Commits the closing batch, unless there is a newer clean section.
         *
         * @param closing makes it, given the log start at the moment of its append
         */
        void close(@Nullable CleanSection began, LongFunction<RecordBatch> closing);
    }

    /**
     * What a cleaning did.
     *
     * @param heldEnd the end of the expired tombstones that it kept for readers, or 0
     * @param lostTombstones how many it removed that a group had not read
     */
    public record Result(long removedRecords, int unreadableBatches, long heldEnd, long lostTombstones) {}

    private final Leader leader;
    private final BatchSeed seed;
    private final CleaningRules rules;
    private final LogScan scan;
    private final Deduplication duplicates;
    private final AbandonedParts reused;
    private final LogLayout began;
    private final Directory before;
    private final boolean hasTransactions;
    private final long stableEnd;
    private final @Nullable Heirs heirs;

    /** The batch at which the records end, if this cleaning may leave it out. */
    private final @Nullable RecordBatch lastBatch;

    /** The end that Kafka's consumers have seen. */
    private final long visibleEnd;

    private long cleanedTo;
    private long cut;
    private Map<Integer, Long> absorbed = Map.of();

    /** @param chance any number that producers cannot know */
    public Cleaning(Leader leader, BatchSeed seed, CleaningRules rules, long chance) {
        this(leader, seed, rules, chance, null);
    }

    /**
     * The same for a partition from which keys have moved. Their records go if the heirs have superseded them. The
     * partition may never get another record, so its last one can go too, and a gap then keeps the end of the records.
     */
    public Cleaning(Leader leader, BatchSeed seed, CleaningRules rules, long chance, @Nullable Heirs heirs) {
        this.heirs = heirs;
        this.leader = leader;
        this.seed = seed;
        this.rules = rules;
        LogicalLog log = leader.log();
        long cleanableEnd = heirs == null ? log.cleanableEnd() : log.stableEnd();
        if (!log.isCleanableTo(cleanableEnd)) {
            throw new CleaningAborted("a transaction that began before the last cleaning is open or was aborted");
        }
        this.began = log.layout();
        this.scan = new LogScan(leader, log);
        this.before = scan.directory();
        this.hasTransactions = log.transactions().hasBatchesFrom(began.cut());
        this.stableEnd = log.stableEnd();
        this.lastBatch = heirs == null ? log.endGap() : log.lastBatch();
        this.visibleEnd = log.transactions().includingAborts(began.recordsEnd(), began.highWatermark());
        boolean hasRoom = log.store().sizeBytes(log.id()) <= leader.room();
        this.reused = AbandonedParts.find(
                leader,
                log,
                hasRoom ? (long) MIN_REUSED_PARTS * rules.settings().partBytes() : 0);
        this.duplicates = new Deduplication(scan, rules, Math.min(cleanableEnd, reused.maxCut()), chance);
    }

    /** @param copyBytes as {@link Backlog.Finding#copyBytes} */
    public Result run(long copyBytes) {
        deduplicate();
        reused.retainBelow(cut);
        // A reused part may have superseded records, and so may one that is copied as it is.
        if (heirs != null && reused.parts().isEmpty() && cleanedTo >= Math.min(heirs.fence(), began.recordsEnd())) {
            absorbed = new MovedRecords(heirs, duplicates).find(scan);
        }
        long reusedBytes = reused.parts().stream().mapToLong(Part::bytes).sum();
        long room = Math.min(leader.room(), MOST_CLEAN_SECTION_BYTES - reusedBytes);
        if (copyBytes > room) {
            requireRoom(room);
        }
        int partBytes = partBytes(rules.settings(), copyBytes);
        PartWriter writer = new PartWriter(seed, partBytes, cleanedTo, reused, leader::append);
        BatchFilter filter = copy(writer::add);
        List<Part> written = writer.finish();
        List<Long> offsets = leader.committedParts();
        List<Part> parts = new ArrayList<>();
        for (Part part : written) {
            parts.add(part.at(offsets.get(parts.size())));
        }
        long now = leader.latestMillis();
        parts.addAll(reused.parts());
        parts.sort(Comparator.comparingLong(Part::firstOffset));
        // A reused part may have a value that a later tombstone deletes, so that tombstone must not begin to age.
        Directory directory = reusedBytes > 0
                ? new Directory(before.cleanedTo(), before.cleanedMillis(), before.tombstones(), parts)
                : new Directory(cleanedTo, now, filter.agesLeft(now), parts);
        leader.close(
                began.cleanSection(), start -> CleanSection.closing(seed, start, cut, directory, began.erasures()));
        return filter.result();
    }

    /** After a successful run: by descendant, the offset below which it has superseded no record that is left. */
    public Map<Integer, Long> absorbed() {
        return absorbed;
    }

    static int partBytes(CleanerSettings settings, long copyBytes) {
        return (int) Math.max(settings.partBytes(), Math.min(MOST_PART_BYTES, copyBytes / USUAL_MOST_PARTS));
    }

    /**
     * Goes as far as the records are old enough. The cut also passes the last clean section: otherwise that would stay
     * on the disk, with records that are deleted by now.
     */
    private void deduplicate() {
        long end = duplicates.run();
        cleanedTo = Math.max(before.cleanedTo(), end);
        CleanSection last = began.cleanSection();
        cut = last == null ? end : Math.max(end, last.offset() + 1);
    }

    /** Counts the survivors first: parts that cannot be closed would only fill the disk further. */
    private void requireRoom(long room) {
        long[] bytes = {0};
        copy(batch -> bytes[0] += batch.length());
        if (bytes[0] > room) {
            throw new CleaningAborted(
                    "its surviving records need " + bytes[0] + " bytes, but the available space is " + room,
                    bytes[0] - room);
        }
    }

    /**
     * The end of the batch whose last record must stay: the last one that readers of committed records receive. If a
     * batch that is not cleaned follows, any offset above {@link #cleanedTo} serves.
     */
    private long keptEnd() {
        if (!hasTransactions) {
            return began.recordsEnd();
        }
        List<Part> parts = before.parts();
        long lastPart = parts.isEmpty() ? 0 : parts.get(parts.size() - 1).firstOffset();
        long[] end = {0};
        scan.visit(Math.max(lastPart, duplicates.lastBatchOffset()), stableEnd, (batch, position) -> {
            end[0] = batch.nextOffset();
            return end[0] <= cleanedTo;
        });
        return end[0];
    }

    private BatchFilter copy(Consumer<RecordBatch> missing) {
        long[] end = {0};
        Consumer<RecordBatch> kept = batch -> {
            end[0] = batch.nextOffset();
            reused.subtractFrom(batch, seed, missing);
        };
        BatchFilter filter =
                new BatchFilter(seed, duplicates, cleanedTo, keptEnd(), before.tombstones(), rules, began.erasures());
        scan.visit(0, cut, (batch, position) -> {
            filter.filter(TransactionalBatches.plain(batch), position, scan.logStart(), kept);
            return true;
        });
        if (lastBatch != null && end[0] < began.recordsEnd() && began.recordsEnd() <= cut) {
            kept.accept(CopiedBatches.gapFor(lastBatch, Math.min(visibleEnd, cut) - 1, seed));
        }
        return filter;
    }
}
