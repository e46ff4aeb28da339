package io.thalweg.broker.simulation;

import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.runtime.tier.PassTime;
import io.thalweg.broker.runtime.tier.TierSettings;
import io.thalweg.broker.tier.SegmentSizes;
import java.time.Duration;
import java.util.Map;

/**
 * The tiering of one run, drawn from its seed. A negative retention is unlimited.
 *
 * @param stableBrokers whether only the bucket fails, and without late effects
 * @param bucketFaults the probability that a request fails
 */
record TierPlan(
        TierSettings settings,
        boolean stableBrokers,
        double bucketFaults,
        long retentionMillis,
        long retentionBytes,
        long localRetentionMillis) {
    static final long PASS_MILLIS = 10;

    static TierPlan draw(SimClock clock) {
        var sizes = new SegmentSizes(100 + clock.pick(300), 400 + clock.pick(800), 2 + clock.pick(3));
        return new TierPlan(
                new TierSettings(
                        sizes,
                        200,
                        PASS_MILLIS,
                        clock.chance(0.4) ? Duration.ofMillis(400) : null,
                        Duration.ofMillis(sizes.pageEntries() == 2 ? 200 : 0)),
                clock.chance(0.1),
                clock.chance(0.5) ? 0.01 : 0.08,
                clock.chance(0.3) ? clock.between(1_000, 2_000) : -1,
                clock.chance(0.3) ? clock.between(1_500, 8_000) : -1,
                clock.chance(0.5) ? 0 : clock.between(1, 900));
    }

    Map<String, String> topicConfig() {
        return Map.of(
                "retention.ms",
                Long.toString(retentionMillis),
                "retention.bytes",
                Long.toString(retentionBytes),
                "local.retention.ms",
                Long.toString(localRetentionMillis));
    }

    RetentionLimits limits(PassTime time) {
        long bytes = retentionBytes < 0 ? Long.MAX_VALUE : retentionBytes;
        return retentionMillis < 0
                ? RetentionLimits.bySize(bytes)
                : new RetentionLimits(time.earliestMillis() - retentionMillis, time.latestAppendMillis(), bytes);
    }
}
