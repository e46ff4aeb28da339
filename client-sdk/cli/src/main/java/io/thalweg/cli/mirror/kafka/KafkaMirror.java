package io.thalweg.cli.mirror.kafka;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.Losses;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.cli.copy.TargetCluster;
import io.thalweg.cli.copy.TargetGroups;
import io.thalweg.cli.copy.TargetOptions;
import io.thalweg.cli.copy.TargetQueues;
import io.thalweg.cli.copy.TargetSchemas;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.mirror.kafka.KafkaCluster.Bounds;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Progress;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.producer.Compression;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the target's topics, records and groups like those of a Kafka cluster. Runs once, on one thread, which
 * alternates between copying records and a <i>round</i> that reads Kafka's topics, offsets and groups.
 */
public final class KafkaMirror implements AutoCloseable {

    /** Below this level, elections and trims use offsets of the target. */
    private static final int FEATURE_LEVEL = 3;

    private static final Duration ROUND_INTERVAL = Duration.ofSeconds(2);
    private static final Duration IDLE_WAIT = Duration.ofMillis(200);
    private static final int ROUNDS_PER_REPORT = 3;

    /** Settings and checkpoints are due less often, because they cost more. */
    private static final int ROUNDS_PER_CHECKPOINT = 15;

    /** The options of the command. */
    public record Rules(
            TopicChoice topics,
            TargetOptions target,
            Losses losses,
            Compression compression,
            @Nullable RegistryConnection registry,
            boolean withoutSchemaRules) {}

    /** What a run has done. */
    public record Outcome(int topics, long records, int groups) {}

    private final KafkaCluster source;
    private final Terminal terminal;
    private final TargetCluster target;
    private final MirroredTopics topics;
    private final Admin targetAdmin;
    private final @Nullable RegistryMirror schemas;
    private final KafkaPump pump;
    private final TrimFollower trims;
    private final KafkaGroups kafkaGroups;
    private final @Nullable TargetGroups groups;
    private final TargetQueues queues;
    private final KafkaQueues kafkaQueues;
    private final CopyReport report;
    private final AtomicReference<@Nullable RetriableException> trouble = new AtomicReference<>();

    /** Fails if the target cannot keep Kafka's offsets. */
    public KafkaMirror(KafkaCluster source, ThalwegClient writer, Rules rules, CopyReport report, Terminal terminal) {
        this.report = report;
        this.source = source;
        this.terminal = terminal;
        target = new TargetCluster(writer, rules.target(), new TargetCluster.Job("mirror", "", false), report::note);
        target.requireFeatureLevel(FEATURE_LEVEL, "to keep Kafka's offsets");
        var logRules = new KafkaLog.Rules(
                rules.losses(), Words.of(rules.compression()), source::countRecords, System::currentTimeMillis);
        var settings = new TargetSettings(writer.admin(), rules.target(), report::note);
        topics = new MirroredTopics(source, target, settings, rules.topics(), logRules, terminal::note);
        targetAdmin = writer.admin();
        trims = new TrimFollower(writer.admin(), rules.target());
        kafkaGroups = new KafkaGroups(report::note);
        kafkaQueues = new KafkaQueues(source, rules.topics().named().isEmpty(), report);
        queues = new TargetQueues(writer, target.logs(), true, report);
        groups = rules.target().withGroups()
                ? new TargetGroups(writer.copying(), target.logs(), TargetGroups.History.UNKNOWN, report)
                : null;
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

    /** Copies all records and group offsets that Kafka had committed before this call. */
    public Outcome copyToEnd() throws InterruptedException {
        topics.start();
        withSchemas(RegistryMirror::copy);
        // Before the ends, so that no group is ahead of the copy.
        Readers readers = readers(true);
        queues.hold(readers.queues());
        Map<String, Map<TopicPartition, CommittedOffset>> positions = readers.groups();
        if (!positions.isEmpty()) {
            kafkaGroups.reportPending(positions, source.groups(true));
            source.consumerSettings(positions.keySet(), report).copyTo(targetAdmin, report);
        }
        Map<TopicPartition, Bounds> kafka = copyToCurrentEnds();
        // Fails if a topic was recreated meanwhile.
        topics.refresh(false);
        trims.follow(topics, kafka);
        target.saveCheckpoints();
        withSchemas(RegistryMirror::copy);
        place(readers);
        target.retrySettings(report);
        reportDifferences(positions, kafka);
        report.requireComplete();
        withSchemas(RegistryMirror::endImport);
        return new Outcome(
                topics.topics().size(),
                pump.records(),
                positions.size() + readers.queues().size());
    }

    /** Returns the latest bounds. Fails if the copy does not advance within the timeout. */
    private Map<TopicPartition, Bounds> copyToCurrentEnds() throws InterruptedException {
        Map<TopicPartition, Bounds> goal = new HashMap<>();
        Map<TopicPartition, Bounds> latest = new HashMap<>();
        MirrorStatus best = status(goal, Map.of());
        long advancedNanos = System.nanoTime();
        try (Progress progress = terminal.progress("mirror", -1)) {
            for (long round = 0; !best.isCurrent(); round++) {
                patiently(() -> latest.putAll(survey()));
                latest.forEach(goal::putIfAbsent);
                if (round % ROUNDS_PER_CHECKPOINT == 0) {
                    patiently(target::saveCheckpoints);
                }
                copyForARound(() -> {
                    progress.to(pump.records());
                    return status(goal, Map.of()).isCurrent();
                });
                MirrorStatus status = status(goal, Map.of());
                if (status.isCloserThan(best)) {
                    best = status;
                    advancedNanos = System.nanoTime();
                    trouble.set(null);
                } else if (System.nanoTime() - advancedNanos > source.timeout().toNanos()) {
                    throw stalled(goal, latest);
                }
                if (round % ROUNDS_PER_REPORT == 0 && !status.isCurrent()) {
                    progress.phase(terminal.errIsTerminal() ? "lag " + Amount.count(status.lag()) : status.text());
                }
            }
        }
        return latest;
    }

    private RuntimeException stalled(Map<TopicPartition, Bounds> goal, Map<TopicPartition, Bounds> latest) {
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
                        + log.name() + ", which Kafka still has; to keep them, delete the topic in the target and"
                        + " copy it again with a higher retention in --config");
            }
        });
    }

    /**
     * Continues until the thread is interrupted, or until a failure that waiting cannot fix.
     *
     * @param json whether to print the status as lines of JSON on standard output
     */
    public void follow(boolean json) throws InterruptedException {
        target.disableLogRetries();
        topics.start();
        withSchemas(RegistryMirror::copy);
        var retryNotes = new RetryNotes(terminal::note, System::nanoTime);
        terminal.note("mirroring " + topics.topics().size()
                + " topics; if stopped, the next run resumes from the same position");
        MirrorStatus printed = null;
        for (long round = 1; ; round++) {
            boolean checkpoint = round % ROUNDS_PER_CHECKPOINT == 0;
            Map<TopicPartition, Bounds> kafka = new HashMap<>();
            Map<String, Map<TopicPartition, CommittedOffset>> positions = new HashMap<>();
            patiently(() -> withSchemas(RegistryMirror::poll));
            patiently(() -> topics.refresh(checkpoint));
            patiently(() -> kafka.putAll(survey()));
            if (checkpoint || round == 1) {
                patiently(target::saveCheckpoints);
            }
            if (checkpoint) {
                patiently(() -> target.retrySettings(report));
            }
            patiently(() -> trims.follow(topics, kafka));
            patiently(() -> positions.putAll(followGroups()));

            RetriableException failure = trouble.getAndSet(null);
            if (failure != null) {
                retryNotes.report(failure);
            }
            MirrorStatus status = status(kafka, positions);
            if (!status.equals(printed) && round % ROUNDS_PER_REPORT == 1) {
                printed = status;
                print(status, json);
            }
            copyForARound(() -> false);
        }
    }

    private void print(MirrorStatus status, boolean json) {
        if (json) {
            terminal.json(status.json());
        } else {
            terminal.note(status.text());
        }
    }

    private Map<TopicPartition, Bounds> survey() {
        long now = System.currentTimeMillis();
        Map<TopicPartition, Bounds> kafka = pump.survey();
        kafka.forEach((partition, bounds) ->
                requireNonNull(topics.logs().get(partition)).mark(bounds.stableEnd(), now));
        return kafka;
    }

    private void copyForARound(BooleanSupplier done) throws InterruptedException {
        long began = System.nanoTime();
        while (System.nanoTime() - began < ROUND_INTERVAL.toNanos() && !done.getAsBoolean()) {
            patiently(pump::step);
            if (pump.isIdle()) {
                Thread.sleep(IDLE_WAIT.toMillis());
            }
        }
    }

    private MirrorStatus status(
            Map<TopicPartition, Bounds> kafka, Map<String, Map<TopicPartition, CommittedOffset>> positions) {
        return MirrorStatus.of(pump.records(), topics.logs(), kafka, positions);
    }

    private record Readers(Map<String, Map<TopicPartition, CommittedOffset>> groups, Map<String, QueueCopy> queues) {}

    private Readers readers(boolean last) {
        if (groups == null) {
            return new Readers(Map.of(), Map.of());
        }
        KafkaCluster.Groups all = source.groups(false);
        Map<String, QueueCopy> shared =
                kafkaQueues.read(all.shareGroups(), topics.logs().keySet(), last);
        topics.confirm(Set.copyOf(topics.logs().keySet()));
        return new Readers(kafkaGroups.select(all, topics.logs().keySet()), shared);
    }

    private void place(Readers readers) {
        if (groups != null) {
            groups.place(readers.groups());
            queues.place(readers.queues());
            target.checkRetention(readers.queues(), report);
        }
    }

    private Map<String, Map<TopicPartition, CommittedOffset>> followGroups() {
        Readers readers = readers(false);
        place(readers);
        return readers.groups();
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
