package io.thalweg.cli.mirror.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Selects the committed offsets that the target can store, and reports the rest once. For one thread. */
final class KafkaGroups {
    private static final int MAX_NAME_BYTES = 249;
    private static final int MAX_METADATA_CHARS = 4_096;

    private final Consumer<String> notes;
    private Set<String> reported = Set.of();

    KafkaGroups(Consumer<String> notes) {
        this.notes = notes;
    }

    /** Returns the offsets in these partitions, by group. */
    Map<String, Map<TopicPartition, CommittedOffset>> select(KafkaCluster.Groups groups, Set<TopicPartition> copied) {
        Set<String> remarks = new HashSet<>();
        for (String group : groups.forbidden()) {
            remarks.add("group " + Words.printable(group)
                    + " is not copied, because the mirror's Kafka user may not describe it;"
                    + " in a copied topic, it would start at its auto.offset.reset");
        }
        Map<String, Map<TopicPartition, CommittedOffset>> selected = new TreeMap<>();
        groups.positions().forEach((group, all) -> {
            Map<TopicPartition, CommittedOffset> positions = new HashMap<>(all);
            positions.keySet().retainAll(copied);
            if (positions.isEmpty()) {
                return;
            }
            if (isValidName(group)) {
                positions.replaceAll((partition, position) -> storable(group, position, remarks));
                selected.put(group, positions);
            } else {
                remarks.add("group '" + Words.printable(group) + "' is not copied: a group name has 1 to "
                        + MAX_NAME_BYTES + " bytes and no control characters");
            }
        });
        remarks.stream().filter(remark -> !reported.contains(remark)).sorted().forEach(notes);
        reported = remarks;
        return selected;
    }

    /** Reports the selected groups of which Kafka's stable offsets lack a partition. */
    void reportPending(Map<String, Map<TopicPartition, CommittedOffset>> selected, KafkaCluster.Groups stable) {
        selected.forEach((group, positions) -> {
            if (!stable.positions().getOrDefault(group, Map.of()).keySet().containsAll(positions.keySet())) {
                notes.accept("group " + Words.printable(group) + " has newer offsets in an open transaction, which are"
                        + " not copied; run the command again when the transaction has ended");
            }
        });
    }

    private static boolean isValidName(String group) {
        return !group.isEmpty()
                && group.getBytes(UTF_8).length <= MAX_NAME_BYTES
                && group.chars().noneMatch(Character::isISOControl);
    }

    private static CommittedOffset storable(String group, CommittedOffset position, Set<String> remarks) {
        if (position.metadata().length() <= MAX_METADATA_CHARS) {
            return position;
        }
        remarks.add("the offsets of group " + Words.printable(group) + " are copied without their metadata, which"
                + " exceeds " + MAX_METADATA_CHARS + " characters");
        return CommittedOffset.of(position.offset());
    }
}
