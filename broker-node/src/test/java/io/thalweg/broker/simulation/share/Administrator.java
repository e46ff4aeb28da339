package io.thalweg.broker.simulation.share;

import static io.thalweg.broker.share.ShareSettingCatalogue.AUTO_OFFSET_RESET;
import static io.thalweg.broker.share.ShareSettingCatalogue.BACKOFF_MS;
import static io.thalweg.broker.share.ShareSettingCatalogue.COPY_RECORD;
import static io.thalweg.broker.share.ShareSettingCatalogue.DEAD_LETTER_TOPIC;
import static io.thalweg.broker.share.ShareSettingCatalogue.DELIVERY_LIMIT;
import static io.thalweg.broker.share.ShareSettingCatalogue.LOCK_DURATION_MS;
import static io.thalweg.broker.share.ShareSettingCatalogue.MAX_BACKOFF_MS;
import static io.thalweg.broker.share.ShareSettingCatalogue.MAX_LOCKS;
import static io.thalweg.broker.share.ShareSettingCatalogue.ORDER;
import static io.thalweg.broker.share.ShareSettingCatalogue.SCHEDULE;
import static io.thalweg.broker.simulation.share.ShareSimulation.TOPIC;

import io.thalweg.broker.rpc.queue.admin.QueueConditions;
import io.thalweg.broker.share.ResetFilter;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.broker.share.coordinator.ShareDecision;
import io.thalweg.broker.share.coordinator.ShareShard;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.simulation.coordinator.SimCluster;
import io.thalweg.broker.simulation.coordinator.SimTopics;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Changes the queue and its topics, if {@link QueueConditions} neither reject the change nor warn of it. An operator
 * can ignore a warning or force a change, so some runs skip that check for topics, and the partition leaders must keep
 * the jobs regardless.
 */
final class Administrator {
    private static final String DEAD = "dead";
    private static final List<String> CHANGING =
            List.of(LOCK_DURATION_MS, DELIVERY_LIMIT, DEAD_LETTER_TOPIC, BACKOFF_MS, MAX_LOCKS, ORDER, SCHEDULE);
    private static final Map<String, String> ACCEPTING = Map.of(TopicConfig.DEAD_LETTERS, "true");
    private static final long SHORT_RETENTION_MILLIS = 4_000;

    private final World world;
    private final SimCluster cluster;
    private final SimClock clock;
    private final boolean skipsChecks;
    private long topicCount;
    private boolean namedDeadLetterTopicLater;

    Administrator(World world) {
        this.world = world;
        cluster = world.cluster;
        clock = world.clock;
        skipsChecks = clock.chance(0.4);
    }

    void setUp() {
        Map<String, String> settings = new TreeMap<>();
        CHANGING.forEach(name -> settings.put(name, anyValue(name)));
        settings.put(MAX_BACKOFF_MS, "1000");
        settings.put(COPY_RECORD, "true");
        settings.put(AUTO_OFFSET_RESET, clock.chance(0.3) ? "latest" : "earliest");
        clock.note("settings: %s", settings);
        create(DEAD, ACCEPTING);
        createTopic(false);
        world.ask("create", (shard, now) -> shard.create(World.GROUP, settings, now));
    }

    private String anyValue(String name) {
        return switch (name) {
            case LOCK_DURATION_MS -> Long.toString(clock.between(100, 1_500));
            case DELIVERY_LIMIT ->
                clock.chance(0.4) ? cluster.any(List.of("0", "auto")) : Long.toString(clock.between(1, 6));
            case DEAD_LETTER_TOPIC -> clock.chance(0.7) ? DEAD : "";
            case BACKOFF_MS -> clock.chance(0.3) ? "0" : Long.toString(clock.between(1, 400));
            case MAX_LOCKS -> clock.chance(0.2) ? "3" : "10000";
            case SCHEDULE -> clock.chance(0.5) ? "timestamp" : "none";
            default -> clock.chance(0.6) ? "key" : "none";
        };
    }

    void scheduleQueueChanges() {
        cluster.schedule(0.4, 8, () -> {
            String name = cluster.any(CHANGING);
            alter(name, anyValue(name), done -> {});
        });
        cluster.schedule(0.2, 6, () -> {
            String name = clock.chance(0.7) ? DEAD_LETTER_TOPIC : SCHEDULE;
            alter(name, anyValue(name), done -> {});
        });
        cluster.schedule(0.25, 2, this::reset);
        cluster.schedule(0.4, 6, () -> cluster.any(world.partitions).cancelJob());
    }

    void scheduleTopicChanges() {
        cluster.schedule(0.3, 1, () -> alter(DEAD_LETTER_TOPIC, "", done -> {}));
        cluster.schedule(0.4, 1, () -> configure(TOPIC, shortRetention(), TopicChange.RETENTION_SHORTENED));
        cluster.schedule(0.4, 2, this::addPartition);
        cluster.schedule(0.25, 1, this::replaceTopic);
        cluster.schedule(
                0.3,
                2,
                () -> change(
                        DEAD,
                        topic -> new Command.DeleteTopic(topic.id()),
                        TopicChange.DEAD_LETTER_TOPIC_DELETED,
                        () -> {}));
        cluster.schedule(
                0.2,
                2,
                () -> configure(DEAD, Map.of(TopicConfig.DEAD_LETTERS, "false"), TopicChange.DEAD_LETTERS_DISABLED));
        cluster.schedule(0.5, 3, this::repairDeadLetterTopic);
    }

    void alter(String name, String value, Consumer<Map<String, String>> done) {
        clock.note("administrator: %s=%s", name, value);
        namedDeadLetterTopicLater |= value.equals(DEAD);
        Map<String, String> set = Map.of(name, value);
        world.decide(
                "alter",
                (shard, now) -> {
                    QueueConditions.checkChange(cluster.topics.image(), shard.describe(World.GROUP), set, Set.of());
                    return shard.alter(World.GROUP, Map.of(), set, Set.of(), false, now);
                },
                done,
                refusal -> {});
    }

    private void reset() {
        ModelPartition partition = cluster.any(world.partitions);
        long offset = clock.between(partition.log.start(), partition.log.end());
        clock.note(
                "administrator: reset of partition %d to %d",
                partition.key.partition().index(), offset);
        var filter = new ResetFilter(partition.log.end(), world.wallMillis() - clock.between(0, clock.now()));
        Map<PartitionId, ResetFilter> filters =
                clock.chance(0.5) ? Map.of(partition.key.partition(), filter) : Map.of();
        clock.note("administrator: filter %s", filters.values());
        partition.oracle.mayBeReset(filter);
        world.decide(
                "reset",
                (shard, now) -> shard.reset(World.GROUP, Map.of(partition.key.partition(), offset), filters, now),
                done -> world.reachIf(true, Situation.RESET),
                refusal -> {});
    }

    private Map<String, String> shortRetention() {
        world.settings.minRetentionMillis = SHORT_RETENTION_MILLIS;
        return Map.of(TopicConfig.RETENTION_MS, Long.toString(SHORT_RETENTION_MILLIS));
    }

    private TopicId create(String name, Map<String, String> settings) {
        var id = new TopicId(new UUID(1, ++topicCount));
        cluster.topics.apply(SimTopics.creation(id, name, 1, settings));
        return id;
    }

    private void createTopic(boolean mustReadAll) {
        TopicId id = create(TOPIC, clock.chance(0.25) ? shortRetention() : Map.of());
        world.partitions.add(new ModelPartition(world, new PartitionId(id, 0), mustReadAll));
    }

    private boolean isReading() {
        return world.partitions.stream().anyMatch(partition -> partition.oracle.hasStarted());
    }

    private void replaceTopic() {
        change(TOPIC, topic -> new Command.DeleteTopic(topic.id()), TopicChange.TOPIC_REPLACED, () -> {
            boolean reading = isReading();
            world.partitions.forEach(ModelPartition::delete);
            world.partitions.clear();
            createTopic(reading);
        });
    }

    private void addPartition() {
        var id = new PartitionId(world.partitions.get(0).key.partition().topic(), world.partitions.size());
        change(
                TOPIC,
                topic -> new Command.AlterTopic(
                        topic.id(), topic.version(), Map.of(), Set.of(), id.index(), SimTopics.replicas(1)),
                TopicChange.PARTITION_ADDED,
                () -> world.partitions.add(new ModelPartition(world, id, isReading())));
    }

    /** Returns whether the queue names a dead-letter topic that cannot be written. */
    boolean hasBrokenDeadLetterTopic(ShareSettings settings) {
        Topic topic = cluster.topics.image().topic(DEAD);
        boolean broken = settings.deadLetterTopic() != null
                && (topic == null || !topic.config().acceptsDeadLetters());
        if (broken && !skipsChecks && !namedDeadLetterTopicLater) {
            throw new Violation("A1", "a change without a warning has made the dead-letter topic unusable");
        }
        return broken;
    }

    static ShareDecision<ShareGroupDescription> describe(ShareShard shard, long nowMillis) {
        return new ShareDecision<>(List.of(), List.of(), shard.describe(World.GROUP));
    }

    void repairDeadLetterTopic() {
        Topic topic = cluster.topics.image().topic(DEAD);
        if (topic == null) {
            create(DEAD, ACCEPTING);
        } else if (!topic.config().acceptsDeadLetters()) {
            cluster.topics.apply(alteration(topic, ACCEPTING));
        }
    }

    private static Command alteration(Topic topic, Map<String, String> settings) {
        return new Command.AlterTopic(
                topic.id(),
                topic.version(),
                settings,
                Set.of(),
                topic.partitions().size(),
                List.of());
    }

    private void configure(String name, Map<String, String> settings, TopicChange kind) {
        change(name, topic -> alteration(topic, settings), kind, () -> {});
    }

    private void change(String name, Function<Topic, Command> plan, TopicChange kind, Runnable applied) {
        Topic topic = cluster.topics.image().topic(name);
        if (topic == null) {
            return;
        }
        Command command = plan.apply(topic);
        Topic after = cluster.topics.preview(command).topic(name);
        Runnable apply = () -> {
            if (world.isFaulty() && topic.equals(cluster.topics.image().topic(name)) && cluster.topics.apply(command)) {
                cluster.reachIf(true, kind);
                applied.run();
            }
        };
        if (skipsChecks) {
            apply.run();
            return;
        }
        List<ModelPartition> counted =
                kind == TopicChange.RETENTION_SHORTENED ? List.copyOf(world.partitions) : List.of();
        world.decide(
                "describe",
                Administrator::describe,
                queue -> sum(
                        counted,
                        ShareFigures.NONE,
                        figures -> QueueConditions.risks(queue, topic, after, figures).stream()
                                .findAny()
                                .ifPresentOrElse(
                                        risk -> cluster.reachIf(true, TopicChange.REFUSED),
                                        () -> clock.in(clock.delay(20, 500), apply))),
                failure -> {});
    }

    private static void sum(List<ModelPartition> partitions, ShareFigures total, Consumer<ShareFigures> done) {
        if (partitions.isEmpty()) {
            done.accept(total);
        } else {
            partitions.get(0).figures(next -> sum(partitions.subList(1, partitions.size()), total.plus(next), done));
        }
    }
}
