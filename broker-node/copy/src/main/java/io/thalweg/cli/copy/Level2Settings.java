package io.thalweg.cli.copy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.metadata.model.TopicConfig;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reduces the settings of a topic to those that a target at feature level 2 accepts, and reports each difference once.
 * For one thread.
 */
final class Level2Settings {
    private static final String MAX_MESSAGE_BYTES = "max.message.bytes";
    private static final long MAX_BATCH_BYTES = 8 << 20;
    private static final long LEVEL_5_BATCH_BYTES = 15 << 20;

    private static final Set<String> KNOWN = Set.of(
            "retention.ms",
            "retention.bytes",
            "min.insync.replicas",
            "cleanup.policy",
            MAX_MESSAGE_BYTES,
            "durability",
            "delete.retention.ms",
            "min.compaction.lag.ms",
            "max.compaction.lag.ms",
            "min.cleanable.dirty.ratio");

    private static final Map<String, String> LEVEL_4 =
            Map.of("remote.storage.enable", "true", "key.schema.validation", "id", "value.schema.validation", "id");

    private final Consumer<String> notes;
    private final Set<String> reported = new HashSet<>();

    Level2Settings(Consumer<String> notes) {
        this.notes = notes;
    }

    /** Fails if the target could not store the topic's records. */
    TopicShape reduce(TopicShape topic) {
        if ("LogAppendTime".equals(topic.config().get("message.timestamp.type"))) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "FEATURE_LEVEL_UNSUPPORTED",
                    "the target requires feature level 3 to store the records of topic " + topic.name()
                            + ", which has message.timestamp.type=LogAppendTime",
                    "upgrade its brokers, then run `thalweg cluster features --finalise 3` there; or skip the topic"
                            + " with --exclude");
        }
        Map<String, String> kept = new HashMap<>();
        new TreeMap<>(topic.config()).forEach((name, value) -> {
            if (!KNOWN.contains(name)) {
                report(topic, name + "=" + value + " is not copied");
            } else if (name.equals(MAX_MESSAGE_BYTES) && Long.parseLong(value) > MAX_BATCH_BYTES) {
                report(topic, name + "=" + value + " is lowered to 8 MiB");
                kept.put(name, Long.toString(MAX_BATCH_BYTES));
            } else {
                kept.put(name, value);
            }
        });
        return new TopicShape(topic.name(), topic.id(), topic.partitions(), topic.replicas(), kept);
    }

    /** For a target at feature level 3, which rejects the requests for tiering and schema validation. */
    TopicShape withoutTiering(TopicShape topic) {
        Map<String, String> kept = new HashMap<>(topic.config());
        LEVEL_4.forEach((name, value) -> {
            String note = "topic " + topic.name() + ": the setting " + name + "=" + value
                    + " is not copied, because the target is below feature level 4";
            if (kept.remove(name, value) && reported.add(note)) {
                notes.accept(note);
            }
        });
        return new TopicShape(topic.name(), topic.id(), topic.partitions(), topic.replicas(), kept);
    }

    /** For a target below feature level 6, which rejects a size limit above the one that takes effect. */
    TopicShape withSizeLimit(TopicShape topic) {
        boolean compacted = topic.config().getOrDefault("cleanup.policy", "").contains("compact");
        long limit = compacted ? MAX_BATCH_BYTES : LEVEL_5_BATCH_BYTES;
        String value = topic.config().get(MAX_MESSAGE_BYTES);
        if (value == null || Long.parseLong(value) <= limit) {
            return topic;
        }
        String note = "topic " + topic.name() + ": the setting " + MAX_MESSAGE_BYTES + "=" + value + " is lowered to "
                + (limit >> 20) + " MiB, because the target is below feature level 6";
        if (reported.add(note)) {
            notes.accept(note);
        }
        Map<String, String> kept = new HashMap<>(topic.config());
        kept.put(MAX_MESSAGE_BYTES, Long.toString(limit));
        return new TopicShape(topic.name(), topic.id(), topic.partitions(), topic.replicas(), kept);
    }

    /** For a target below feature level 6, which rejects {@code key.index} with any value. */
    TopicShape withoutKeyIndex(TopicShape topic) {
        Map<String, String> kept = new HashMap<>(topic.config());
        String note = "topic " + topic.name() + ": the setting " + TopicConfig.KEY_INDEX
                + "=true is not copied, because the target is below feature level 6";
        if ("true".equals(kept.remove(TopicConfig.KEY_INDEX)) && reported.add(note)) {
            notes.accept(note);
        }
        return new TopicShape(topic.name(), topic.id(), topic.partitions(), topic.replicas(), kept);
    }

    private void report(TopicShape topic, String change) {
        String note =
                "topic " + topic.name() + ": the setting " + change + ", because the target is below feature level 3";
        if (reported.add(note)) {
            notes.accept(note);
        }
    }
}
