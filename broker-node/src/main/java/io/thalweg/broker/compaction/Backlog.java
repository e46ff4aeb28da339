package io.thalweg.broker.compaction;

import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.record.RecordBatch;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows how much a cleaning of one log would gain, and says when one is due. It reads the index only, and takes the
 * size of most dirty batches from the index's running totals. With a minimum lag, it must read each of their rows
 * once. Good for one leader epoch; not thread-safe.
 */
public final class Backlog {

    private static final long NO_TIME = Long.MAX_VALUE;

    /** Cleanings only for tombstones copy no more than about a megabyte a second, however short their delay is. */
    private static final long TOMBSTONE_BYTES_PER_MILLI = 1_000;

    /** At this ratio a log grows at most twice as fast as its producers write. */
    private static final double RATIO_WHILE_CATCHING_UP = 0.5;

    private @Nullable CleanSection cleanSection;
    private long minLagMillis = -1;

    // Of the batches behind the cut: which were looked at, and what they hold.
    private long from;
    private long scannedTo;
    private long dirtyBytes;
    private long garbageBytes;
    private long firstDirtyMillis;

    /** A cleaning cuts behind the last one's closing batch, so it copies these even if they are young. */
    private long bytesBeforeClosing;

    /** No record below this offset is young. It stays valid when the log start or the cut moves. */
    private long oldEnd;

    private @Nullable SectionFigures section;

    /**
     * What a look needs of the directory, which therefore need not stay in the heap.
     *
     * @param youngMillis the newest append time of the first dirty part that is young, or {@link #NO_TIME}
     * @param tombstonesMillis the end of the cleaning if it kept tombstones, or {@link #NO_TIME}
     */
    private record SectionFigures(
            long logStart,
            long liveBytes,
            long trimmedBytes,
            long dirtyBytes,
            long firstDirtyMillis,
            long youngMillis,
            long tombstonesMillis) {

        static SectionFigures of(Directory directory, long logStart, CleaningRules rules) {
            long dirtyBytes = 0;
            long firstDirtyMillis = NO_TIME;
            long youngMillis = NO_TIME;
            for (Part part : directory.partsFrom(Math.max(directory.cleanedTo(), logStart))) {
                firstDirtyMillis = firstDirtyMillis == NO_TIME ? part.times().oldestAppendMillis() : firstDirtyMillis;
                if (rules.isYoung(part.times().newestAppendMillis())) {
                    youngMillis = part.times().newestAppendMillis();
                    break;
                }
                dirtyBytes += part.bytes();
            }
            long liveBytes = directory.bytesFrom(logStart);
            return new SectionFigures(
                    logStart,
                    liveBytes,
                    directory.bytesFrom(0) - liveBytes,
                    dirtyBytes,
                    firstDirtyMillis,
                    youngMillis,
                    directory.tombstones().isEmpty() ? NO_TIME : directory.cleanedMillis());
        }

        boolean isCurrent(long start, CleaningRules rules) {
            return start == logStart && (youngMillis == NO_TIME || rules.isYoung(youngMillis));
        }
    }

    /**
     * How a log stands.
     *
     * @param gainBytes bytes that are old enough and not compacted yet, or that nobody can read any more
     * @param ratio their share of all that a cleaning would go through
     * @param dirtyMillis age of the oldest record that could be compacted and was not, 0 without one
     * @param copyBytes a cleaning copies no more than this
     */
    public record Finding(boolean due, long gainBytes, double ratio, long dirtyMillis, long copyBytes) {}

    /**
     * @param catchingUp whether a replica is copying the log, and would have to begin again after each cleaning
     * @param requested whether a mirror asks for a cleaning because the source was cleaned. Half of the dirty ratio is
     *     then enough: the two logs differ a little, and the source may not be cleaned again for a long time
     */
    public Finding look(LogicalLog log, CleaningRules rules, boolean catchingUp, boolean requested) {
        restartIfChanged(log, rules);
        long logStart = log.layout().logStart();
        if (section == null || !section.isCurrent(logStart, rules)) {
            section = SectionFigures.of(log.directory(), logStart, rules);
        }
        SectionFigures parts = section;
        long oldestMillis = rules.isYoung(parts.firstDirtyMillis()) ? NO_TIME : parts.firstDirtyMillis();
        if (parts.youngMillis() == NO_TIME) {
            scan(log, rules);
            oldestMillis = Math.min(oldestMillis, firstDirtyMillis);
        }
        long garbage = parts.trimmedBytes() + garbageBytes;
        long gain = parts.dirtyBytes() + dirtyBytes + garbage;
        long copyBytes = parts.liveBytes() + Math.max(dirtyBytes, bytesBeforeClosing);
        double ratio = gain == 0 ? 0 : (double) gain / (copyBytes + garbage);
        long dirtyMillis = oldestMillis == NO_TIME ? -1 : rules.ageOf(oldestMillis);

        boolean worth = requested
                || gain >= rules.settings().leastDirtyBytes()
                || dirtyMillis >= rules.settings().leastDirtyMillis();
        double leastRatio = Math.max(
                rules.config().minDirtyRatio() / (requested ? 2 : 1), catchingUp ? RATIO_WHILE_CATCHING_UP : 0);
        boolean due = (gain > 0 && worth && ratio >= leastRatio)
                || dirtyMillis >= rules.config().maxLagMillis()
                || hasOnlyExpiredTombstones(parts, copyBytes, rules);
        boolean possible = due && log.isCleanable() && (requested || !endsWithCopy(log));
        return new Finding(possible, gain, ratio, Math.max(0, dirtyMillis), copyBytes);
    }

    /**
     * Whether a cleaning is due only to remove the records that descendants have superseded.
     *
     * @param keepsOffsets whether a copy may be writing, and has not asked for a cleaning
     */
    public static boolean isAbsorptionDue(LogicalLog log, CleaningRules rules, long copyBytes, boolean keepsOffsets) {
        long interval =
                Math.min(rules.config().deleteRetentionMillis(), rules.config().maxLagMillis());
        long delay = Math.max(interval, copyBytes / TOMBSTONE_BYTES_PER_MILLI);
        return rules.ageOf(log.directory().cleanedMillis()) >= delay
                && log.isCleanableTo(log.stableEnd())
                && !(keepsOffsets && endsWithCopy(log));
    }

    private void restartIfChanged(LogicalLog log, CleaningRules rules) {
        LogLayout layout = log.layout();
        CleanSection newest = layout.cleanSection();
        long start = Math.max(layout.logStart(), layout.cut());
        if (Objects.equals(newest, cleanSection)
                && start == from
                && rules.config().minLagMillis() == minLagMillis) {
            return;
        }
        oldEnd = rules.config().minLagMillis() == minLagMillis ? Math.max(oldEnd, scannedTo) : 0;
        section = null;
        cleanSection = newest;
        minLagMillis = rules.config().minLagMillis();
        from = start;
        scannedTo = start;
        dirtyBytes = 0;
        garbageBytes = 0;
        firstDirtyMillis = NO_TIME;
        bytesBeforeClosing = newest == null ? 0 : log.visibleBytes(start, newest.offset() + 1);
    }

    private void scan(LogicalLog log, CleaningRules rules) {
        long recordsEnd = log.layout().recordsEnd();
        long end = log.cleanableEnd();
        long skipEnd = Math.min(Math.min(end, recordsEnd), minLagMillis > 0 ? oldEnd : Long.MAX_VALUE);
        // The rows show the withheld batches, and the first append time that is not from a wrong clock.
        BooleanSupplier maySkip = () -> scannedTo < skipEnd
                && scannedTo >= log.layout().withheldEnd()
                && firstDirtyMillis <= rules.latestMillis();
        Predicate<BatchOutline> row = batch -> batch.baseOffset() < end && scan(batch, recordsEnd, rules);
        log.outline(scannedTo, batch -> !maySkip.getAsBoolean() && row.test(batch));
        if (maySkip.getAsBoolean()) {
            dirtyBytes += log.visibleBytes(scannedTo, skipEnd);
            scannedTo = skipEnd;
            log.outline(scannedTo, row);
        }
    }

    /** Control batches behind the last record are garbage, but have no age: an idle log never becomes due by them. */
    private boolean scan(BatchOutline batch, long recordsEnd, CleaningRules rules) {
        if (batch.withheld() || batch.baseOffset() >= recordsEnd) {
            boolean ofCleanSection = cleanSection != null && batch.baseOffset() <= cleanSection.offset();
            garbageBytes += ofCleanSection ? 0 : batch.length();
        } else if (rules.isYoung(batch.appendTimeMillis())) {
            return false;
        } else {
            dirtyBytes += batch.length();
            firstDirtyMillis = Math.min(firstDirtyMillis, batch.appendTimeMillis());
        }
        scannedTo = batch.nextOffset();
        return true;
    }

    /** Not as soon as the first has expired: each cleaning would then cause another one, a delay later. */
    private static boolean hasOnlyExpiredTombstones(SectionFigures parts, long copyBytes, CleaningRules rules) {
        long delay = Math.max(rules.config().deleteRetentionMillis(), copyBytes / TOMBSTONE_BYTES_PER_MILLI);
        return parts.tombstonesMillis() != NO_TIME && rules.nowMillis() - parts.tombstonesMillis() >= delay;
    }

    /** A restore or a mirror may be writing. The offsets that a cleaning takes would shift its records off theirs. */
    static boolean endsWithCopy(LogicalLog log) {
        RecordBatch last = log.lastBatch();
        return last != null && last.isCopy();
    }
}
