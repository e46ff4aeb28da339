package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.model.LostNumbers;
import io.thalweg.metadata.model.TopicConfig;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a cut of the continuous backup lacks. A time of {@link Instant#EPOCH} means that no cut has had the state.
 *
 * @param behind the logs that have the state of an earlier cut, and that cut's time
 * @param positions the time of all offsets and queues, if the cut holds transactions back
 * @param transactional the topics in which the writer has seen a transaction
 * @param retainedCuts one for each recent loss of records, oldest first
 */
public record CutCoverage(
        Map<LogName, Instant> behind,
        @Nullable Instant positions,
        Set<UUID> transactional,
        List<Retained> retainedCuts) {
    public static final CutCoverage COMPLETE = new CutCoverage(Map.of(), null, Set.of(), List.of());

    /**
     * The last cut before the cluster lost records. It does not expire while later cuts name it.
     *
     * @param enabledMillis when the backup was enabled; enabling it again releases the cut
     * @param topics those of which the cut may have records that later cuts lack
     */
    public record Retained(CutId cut, Instant until, long enabledMillis, List<String> topics) {}

    /** Of a source that is a cut. */
    public static CutCoverage of(RestoreSource source) {
        return requireNonNull(source.tails()).coverage();
    }

    /** The first of the {@link #retainedCuts}. */
    public @Nullable Retained retained() {
        return retainedCuts.isEmpty() ? null : retainedCuts.get(0);
    }

    /** The numbers that the source may have issued in a log by now, after its state in the cut of this time. */
    public LostNumbers lostIn(LogName log, Instant cut, long nowMillis) {
        Instant time = behind.getOrDefault(log, cut);
        return time.equals(Instant.EPOCH)
                ? new LostNumbers(nowMillis - cut.toEpochMilli()).withUnknownLag()
                : new LostNumbers(nowMillis - time.toEpochMilli());
    }

    public boolean isPartial() {
        return !behind.isEmpty() || positions != null;
    }

    /** The time of the log, or of the offsets, that are furthest behind. */
    public Optional<Instant> oldest() {
        return Stream.concat(behind.values().stream(), Stream.ofNullable(positions))
                .min(Comparator.naturalOrder());
    }

    public static String lacks(Instant time) {
        return time.equals(Instant.EPOCH) ? "was never backed up completely" : "has only its state of " + time;
    }

    /** Passes the name of a topic and a note for everything that a restore of the cut would lack. */
    public static void describe(StoredCut cut, BiConsumer<String, String> notes) {
        cut.coverage().describe(cut.manifest(), notes);
        cut.catalog().image().topics().stream()
                .filter(topic -> !topic.hidden() && !topic.config().backedUp())
                .forEach(topic -> notes.accept(
                        topic.name(),
                        "topic " + topic.name() + " is not in the cut, because it had " + TopicConfig.BACKUP_ENABLE
                                + "=false"));
    }

    /** As {@link #describe(StoredCut, BiConsumer)}, without the topics that were excluded on purpose. */
    public void describe(Manifest manifest, BiConsumer<String, String> notes) {
        for (Manifest.Topic topic : manifest.topics()) {
            String name = topic.shape().name();
            Map<Instant, List<LogName>> byTime = topic.shape().logs().stream()
                    .filter(behind::containsKey)
                    .collect(Collectors.groupingBy(
                            log -> requireNonNull(behind.get(log)), TreeMap::new, Collectors.toList()));
            byTime.forEach((time, logs) -> notes.accept(
                    name,
                    "topic " + name + " " + lacks(time) + " in partitions "
                            + logs.stream()
                                    .map(log -> log.partition().partition())
                                    .toList()
                            + (transactional.contains(topic.shape().id())
                                    ? "; a partition that may have transactions was unavailable"
                                    : ", which were unavailable")));
            if (positions != null) {
                notes.accept(
                        name,
                        "to keep transactions whole, each group and queue in topic " + name + " " + lacks(positions));
            }
        }
        for (Retained retained : retainedCuts) {
            for (String name : retained.topics()) {
                notes.accept(
                        name,
                        "the cluster was recovered or rolled back, so topic " + name
                                + " may lack records of an earlier cut, which --as-of "
                                + retained.cut().time() + " selects");
            }
        }
    }
}
