package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.tier.DamagedSegment;
import io.thalweg.broker.tier.SegmentCheck;
import io.thalweg.broker.tier.TierKeys;
import io.thalweg.broker.tier.TierRepair;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import io.thalweg.metadata.model.TopicConfig;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the local copy of one partition's uploaded records, in one leader epoch. It releases whole segments, and only
 * those that it has just found in the bucket. For the thread of the pass.
 */
final class LocalRelease {
    private final TierSettings settings;
    private final TierJobs jobs;
    private long tierEnd;
    private long nextRetentionMillis = Long.MIN_VALUE;

    /** Where the local retention would start the log. */
    private long retentionStart;

    /** The end of the next segment to release; 0 if unknown. */
    private long nextEnd;

    private @Nullable TierSegment released;
    private @Nullable CompletableFuture<SegmentCheck> check;
    /** The ends of the local segments that were reported as damaged. Their checks include the blocks. */
    private final Set<Long> suspects = new HashSet<>();

    private long startedMillis;
    private @Nullable Throwable failure;
    private int failures;
    private long retryMillis = Long.MIN_VALUE;

    LocalRelease(TierSettings settings, TierJobs jobs) {
        this.settings = settings;
        this.jobs = jobs;
    }

    /** Keeps the records of a segment until all its blocks are intact. A running check does not read those. */
    void suspect(DamagedSegment segment) {
        if (suspects.add(segment.nextOffset())) {
            check = null;
        }
    }

    /** Releases what a finished check has confirmed. */
    void poll(LedPartition led, long nowMillis) {
        suspects.removeIf(end -> end <= localStart(led));
        CompletableFuture<SegmentCheck> done = check;
        if (done == null || !done.isDone()) {
            return;
        }
        check = null;
        Throwable thrown = TierJobs.failureOf(done);
        if (thrown instanceof Error fatal) {
            throw fatal;
        } else if (thrown instanceof CancellationException) {
            return;
        } else if (thrown == null) {
            SegmentCheck result = done.join();
            if (result.lastIntact() != null) {
                released = result.lastIntact();
                led.release(released.nextOffset());
            }
            nextEnd = result.nextEnd();
            thrown = result.damage();
        }
        failure = thrown;
        failures = thrown == null ? 0 : failures + 1;
        retryMillis = thrown == null ? nowMillis : nowMillis + settings.backoffMillis(failures);
    }

    /** Returns the check of the segments that may leave the disks, if there are any. */
    @Nullable
    DueJob dueCheck(TierKeys keys, Partition partition, LedPartition led, TopicConfig config, PassTime time) {
        long now = time.monotonicMillis();
        if (check != null || now < retryMillis) {
            return null;
        }
        long from = Math.max(localStart(led), partition.trimmedTo());
        long to = wantedStart(led, config, time);
        if (to <= from || to < nextEnd) {
            failure = null;
            failures = 0;
            return null;
        }
        return new DueJob(failures, Long.MAX_VALUE, () -> {
            check = jobs.check(keys, partition, from, to, Set.copyOf(suspects));
            startedMillis = failures == 0 ? now : startedMillis;
        });
    }

    /** The layout has the tier end that readers see, which the image may be ahead of. */
    private long wantedStart(LedPartition led, TopicConfig config, PassTime time) {
        LogicalLog log = led.log();
        long end = log.layout().tierEnd();
        if (end <= log.layout().storedStart() || led.diskPressure()) {
            return end;
        }
        if (end != tierEnd || time.monotonicMillis() >= nextRetentionMillis) {
            tierEnd = end;
            nextRetentionMillis = time.monotonicMillis() + settings.releaseMillis();
            RetentionLimits limits = time.limits(
                    lower(config.tier().localRetentionMillis(), config.retentionMillis()),
                    lower(config.tier().localRetentionBytes(), config.retentionBytes()));
            retentionStart = log.store().retentionStart(log.id(), limits, end);
        }
        return Math.min(end, Math.max(retentionStart, led.requestedStart()));
    }

    private static long lower(long limit, long other) {
        return limit < 0 || other < 0 ? Math.max(limit, other) : Math.min(limit, other);
    }

    /** The stored start, including a release that the partition's loop has yet to apply. */
    long localStart(LedPartition led) {
        return Math.max(led.log().layout().storedStart(), released == null ? 0 : released.nextOffset());
    }

    /** The last failure, if it was a damaged segment. */
    @Nullable
    DamagedSegment damage() {
        return failure instanceof DamagedSegment segment ? segment : null;
    }

    /** Discards a running check, whose segments the repair may replace. No check may start until the repair ends. */
    TierRepair beginRepair(TierRoot root, long logStart, LedPartition led) {
        check = null;
        failure = null;
        failures = 0;
        nextEnd = 0;
        long start = localStart(led);
        return new TierRepair(
                root,
                logStart,
                start,
                released != null && released.nextOffset() == start ? released : null,
                Set.copyOf(suspects));
    }

    long failingMillis(long nowMillis) {
        boolean hung = check != null && nowMillis - startedMillis > RootChange.HUNG_MILLIS;
        return failures > 0 || hung ? Math.max(1, nowMillis - startedMillis) : 0;
    }

    String error() {
        return failure == null
                ? "A read from the bucket has not finished. Check the object store and the network."
                : String.valueOf(failure.getMessage());
    }
}
