package io.thalweg.cli.copy;

import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.LogName;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A state of the source that is being copied.
 *
 * @param number increases with each cut of a run
 * @param requestedMillis by this process's clock; the cut contains everything that was acknowledged before
 * @param transactions null unless the source is a running Thalweg cluster
 * @param direct whether transactions of the cut may be written without staging
 * @param logs what the cut contains, by the log of the source; empty until all lanes have reached it
 */
public record Cut(
        long number,
        long requestedMillis,
        ReaderPositions positions,
        @Nullable ClusterCut transactions,
        boolean direct,
        Map<LogName, LogCut> logs) {
    /** Returns a cut that the source has yet to fill in. */
    public static Cut request(long number, long nowMillis) {
        return new Cut(number, nowMillis, ReaderPositions.NONE, null, false, Map.of());
    }

    public Cut with(ReaderPositions readers, @Nullable ClusterCut decided) {
        return new Cut(number, requestedMillis, readers, decided, direct, logs);
    }

    /** The {@link #transactions} of a cut whose source is a Thalweg cluster. */
    public ClusterCut decided() {
        return Objects.requireNonNull(transactions);
    }

    public Cut withoutStaging() {
        return new Cut(number, requestedMillis, positions, transactions, true, logs);
    }

    public Cut reached(Map<LogName, LogCut> contents) {
        return new Cut(number, requestedMillis, positions, transactions, direct, contents);
    }

    /** Whether a record of the cut follows an excluded record in some log. */
    public boolean hasExclusions() {
        return logs.values().stream().anyMatch(log -> !log.excluded().isEmpty());
    }
}
