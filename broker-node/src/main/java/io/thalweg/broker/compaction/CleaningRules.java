package io.thalweg.broker.compaction;

import io.thalweg.metadata.model.CompactionConfig;

/**
 * A topic's settings at one time.
 *
 * @param nowMillis it is this time or later
 * @param latestMillis no batch can have been appended after it: one that says so was stamped by a wrong clock, and does
 *     not hold up compaction
 * @param tombstonesFrom the tombstones from this offset on stay, because a reader has not seen them
 * @param unreadFrom the removal of a tombstone from this offset on is a loss for a group
 * @param absorbedTo a tombstone from this offset on does not age, because an ancestor may have a value of its key
 */
public record CleaningRules(
        CompactionConfig config,
        CleanerSettings settings,
        long nowMillis,
        long latestMillis,
        long tombstonesFrom,
        long unreadFrom,
        long absorbedTo) {

    /** For a log without readers. */
    public CleaningRules(CompactionConfig config, CleanerSettings settings, long nowMillis, long latestMillis) {
        this(config, settings, nowMillis, latestMillis, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** For the target of a mirror: its cleaning must fit into the offsets that the source's cleaning took. */
    public CleaningRules withLargerParts() {
        CleanerSettings larger = new CleanerSettings(
                settings.bytesPerSecond(),
                settings.keyMapBytes(),
                2 * settings.partBytes(),
                settings.leastDirtyBytes(),
                settings.leastDirtyMillis());
        return new CleaningRules(config, larger, nowMillis, latestMillis, tombstonesFrom, unreadFrom, absorbedTo);
    }

    /** Whether a batch is too young to be compacted, or to take the place of older records. */
    boolean isYoung(long appendTimeMillis) {
        return config.minLagMillis() > 0
                && ageOf(appendTimeMillis) < config.minLagMillis()
                && appendTimeMillis <= latestMillis;
    }

    long ageOf(long timeMillis) {
        return Math.max(0, nowMillis - timeMillis);
    }
}
