package io.thalweg.cli.mirror.kafka;

import io.thalweg.cli.copy.TargetOptions;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.mirror.staging.RetentionGuard;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicAlteration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Finds out which of Kafka's settings the target accepts, and reports each of the others once. For one thread. */
final class TargetSettings {

    private final Admin target;
    private final TargetOptions options;
    private final RetentionGuard retention;
    private final Consumer<String> notes;

    /** The target's objection to each {@code name=value} that it was asked about. */
    private final Map<String, Optional<String>> objections = new HashMap<>();

    private final Set<Remark> reported = new HashSet<>();

    /** The topics that each new remark concerns, by setting. */
    private final Map<String, SortedSet<String>> unreported = new TreeMap<>();

    private record Remark(String topic, String text) {}

    TargetSettings(Admin target, TargetOptions options, boolean followsDeletions, Consumer<String> notes) {
        this.retention = new RetentionGuard(target, options, followsDeletions);
        this.target = target;
        this.options = options;
        this.notes = notes;
    }

    /** Returns the settings for the copy of a topic. {@link #report} must follow. */
    Map<String, String> choose(String topic, KafkaSettings kafka) {
        Map<String, String> chosen = new HashMap<>(kafka.required());
        kafka.adjusted().forEach((setting, how) -> remark(topic, setting + " " + how));
        kafka.optional().forEach((name, value) -> {
            if (!options.overrides(name)) {
                objections
                        .computeIfAbsent(name + "=" + value, unused -> objection(topic, name, value))
                        .ifPresentOrElse(
                                why -> remark(topic, name + "=" + value + " is not copied: " + why),
                                () -> chosen.put(name, value));
            }
        });
        return chosen;
    }

    private Optional<String> objection(String topic, String name, String value) {
        try {
            validate(topic, Map.of(name, value));
            return Optional.empty();
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.INVALID_CONFIG) {
                throw e;
            }
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void validate(String topic, Map<String, String> setting) {
        try {
            Workers.await(target.validateTopic(new NewTopic(topic, 1, 1, setting)));
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.TOPIC_EXISTS) {
                throw e;
            }
            Workers.await(target.validateAlteration(new TopicAlteration(topic, setting, Set.of(), 0)));
        }
    }

    /** Operators empty a Kafka topic by lowering its retention, so a copy that has records keeps its own. */
    TopicShape keepingRecords(TopicShape topic) {
        return retention.keepingRecords(topic, text -> remark(topic.name(), text));
    }

    private void remark(String topic, String text) {
        if (reported.add(new Remark(topic, text))) {
            unreported.computeIfAbsent(text, unused -> new TreeSet<>()).add(topic);
        }
    }

    /** Prints one note for each setting, however many topics inherit it from their brokers. */
    void report() {
        unreported.forEach((text, topics) -> notes.accept(
                (topics.size() == 1 ? "topic " : "topics ") + String.join(", ", topics) + ": the setting " + text));
        unreported.clear();
    }
}
