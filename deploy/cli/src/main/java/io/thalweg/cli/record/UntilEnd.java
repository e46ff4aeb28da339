package io.thalweg.cli.record;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.Consumer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Whether a consumer has reached what was the end when it started. A member of a group looks at the partitions it owns;
 * without any, at how far the group has come. After a split it does both in turn, because the group holds the added
 * partitions back. Not thread-safe.
 */
final class UntilEnd {
    private final Map<TopicPartition, Long> ends;
    private final Map<TopicPartition, Long> open;
    private final GroupProgress group;
    private final boolean split;
    private final Duration limit;
    private final Silence silence;
    private Map<TopicPartition, Long> places = Map.of();

    /**
     * @param ends the offset at which to stop in every partition
     * @param group asked while the consumer owns no partition
     * @param split whether the consumer is a member of a group, and the topic has been split
     * @param limit how long nothing may move before the end
     */
    UntilEnd(Map<TopicPartition, Long> ends, GroupProgress group, boolean split, Duration limit, long nowNanos) {
        this.split = split;
        this.group = group;
        this.ends = ends;
        this.open = new HashMap<>(ends);
        this.limit = limit;
        this.silence = new Silence(limit, nowNanos);
    }

    /** @throws ThalwegException if nothing has moved for too long */
    boolean reached(Consumer<byte[], byte[]> consumer, long nowNanos) {
        Set<TopicPartition> owned = consumer.assignment();
        boolean idle = owned.isEmpty() || (split && open.keySet().stream().noneMatch(owned::contains));
        Map<TopicPartition, Long> seen = idle ? group.positions(consumer) : positions(consumer, owned);
        if (!seen.equals(places)) {
            places = seen;
            silence.end(nowNanos);
        } else {
            silence.goOn(nowNanos);
        }
        seen.forEach((partition, place) -> {
            if (place >= ends.getOrDefault(partition, 0L)) {
                open.remove(partition);
            }
        });
        boolean reached = owned.isEmpty()
                ? ends.entrySet().stream().allMatch(end -> seen.getOrDefault(end.getKey(), 0L) >= end.getValue())
                : open.keySet().stream().noneMatch(partition -> split || owned.contains(partition));
        if (!reached && silence.isTooLong()) {
            Map<TopicPartition, String> tierErrors = consumer.tierErrors();
            if (!tierErrors.isEmpty()) {
                throw ThalwegException.of(
                        ErrorReason.OFFSET_NOT_YET_AVAILABLE,
                        tierErrors.values().iterator().next(),
                        Map.of("cause", "OBJECT_STORAGE"),
                        null);
            }
            throw ThalwegException.of(
                    ErrorReason.TIMED_OUT,
                    "no records received for " + limit.toSeconds() + " s before reaching the end of " + open.keySet());
        }
        return reached;
    }

    private Map<TopicPartition, Long> positions(Consumer<byte[], byte[]> consumer, Set<TopicPartition> owned) {
        Map<TopicPartition, Long> positions = new HashMap<>();
        open.keySet().stream()
                .filter(owned::contains)
                .forEach(partition -> positions.put(partition, consumer.position(partition)));
        return positions;
    }
}
