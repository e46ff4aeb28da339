package io.thalweg.client.api.admin.statistics;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A histogram of durations.
 *
 * @param count the total number of events, including those above the highest bound
 * @param atMost the cumulative number of events for each upper bound
 */
public record LatencyBuckets(long count, SortedMap<Duration, Long> atMost) {

    /** Copies the map. */
    public LatencyBuckets {
        atMost = Collections.unmodifiableSortedMap(new TreeMap<>(atMost));
    }

    /** Subtracts an earlier sample of the same broker. The broker must not have restarted between the samples. */
    public LatencyBuckets minus(LatencyBuckets earlier) {
        SortedMap<Duration, Long> since = new TreeMap<>(atMost);
        since.replaceAll((bound, events) -> events - earlier.atMost.getOrDefault(bound, 0L));
        return new LatencyBuckets(count - earlier.count, since);
    }

    /**
     * Estimates a quantile as Prometheus does: linearly within its bucket, and never above the highest bound.
     *
     * @param quantile above 0 and at most 1, such as 0.99
     * @return empty without events
     */
    public Optional<Duration> quantile(double quantile) {
        if (!(quantile > 0 && quantile <= 1)) {
            throw new IllegalArgumentException("the quantile must be above 0 and at most 1, but is " + quantile);
        }
        if (count <= 0) {
            return Optional.empty();
        }
        double rank = quantile * count;
        Duration lower = Duration.ZERO;
        long below = 0;
        for (Map.Entry<Duration, Long> bucket : atMost.entrySet()) {
            if (bucket.getValue() >= rank) {
                double share = (rank - below) / (bucket.getValue() - below);
                return Optional.of(lower.plusNanos(
                        Math.round(share * bucket.getKey().minus(lower).toNanos())));
            }
            lower = bucket.getKey();
            below = bucket.getValue();
        }
        return Optional.of(lower);
    }
}
