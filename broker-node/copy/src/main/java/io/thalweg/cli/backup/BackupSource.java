package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.CopyLane;
import io.thalweg.cli.copy.CopySource;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.schedule.StepResult;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.copy.LogName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A running cluster as the source of a backup. Runs once. */
final class BackupSource implements CopySource {
    private final SourceCluster source;
    private final TopicChoice choice;
    private final Function<TopicShape, List<LogBackup>> newLogs;
    private final Runnable storeSchemas;
    private final Consumer<String> notes;
    private final Map<LogName, Lane> lanes = new LinkedHashMap<>();
    private List<TopicShape> shapes;

    /** The topics that have {@code backup.enable=false}. */
    private final Set<String> excluded = new HashSet<>();

    /** The topics that are left out because a partition cannot be read, and the failure. For any thread. */
    private final Map<String, ThalwegException> unavailable = new ConcurrentSkipListMap<>();

    /** @param newLogs returns a log for each partition of a topic */
    BackupSource(
            SourceCluster source,
            TopicChoice choice,
            List<TopicShape> shapes,
            Function<TopicShape, List<LogBackup>> newLogs,
            Runnable storeSchemas,
            Consumer<String> notes) {
        this.source = source;
        this.choice = choice;
        this.shapes = shapes;
        this.newLogs = newLogs;
        this.storeSchemas = storeSchemas;
        this.notes = notes;
    }

    /** A log whose topic may be deleted. The scheduler uses it as a key. */
    private final class Lane implements CopyLane {
        private final LogName name;
        private final LogBackup log;

        Lane(LogName name, LogBackup log) {
            this.name = name;
            this.log = log;
        }

        @Override
        public StepResult copy(Cut cut) {
            try {
                return log.copy(cut);
            } catch (ThalwegException e) {
                if (e instanceof RetriableException) {
                    unavailable.putIfAbsent(name.partition().topic(), e);
                } else if (!source.isDeleted(name)) {
                    throw noBackup("read " + name, e);
                }
                return StepResult.OUTDATED;
            }
        }
    }

    private static ThalwegException noBackup(String action, ThalwegException cause) {
        String message = "cannot " + action + ", so no backup was created: " + cause.getMessage();
        return ThalwegException.of(cause.reason(), message, cause.details(), cause);
    }

    @Override
    public void open() {
        adopt(shapes);
    }

    /** Only its exact name includes a topic that has {@code backup.enable=false}. */
    static boolean includes(TopicChoice choice, TopicShape topic) {
        return topic.isBackedUp() || choice.named().contains(topic.name());
    }

    private boolean isChosen(String topic) {
        return choice.has(topic) && !excluded.contains(topic) && !unavailable.containsKey(topic);
    }

    private void adopt(List<TopicShape> found) {
        for (TopicShape topic : found) {
            if (!includes(choice, topic) && excluded.add(topic.name())) {
                notes.accept("topic " + topic.name() + " is skipped, because it has backup.enable=false;"
                        + " to include it, name it with --topic");
            }
        }
        List<TopicShape> current =
                found.stream().filter(topic -> isChosen(topic.name())).toList();
        if (current.isEmpty() && !unavailable.isEmpty()) {
            var first = unavailable.entrySet().iterator().next();
            throw noBackup("read topic " + first.getKey(), first.getValue());
        }
        Set<UUID> ids = Set.copyOf(TopicShape.ids(current).values());
        shapes.stream()
                .filter(shape -> !ids.contains(shape.id()) && isChosen(shape.name()))
                .forEach(shape ->
                        notes.accept("topic " + shape.name() + " was deleted during the backup and is skipped"));
        lanes.keySet().removeIf(log -> !ids.contains(log.topicId()));
        shapes = current;
        for (TopicShape shape : shapes) {
            if (!lanes.keySet().containsAll(shape.logs())) {
                List<LogBackup> logs = newLogs.apply(shape);
                shape.logs()
                        .forEach(name -> lanes.putIfAbsent(
                                name, new Lane(name, logs.get(name.partition().partition()))));
            }
        }
    }

    /** Describes only the topics that have changed, so that the next cut follows soon. */
    private void refresh() {
        Map<UUID, TopicShape> known = shapes.stream().collect(Collectors.toMap(TopicShape::id, shape -> shape));
        List<TopicShape> current = new ArrayList<>();
        for (TopicSummary listed : source.logs().topics()) {
            TopicShape shape = known.get(listed.topicId());
            if (shape != null && shape.partitions() >= listed.partitions()) {
                current.add(shape);
            } else if (isChosen(listed.name())) {
                current.addAll(source.describe(List.of(listed.name())));
            }
        }
        adopt(current);
    }

    /** Nothing reads a backup before its manifest exists, so {@link #cover} is early enough. */
    @Override
    public void copySchemas() {}

    @Override
    public Map<String, QueueCopy> queuesToHold() {
        return Map.of();
    }

    @Override
    public Optional<Cut> take(Cut request) {
        if (request.number() > 1) {
            refresh();
        }
        Map<String, QueueCopy> queues = source.withStates(source.queues(shapes, choice), shapes, notes);
        Set<TopicPartition> withJobs = queues.values().stream()
                .filter(QueueCopy::isScheduled)
                .flatMap(queue -> queue.startOffsets().keySet().stream())
                .collect(Collectors.toSet());
        lanes.forEach((name, lane) -> lane.log.withJobs(withJobs.contains(name.partition())));
        try {
            return Optional.of(source.cut(request, shapes, queues))
                    .filter(cut -> SourceCluster.matches(cut, shapes, this::isChosen));
        } catch (ThalwegException e) {
            if (e instanceof RetriableException && findUnavailable(e)) {
                return Optional.empty();
            }
            throw noBackup("take a cut", e);
        }
    }

    /** Returns whether unavailable partitions explain the failure of a cut. */
    private boolean findUnavailable(ThalwegException failure) {
        Set<LogName> available;
        try {
            available = source.logs()
                    .partialCut(TopicShape.ids(shapes))
                    .orElseThrow()
                    .logs()
                    .keySet();
        } catch (ThalwegException e) {
            return false;
        }
        List<TopicShape> affected = shapes.stream()
                .filter(topic -> !available.containsAll(topic.logs()))
                .toList();
        affected.forEach(topic -> unavailable.put(topic.name(), failure));
        return !affected.isEmpty();
    }

    /** Fails if the stored backup lacks a chosen topic, so that a script does not prune the complete ones. */
    void requireComplete(String id) {
        unavailable.values().stream().findFirst().ifPresent(cause -> {
            throw ThalwegException.of(
                    cause.reason(),
                    "backup " + id + " is stored, but lacks these topics, which have unavailable partitions: "
                            + String.join(", ", unavailable.keySet())
                            + ". Keep the earlier backups, which have them. " + cause.getMessage(),
                    cause.details(),
                    cause);
        });
    }

    @Override
    public Collection<? extends CopyLane> lanes() {
        return lanes.values();
    }

    /** The result has no logs, because a backup stages nothing: {@link #topics} has the excluded ranges. */
    @Override
    public Cut cover(Cut cut) {
        SourceCluster.warnOfStandby(cut, notes);
        storeSchemas.run();
        GroupSettings settings = source.groupSettings(cut.positions().groups().keySet(), choice);
        return cut.with(cut.positions().withSettings(settings), cut.transactions());
    }

    List<Manifest.Topic> topics() {
        return shapes.stream()
                .map(shape -> new Manifest.Topic(
                        shape,
                        shape.logs().stream()
                                .map(name -> requireNonNull(lanes.get(name)).log.log())
                                .toList()))
                .toList();
    }
}
