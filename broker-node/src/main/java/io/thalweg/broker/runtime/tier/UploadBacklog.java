package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.metadata.model.TierConfig;
import io.thalweg.metadata.model.TopicConfig;

/**
 * The batches of one partition that are not in the bucket yet, and the rule for when they are due. Reads the store's
 * index only when an end of the uploaded range has moved or an upload may be due, so that a pass over many partitions
 * is cheap.
 */
final class UploadBacklog {

    private static final long UNKNOWN = Long.MIN_VALUE;

    private final TierSettings settings;
    private long storedStart = UNKNOWN;
    private long from = UNKNOWN;
    private long bytesBelow;
    private long bytes;
    private long oldestAppendMillis = UNKNOWN;
    private long lingerEndMillis = UNKNOWN;

    UploadBacklog(TierSettings settings) {
        this.settings = settings;
    }

    /** Whether the topic's retention deletes records before the local retention would move them. */
    static boolean expiresLocally(TopicConfig config) {
        return (config.retentionMillis() >= 0 || config.retentionBytes() >= 0)
                && !isLower(config.tier().localRetentionMillis(), config.retentionMillis())
                && !isLower(config.tier().localRetentionBytes(), config.retentionBytes());
    }

    private static boolean isLower(long limit, long other) {
        return limit >= 0 && (other < 0 || limit < other);
    }

    /** Measures the log from the offset at which the next segment would begin. */
    void measure(LogicalLog log, long fromOffset) {
        if (from != fromOffset || storedStart != log.layout().storedStart()) {
            from = fromOffset;
            storedStart = log.layout().storedStart();
            bytesBelow = log.store().bytesBelow(log.id(), from);
            oldestAppendMillis = UNKNOWN;
        }
        bytes = Math.max(0, log.store().sizeBytes(log.id()) - bytesBelow);
    }

    long from() {
        return from;
    }

    long bytes() {
        return bytes;
    }

    /** Restarts the linger time. */
    void uploaded() {
        lingerEndMillis = UNKNOWN;
    }

    /** How many bytes below {@code end} to upload now: whole segments, or else all of them, or 0. */
    long dueBytes(LedPartition led, long end, TierConfig config, PassTime time, boolean early) {
        LogicalLog log = led.log();
        long segmentBytes = settings.sizes().segmentBytes();
        if (bytes < settings.minSegmentBytes() || end <= from) {
            return 0;
        }
        boolean overdue = isOverdue(log, config, time) || led.diskPressure() || early;
        if (bytes < segmentBytes && !overdue) {
            return 0;
        }
        long ready = log.store().bytesBelow(log.id(), end) - bytesBelow;
        if (ready >= segmentBytes) {
            return Math.min(ready / segmentBytes, TierSettings.PARALLEL_SEGMENTS) * segmentBytes;
        }
        return overdue && ready >= settings.minSegmentBytes() ? ready : 0;
    }

    private boolean isOverdue(LogicalLog log, TierConfig config, PassTime time) {
        if (lingerEndMillis == UNKNOWN) {
            lingerEndMillis = time.monotonicMillis() + settings.lingerMillis();
        }
        if (time.monotonicMillis() < lingerEndMillis) {
            return false;
        }
        if (oldestAppendMillis == UNKNOWN) {
            log.store().outline(log.id(), from, log.layout().highWatermark(), batch -> {
                oldestAppendMillis = batch.appendTimeMillis();
                return false;
            });
        }
        RetentionLimits local = time.limits(config.localRetentionMillis(), config.localRetentionBytes());
        return local.passes(oldestAppendMillis, bytes) || local.isFromTheFuture(oldestAppendMillis);
    }
}
