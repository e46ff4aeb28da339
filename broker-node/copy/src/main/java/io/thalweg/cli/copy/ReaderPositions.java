package io.thalweg.cli.copy;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The groups and queues of a source at one time. */
public record ReaderPositions(
        Map<String, Map<TopicPartition, CommittedOffset>> groups,
        Map<String, QueueCopy> queues,
        GroupSettings settings) {
    public static final ReaderPositions NONE = new ReaderPositions(Map.of(), Map.of(), GroupSettings.NONE);

    public int size() {
        return groups.size() + queues.size();
    }

    /** Returns the positions in the chosen topics. */
    public ReaderPositions only(Predicate<String> chosen) {
        Map<String, Map<TopicPartition, CommittedOffset>> kept = new TreeMap<>();
        groups.forEach((group, offsets) -> offsets.forEach((partition, offset) -> {
            if (chosen.test(partition.topic())) {
                kept.computeIfAbsent(group, unused -> new HashMap<>()).put(partition, offset);
            }
        }));
        return new ReaderPositions(kept, QueueCopy.select(queues, chosen, true), settings);
    }

    /** Returns the positions of all other groups and queues. */
    public ReaderPositions without(Set<String> names) {
        var otherGroups = new TreeMap<>(groups);
        var otherQueues = new TreeMap<>(queues);
        otherGroups.keySet().removeAll(names);
        otherQueues.keySet().removeAll(names);
        return new ReaderPositions(otherGroups, otherQueues, settings);
    }

    /** Whether a group or queue of the earlier positions has been deleted or reset in these. */
    public boolean takesBack(ReaderPositions earlier) {
        return earlier.groups.entrySet().stream()
                        .anyMatch(group -> group.getValue().entrySet().stream().anyMatch(old -> {
                            CommittedOffset next = groups.getOrDefault(group.getKey(), Map.of())
                                    .get(old.getKey());
                            return next == null || TargetGroups.isBefore(next, old.getValue());
                        }))
                || earlier.queues.entrySet().stream()
                        .anyMatch(queue -> queue.getValue().startOffsets().keySet().stream()
                                .anyMatch(partition -> TargetQueues.wasReset(
                                        queue.getValue(), queues.get(queue.getKey()), partition)));
    }

    public ReaderPositions withSettings(GroupSettings value) {
        return new ReaderPositions(groups, queues, value);
    }
}
