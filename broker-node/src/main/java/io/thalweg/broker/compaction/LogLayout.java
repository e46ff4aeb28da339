package io.thalweg.broker.compaction;

import org.jspecify.annotations.Nullable;

/**
 * What the committed part of a stored log means to clients, at one moment. Immutable.
 *
 * @param storedStart the log start of replication and store: the first batch that is kept
 * @param trimmedTo the highest offset that a trim has named; above the high watermark on a replica that is behind
 * @param cleanSection the newest one; null if there is none, or if retention has passed its cut and so deleted it
 * @param controlFrom from here to the high watermark there are only control batches
 * @param withheldEnd from here on nothing is withheld from clients
 */
public record LogLayout(
        long storedStart,
        long highWatermark,
        long trimmedTo,
        @Nullable CleanSection cleanSection,
        long controlFrom,
        long withheldEnd) {

    /** The same layout with a trim that is stored outside the log. */
    public LogLayout trimmed(long offset) {
        return offset <= trimmedTo
                ? this
                : new LogLayout(storedStart, highWatermark, offset, cleanSection, controlFrom, withheldEnd);
    }

    /** The log start that clients see. It may lie inside a batch, and below the stored one. */
    public long logStart() {
        return Math.max(
                Math.min(trimmedTo, highWatermark), cleanSection == null ? storedStart : cleanSection.logStart());
    }

    /** The log start once the high watermark has reached every trim. */
    public long earliest() {
        return Math.max(trimmedTo, cleanSection == null ? storedStart : cleanSection.logStart());
    }

    /** The log start as far as trims and the clean section tell it, so that every later leader knows it too. */
    public long loggedStart() {
        return Math.max(trimmedTo, cleanSection == null ? 0 : cleanSection.logStart());
    }

    /** From here on batches are read where they were appended; below, from the clean section. */
    public long cut() {
        return cleanSection == null ? storedStart : cleanSection.cut();
    }

    /** Whether the store may hold parts, also of a cleaning that never ended. */
    public boolean hasWithheld() {
        return cleanSection != null || withheldEnd > storedStart;
    }

    /** Whether what is left of this offset is in the clean section. */
    public boolean isInCleanSection(long offset) {
        return cleanSection != null && offset < cleanSection.cut();
    }

    /** The end of the last batch of a client, or the log start if that is higher. */
    public long recordsEnd() {
        long end = cleanSection != null && controlFrom <= cleanSection.cut() ? cleanSection.recordsEnd() : controlFrom;
        return Math.max(end, logStart());
    }
}
