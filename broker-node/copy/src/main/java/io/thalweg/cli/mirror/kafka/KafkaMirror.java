package io.thalweg.cli.mirror.kafka;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.CopyLane;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.CopySource;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.LogCut;
import io.thalweg.cli.copy.Losses;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.TargetCluster;
import io.thalweg.cli.copy.TargetGroups;
import io.thalweg.cli.copy.TargetOptions;
import io.thalweg.cli.copy.TargetSchemas;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.copy.schedule.StepResult;
import io.thalweg.cli.mirror.kafka.KafkaCluster.Bounds;
import io.thalweg.cli.mirror.staging.MirrorTarget;
import io.thalweg.cli.mirror.staging.OfflineTopics;
import io.thalweg.cli.mirror.standby.MirrorTally;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.producer.Compression;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka cluster as the source of a mirror, and its only lane, because one consumer reads all partitions. A cut is the
 * positions, and the ends that are read after them. Runs once, on one thread.
 */
public final class KafkaMirror implements CopySource, CopyLane, AutoCloseable {

    private static final Duration ROUND_INTERVAL = Duration.ofSeconds(2);

    private static final int ROUNDS_PER_REPORT = 3;

    /** Checkpoints are due less often, because they cost more. */
    private static final int ROUNDS_PER_CHECKPOINT = 15;

    /**
     * The options of the command.
     *
     * @param json whether to print the status as lines of JSON on standard output
     */
    public record Rules(
            TopicChoice topics,
            TargetOptions target,
            Losses losses,
            Compression compression,
            @Nullable RegistryConnection registry,
            boolean withoutSchemaRules,
            boolean followsDeletions,
            boolean continuous,
            boolean json) {}

    private final KafkaCluster source;
    private final Terminal terminal;
    private final TargetCluster target;
    private final MirroredTopics topics;
    private final Rules rules;
    private final @Nullable RegistryMirror schemas;
    private final KafkaPump pump;
    private final TrimFollower trims;
    private final KafkaGroups kafkaGroups;
    private final MirrorTally tally;
    private final KafkaQueues kafkaQueues;
    private final CopyReport report;
    private final OfflineTopics offline;
    private final Supplier<Set<String>> copiedTopics;
    private final AtomicReference<@Nullable RetriableException> trouble = new AtomicReference<>();

    /** The first bounds of each partition after the positions of the present cut. */
    private final Map<TopicPartition, Bounds> goal = new HashMap<>();

    /** The bounds of the partitions that were available at the last survey. */
    private final Map<TopicPartition, Bounds> latest = new HashMap<>();

    private ReaderPositions readers = ReaderPositions.NONE;
    /** The unavailable topics that the present cut leaves out. */
    private final Set<String> omitted = new HashSet<>();

    /** The groups that exist although a cut may lack them, because they cannot be read. */
    private final Set<String> listedGroups = new HashSet<>();

    /** The groups whose offsets the present cut has read. */
    private Set<String> readGroups = Set.of();

    /** The topics for which the present cut has read the positions. */
    private final Set<String> positioned = new HashSet<>();

    private @Nullable MirrorStatus best;
    private @Nullable MirrorStatus printed;
    private long advancedNanos;
    private long surveyNanos = System.nanoTime();
    private long rounds;

    public KafkaMirror(
            KafkaCluster source,
            ThalwegClient writer,
            MirrorTarget standby,
            Rules rules,
            CopyReport report,
            MirrorTally tally,
            Terminal terminal) {
        this.report = report;
        this.source = source;
        this.terminal = terminal;
        this.target = standby.cluster();
        this.copiedTopics = standby::copiedTopics;
        this.offline = new OfflineTopics(terminal::note);
        this.rules = rules;
        this.tally = tally;
        var logRules = new KafkaLog.Rules(
                rules.losses(), Words.of(rules.compression()), source::countRecords, System::currentTimeMillis);
        var settings = new TargetSettings(writer.admin(), rules.target(), rules.followsDeletions(), report::note);
        topics = new MirroredTopics(source, target, settings, rules.topics(), logRules, report, terminal::note);
        trims = new TrimFollower(writer.admin(), rules.target(), rules.followsDeletions(), report);
        if (rules.target().withGroups()) {
            standby.followDeletionsOf(
                    group -> readGroups.contains(group) || (!listedGroups.contains(group) && source.isDeleted(group)));
        }
        kafkaGroups = new KafkaGroups(report::note);
        kafkaQueues = new KafkaQueues(source, rules.topics().named().isEmpty(), report);
        RegistryConnection registry = rules.registry();
        schemas = registry == null
                ? null
                : new RegistryMirror(
                        new RegistryReader(
                                registry::get, rules.topics()::hasSubject, rules.withoutSchemaRules(), report::note),
                        TargetSchemas.forMirror(writer.schemas(), rules.topics(), report));
        if (registry == null
                && rules.target().withSchemas()
                && source.topicNames().contains("_schemas")) {
            report.note(
                    "Kafka has the topic _schemas of a schema registry, whose schemas are imported only with --from-registry");
        }
        pump = new KafkaPump(source, topics, schemas, report, trouble::set);
    }

    private void withSchemas(Consumer<RegistryMirror> work) {
        if (schemas != null) {
            work.accept(schemas);
        }
    }

    @Override
    public void open() {
        Set<String> copied = copiedTopics.get();
        KafkaVisibility.require(source, rules.topics(), copied, rules.target().withGroups());
        topics.start(copied);
    }

    @Override
    public void copySchemas() {
        withSchemas(RegistryMirror::copy);
        tally.started(topics.topics().size());
    }

    @Override
    public Map<String, QueueCopy> queuesToHold() {
        return rules.continuous() ? Map.of() : readPositions(false).queues();
    }

    @Override
    public Optional<Cut> take(Cut request) {
        ReaderPositions found = readPositions(!rules.continuous());
        if (!rules.continuous() && !found.groups().isEmpty()) {
            kafkaGroups.reportPending(found.groups(), source.groups(true));
            found = found.withSettings(source.consumerSettings(found.groups().keySet(), report));
        }
        readers = found;
        positioned.clear();
        positioned.addAll(topics.topics().keySet());
        // The positions may cover records in a new topic.
        refreshTopics(false);
        goal.clear();
        omitted.clear();
        best = null;
        surveyNanos = System.nanoTime();
        return Optional.of(request.with(readers, null));
    }

    @Override
    public Collection<? extends CopyLane> lanes() {
        return List.of(this);
    }

    @Override
    public StepResult copy(Cut cut) {
        boolean reading = follow();
        if (MirrorStatus.of(0, included(), goal, Map.of()).isCurrent()) {
            return StepResult.DONE;
        }
        return reading ? StepResult.ADVANCED : StepResult.IDLE;
    }

    /** Returns the logs of the present cut. */
    private Map<TopicPartition, KafkaLog> included() {
        Map<TopicPartition, KafkaLog> logs = new HashMap<>(topics.logs());
        logs.keySet()
                .removeIf(partition -> omitted.contains(partition.topic()) || report.isIncomplete(partition.topic()));
        return logs;
    }

    @Override
    public boolean follow() {
        if (System.nanoTime() - surveyNanos >= 0) {
            latest.clear();
            patiently(this::survey);
            if (!rules.continuous()) {
                requireProgress();
            }
            surveyNanos = System.nanoTime() + ROUND_INTERVAL.toNanos();
        }
        long before = pump.records();
        patiently(pump::step);
        tally.copied(pump.records() - before);
        return !pump.isIdle();
    }

    /** Fails if a single run does not advance within the timeout. */
    private void requireProgress() {
        MirrorStatus status = status(goal, Map.of());
        if (best == null || status.isCloserThan(best) || status.isCurrent()) {
            best = status;
            advancedNanos = System.nanoTime();
            trouble.set(null);
        } else if (System.nanoTime() - advancedNanos > source.timeout().toNanos()) {
            throw stalled();
        }
        if (rounds % ROUNDS_PER_CHECKPOINT == 0) {
            patiently(target::saveCheckpoints);
        }
        if (rounds++ % ROUNDS_PER_REPORT == 1 && !status.isCurrent()) {
            tally.phase(terminal.errIsTerminal() ? "lag " + Amount.count(status.lag()) : status.text());
        }
    }

    @Override
    public Cut cover(Cut cut) {
        // A continuous mirror relies on the pump, which copies schemas before their records.
        if (!rules.continuous()) {
            // Finds a topic that was recreated meanwhile.
            refreshTopics(false);
            trims.follow(topics, latest, true);
            target.saveCheckpoints();
            withSchemas(RegistryMirror::copy);
        }
        Map<LogName, LogCut> logs = new HashMap<>();
        Set<String> names = new HashSet<>();
        Map<TopicPartition, KafkaLog> included = included();
        // A topic without its positions would look as if its groups were deleted.
        included.keySet().removeIf(partition -> rules.continuous() && !positioned.contains(partition.topic()));
        included.forEach((partition, log) -> {
            names.add(partition.topic());
            logs.put(log.name(), LogCut.upTo(log.target().checkpoint().done()));
        });
        return cut.with(TargetGroups.confirm(readers.only(names::contains), TargetGroups.History.UNKNOWN, report), null)
                .reached(logs);
    }

    @Override
    public void finish(Cut cut) {
        reportDifferences(cut.positions().groups(), latest);
        report.requireComplete();
        withSchemas(RegistryMirror::endImport);
    }

    private RuntimeException stalled() {
        RetriableException failure = trouble.get();
        if (failure != null) {
            return failure;
        }
        for (KafkaLog log : topics.logs().values()) {
            Bounds wanted = goal.get(log.name().partition());
            Bounds now = latest.get(log.name().partition());
            if (wanted != null && now != null && now.stableEnd() < wanted.end()) {
                return new CommandFailure(
                        ExitCode.UNHEALTHY,
                        "TRANSACTION_OPEN",
                        log.name() + " has an open transaction at offset " + now.stableEnd()
                                + " in Kafka, so the records from there on cannot be copied yet",
                        "wait until it is committed, aborted or timed out, and run the command again;"
                                + " `kafka-transactions.sh find-hanging` finds one that never ends");
            }
        }
        return ThalwegException.of(ErrorReason.TIMED_OUT, "Kafka has stopped sending records before the end");
    }

    private void reportDifferences(
            Map<String, Map<TopicPartition, CommittedOffset>> positions, Map<TopicPartition, Bounds> kafka) {
        positions.forEach((group, offsets) -> {
            if (MirrorStatus.isAhead(offsets, topics.logs())) {
                report.note("group " + Words.printable(group)
                        + " has committed an offset beyond the end of a partition, and is set to the end");
            }
        });
        Workers.each(topics.logs().values(), log -> {
            Bounds bounds = kafka.get(log.name().partition());
            long start = log.target().logStart();
            if (bounds != null && start > bounds.start()) {
                report.note("the target has deleted offsets " + bounds.start() + " to " + (start - 1) + " of "
                        + log.name() + ", which Kafka still has; to keep them, make a new copy with a higher"
                        + " retention in --config (docs/operations/move.md#topics-that-stay-behind)");
            }
        });
    }

    @Override
    public Map<String, Runnable> maintenance(boolean thorough) {
        reportStatus();
        return Map.of(
                "records", () -> Workers.rethrow(trouble.getAndSet(null)),
                "schemas", () -> withSchemas(RegistryMirror::poll),
                "topics", () -> refreshTopics(thorough),
                "trims", () -> trims.follow(topics, latest, false));
    }

    /** Offsets that were read earlier do not apply to a topic that has been replaced. */
    private void refreshTopics(boolean withSettings) {
        Map<String, UUID> before = TopicShape.ids(topics.topics().values());
        try {
            topics.refresh(withSettings);
            if (withSettings && !report.incomplete().isEmpty()) {
                // A topic that Kafka no longer has is not behind.
                Set<String> vanished = new HashSet<>(report.incomplete().keySet());
                source.topicNames().forEach(vanished::remove);
                vanished.forEach(report::retry);
            }
        } finally {
            Map<String, UUID> kept =
                    new HashMap<>(TopicShape.ids(topics.topics().values()));
            kept.entrySet().retainAll(before.entrySet());
            readers = readers.only(kept::containsKey);
            positioned.retainAll(kept.keySet());
            goal.keySet().removeIf(partition -> !kept.containsKey(partition.topic()));
            latest.keySet().removeIf(partition -> !kept.containsKey(partition.topic()));
        }
    }

    private void reportStatus() {
        Map<String, Long> lag = new HashMap<>();
        topics.logs().forEach((partition, log) -> {
            Bounds bounds = latest.get(partition);
            lag.merge(partition.topic(), bounds == null ? 0 : log.remaining(bounds.end()), Long::sum);
        });
        tally.lag(lag);
        tally.behind(report.incomplete(), offline.omitted());
        tally.withheld(topics.withheld());
        MirrorStatus status = status(latest, readers.groups());
        if (rounds++ % ROUNDS_PER_REPORT == 0 && !status.equals(printed)) {
            printed = status;
            if (rules.json()) {
                terminal.json(status.json());
            } else {
                terminal.note(status.text());
            }
        }
    }

    private void survey() {
        long now = System.currentTimeMillis();
        latest.putAll(pump.survey());
        latest.forEach(goal::putIfAbsent);
        Set<String> unavailable = topics.logs().keySet().stream()
                .filter(partition -> !latest.containsKey(partition))
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
        // Without any response, Kafka as a whole is unavailable.
        if (rules.continuous() && !latest.isEmpty() && offline.omit(unavailable, now)) {
            omitted.addAll(unavailable);
        }
        latest.forEach((partition, bounds) ->
                requireNonNull(topics.logs().get(partition)).mark(bounds.stableEnd(), now));
    }

    private MirrorStatus status(
            Map<TopicPartition, Bounds> kafka, Map<String, Map<TopicPartition, CommittedOffset>> positions) {
        return MirrorStatus.of(pump.records(), topics.logs(), kafka, positions);
    }

    private ReaderPositions readPositions(boolean last) {
        if (!rules.target().withGroups()) {
            return ReaderPositions.NONE;
        }
        KafkaCluster.Groups all = source.groups(false);
        readGroups = all.positions().keySet();
        listedGroups.clear();
        listedGroups.addAll(all.forbidden());
        listedGroups.addAll(all.shareGroups());
        Map<String, QueueCopy> shared =
                kafkaQueues.read(all.shareGroups(), topics.logs().keySet(), last);
        topics.confirm(Set.copyOf(topics.logs().keySet()));
        return new ReaderPositions(kafkaGroups.select(all, topics.logs().keySet()), shared, GroupSettings.NONE);
    }

    private void patiently(Runnable work) {
        try {
            work.run();
        } catch (RetriableException e) {
            trouble.set(e);
        }
    }

    @Override
    public void close() {
        pump.close();
    }
}
