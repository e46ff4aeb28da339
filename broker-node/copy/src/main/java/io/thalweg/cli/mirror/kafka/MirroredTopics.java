package io.thalweg.cli.mirror.kafka;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.TargetCluster;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.client.api.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Keeps the target's topics like Kafka's, and has a {@link KafkaLog} for each of their partitions. For one thread. */
final class MirroredTopics {

    private final KafkaCluster source;
    private final TargetCluster target;
    private final TargetSettings settings;
    private final TopicChoice choice;
    private final KafkaLog.Rules rules;
    private final Consumer<String> notes;
    private final Map<String, TopicShape> topics = new HashMap<>();
    private final Map<TopicPartition, KafkaLog> logs = new HashMap<>();
    private final CopyReport report;

    /** The topics whose copies have kept an earlier retention, which the operator may change there. */
    private final Set<String> withheld = new HashSet<>();

    MirroredTopics(
            KafkaCluster source,
            TargetCluster target,
            TargetSettings settings,
            TopicChoice choice,
            KafkaLog.Rules rules,
            CopyReport report,
            Consumer<String> notes) {
        this.report = report;
        this.source = source;
        this.target = target;
        this.settings = settings;
        this.choice = choice;
        this.rules = rules;
        this.notes = notes;
    }

    Map<String, TopicShape> topics() {
        return Collections.unmodifiableMap(topics);
    }

    Map<TopicPartition, KafkaLog> logs() {
        return Collections.unmodifiableMap(logs);
    }

    Set<String> withheld() {
        return Collections.unmodifiableSet(withheld);
    }

    /** Fails if a topic that the options name does not exist, unless it was deleted after it was copied. */
    void start(Set<String> copied) {
        Set<String> names = new HashSet<>(copied);
        names.addAll(source.topicNames());
        choice.requireIn(names, "Kafka");
        refresh(true);
    }

    /** @param withSettings whether to read the settings of unchanged topics too */
    void refresh(boolean withSettings) {
        forgetIncomplete();
        // The list lacks a topic whose permission was revoked, as it lacks a deleted one.
        Set<String> names = new HashSet<>(topics.keySet());
        names.addAll(source.topicNames());
        Map<String, TopicShape> outlines = source.outlines(names.stream()
                .filter(name -> choice.has(name) && !report.isIncomplete(name))
                .toList());
        forgetReplaced(Set.copyOf(topics.keySet()), outlines);
        List<String> due = outlines.values().stream()
                .filter(outline -> {
                    TopicShape known = topics.get(outline.name());
                    return withSettings || known == null || known.partitions() < outline.partitions();
                })
                .map(TopicShape::name)
                .toList();
        List<TopicShape> changed = new ArrayList<>();
        source.settings(due).forEach((name, entries) -> {
            TopicShape outline = requireNonNull(outlines.get(name));
            TopicShape known = topics.get(name);
            // A broker whose metadata is behind may report fewer partitions than another did.
            int partitions = Math.max(outline.partitions(), known == null ? 0 : known.partitions());
            Map<String, String> config =
                    KafkaDefaults.withInherited(settings.choose(name, KafkaSettings.of(entries)), entries);
            var topic = new TopicShape(name, outline.id(), partitions, outline.replicas(), config);
            if (!topic.equals(known) || withheld.contains(name)) {
                changed.add(topic);
            }
        });
        List<TopicShape> copies = changed.stream().map(settings::keepingRecords).toList();
        settings.report();
        for (int index = 0; index < changed.size(); index++) {
            TopicShape topic = changed.get(index);
            withheld.remove(topic.name());
            if (!topic.equals(copies.get(index))) {
                withheld.add(topic.name());
            }
        }
        if (!changed.isEmpty()) {
            target.prepareOthers(copies, report);
            for (TopicShape topic : changed) {
                if (report.isIncomplete(topic.name())) {
                    target.forget(topic);
                } else {
                    adopt(topic);
                }
            }
            forgetIncomplete();
        }
    }

    private void adopt(TopicShape topic) {
        topics.put(topic.name(), topic);
        for (int index = 0; index < topic.partitions(); index++) {
            int number = index;
            logs.computeIfAbsent(
                            topic.log(index).partition(),
                            partition -> new KafkaLog(
                                    topic, number, requireNonNull(target.logs().get(partition)), rules))
                    .alter(topic);
        }
    }

    /**
     * Kafka's clients address topics by name. So whatever was read about these partitions belongs to the topics being
     * copied only if they still have their ids afterwards. This drops the logs of those that do not.
     */
    void confirm(Collection<TopicPartition> partitions) {
        forgetIncomplete();
        Set<String> names = new HashSet<>();
        partitions.forEach(partition -> names.add(partition.topic()));
        if (!names.isEmpty()) {
            forgetReplaced(names, source.outlines(names));
        }
    }

    private void forgetReplaced(Set<String> names, Map<String, TopicShape> outlines) {
        for (String name : names) {
            TopicShape known = topics.get(name);
            TopicShape current = outlines.get(name);
            if (known != null && (current == null || !current.id().equals(known.id()))) {
                forget(name);
                notes.accept("topic " + name + " was deleted in Kafka; its copy is kept");
            }
        }
    }

    /** Drops the topics that have been set aside. */
    private void forgetIncomplete() {
        report.incomplete().keySet().forEach(this::forget);
    }

    private void forget(String name) {
        withheld.remove(name);
        TopicShape known = topics.remove(name);
        if (known != null) {
            known.logs().forEach(log -> logs.remove(log.partition()));
            target.forget(known);
        }
    }
}
