package io.thalweg.cli.record;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Finds the offsets at which {@code consume --until-end} stops: the last stable offsets. A commit reaches the
 * partitions shortly after its producer's call has returned, so transactions that are open at the start get a second
 * to end.
 *
 * @param latest resolves the latest position of some partitions
 * @param notes receives a message if an open transaction hides records
 */
record StableEnds(
        Function<List<TopicPartition>, Map<TopicPartition, ListedOffset>> latest,
        Consumer<Duration> pause,
        Consumer<String> notes) {
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final int MAX_PAUSES = 20;

    Map<TopicPartition, Long> of(List<TopicPartition> partitions) {
        Map<TopicPartition, ListedOffset> atStart = latest.apply(partitions);
        Map<TopicPartition, Long> ends = new HashMap<>();
        atStart.forEach((partition, listed) -> ends.put(partition, listed.offset()));
        List<TopicPartition> blocked = blocked(atStart, ends);
        for (int pauses = 0; pauses < MAX_PAUSES && !blocked.isEmpty(); pauses++) {
            pause.accept(PAUSE);
            latest.apply(blocked).forEach((partition, listed) -> ends.put(partition, listed.offset()));
            blocked = blocked(atStart, ends);
        }
        if (!blocked.isEmpty()) {
            TopicPartition first = blocked.get(0);
            notes.accept("partition " + first.partition() + " is read only up to offset " + ends.get(first)
                    + ", where an open transaction begins"
                    + (blocked.size() == 1 ? "" : " (likewise in " + (blocked.size() - 1) + " more)")
                    + "; see `thalweg transaction list`");
        }
        return ends;
    }

    private static List<TopicPartition> blocked(
            Map<TopicPartition, ListedOffset> atStart, Map<TopicPartition, Long> ends) {
        return atStart.entrySet().stream()
                .filter(each ->
                        ends.getOrDefault(each.getKey(), 0L) < each.getValue().highWatermark())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
