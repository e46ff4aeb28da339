package io.thalweg.cli.backup.continuous;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.backup.CutCoverage.Retained;
import io.thalweg.cli.backup.CutId;
import io.thalweg.cli.backup.Manifest;
import io.thalweg.cli.backup.StoredCut;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the next cut must keep an earlier one from expiring. After a recovery or a rollback, that cut may be
 * the only copy of acknowledged records. Pure.
 *
 * @param previous the newest cut in the bucket
 * @param rolledBack whether the metadata has forgotten that cut
 */
record CutRetention(@Nullable StoredCut previous, boolean rolledBack) {

    /** @param roots the next cut's image */
    List<Retained> next(Collection<TailCopy> tails, ClusterImage roots, Instant now, long retainMillis) {
        if (previous == null) {
            return List.of();
        }
        long enabledMillis = requireNonNull(roots.tiering()).backup().sinceMillis();
        List<Retained> retained = new ArrayList<>(previous.coverage().retainedCuts());
        retained.removeIf(known -> known.enabledMillis() != enabledMillis || !now.isBefore(known.until()));
        Map<LogName, TailCopy> byName = tails.stream().collect(Collectors.toMap(TailCopy::name, Function.identity()));
        ClusterImage before = previous.catalog().image();
        List<String> topics = previous.manifest().logs().stream()
                .filter(log -> log.end() > log.tieredFrom())
                .filter(log -> rolledBack || hasLostRecords(log, byName.get(log.name()), before, roots))
                .map(log -> log.name().partition().topic())
                .distinct()
                .toList();
        if (!topics.isEmpty()) {
            CutId cut = CutId.parse(previous.manifest().id()).orElseThrow();
            retained.add(new Retained(cut, now.plusMillis(retainMillis), enabledMillis, topics));
        }
        return retained;
    }

    /** New records may already have replaced those that a recovery has lost. */
    private static boolean hasLostRecords(
            Manifest.Log log, @Nullable TailCopy tail, ClusterImage before, ClusterImage after) {
        if (tail == null) {
            return false;
        }
        Partition old = requireNonNull(tail.partitionIn(before));
        return tail.log().end() < log.end()
                || requireNonNull(tail.partitionIn(after)).recoveryEpoch() != old.recoveryEpoch();
    }
}
