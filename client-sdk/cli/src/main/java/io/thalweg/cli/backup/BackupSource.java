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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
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
    private boolean whole;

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

    /** A log whose topic may be deleted. */
    private record Lane(LogName name, LogBackup log, SourceCluster source) implements CopyLane {
        @Override
        public StepResult copy(Cut cut) {
            try {
                return log.copy(cut);
            } catch (ThalwegException e) {
                if (e instanceof RetriableException || !source.isDeleted(name)) {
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
        whole = source.hasCuts();
        if (!whole) {
            notes.accept(
                    "the cluster is below feature level 5, so the backup can contain a part of a running transaction");
        }
        adopt(shapes);
    }

    private void adopt(List<TopicShape> current) {
        Set<UUID> ids = Set.copyOf(TopicShape.ids(current).values());
        shapes.stream()
                .filter(shape -> !ids.contains(shape.id()))
                .forEach(shape ->
                        notes.accept("topic " + shape.name() + " was deleted during the backup and is skipped"));
        lanes.keySet().removeIf(log -> !ids.contains(log.topicId()));
        shapes = current;
        for (TopicShape shape : shapes) {
            if (!lanes.keySet().containsAll(shape.logs())) {
                List<LogBackup> logs = newLogs.apply(shape);
                shape.logs()
                        .forEach(name -> lanes.putIfAbsent(
                                name, new Lane(name, logs.get(name.partition().partition()), source)));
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
            } else if (choice.has(listed.name())) {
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
        lanes.forEach((name, lane) -> lane.log().withJobs(withJobs.contains(name.partition())));
        try {
            return Optional.of(source.cut(request, shapes, queues, whole))
                    .filter(cut -> SourceCluster.matches(cut, shapes, choice::has));
        } catch (ThalwegException e) {
            throw noBackup("take a cut", e);
        }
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
                                .map(name ->
                                        requireNonNull(lanes.get(name)).log().log())
                                .toList()))
                .toList();
    }
}
