package io.thalweg.cli.mirror;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TargetCluster;
import io.thalweg.cli.copy.TargetGroups;
import io.thalweg.cli.copy.TargetQueues;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.Progress;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredLogs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Keeps topics, logs and groups of the target in step with the source. Runs once. */
final class Mirror {

    private static final Duration ROUND = Duration.ofSeconds(2);

    /**
     * Settings and checkpoints are due less often: to describe a topic costs the source an entry in its metadata log,
     * and the target keeps every commit.
     */
    private static final int THOROUGH_EVERY = 15;

    /** Queue states are copied in every round up to this total size, and otherwise in the thorough rounds. */
    private static final int MAX_CHEAP_STATE_BYTES = 256 << 10;
    /** What the calls for one partition count as. */
    private static final int STATE_OVERHEAD_BYTES = 2 << 10;

    private static final int THREADS = 8;

    /** Few, because each thread can hold a large batch in the command's small heap. */
    private static final int RETRY_THREADS = 2;

    private static final long SHORTEST_REST_MILLIS = 20;
    private static final long LONGEST_REST_MILLIS = 1_000;

    /** Longer than a rest, because each retry of a write may read its batches again. */
    private static final long MAX_RETRY_BACKOFF_MILLIS = 5_000;

    private static final Duration SLOW_FAILURE = Duration.ofSeconds(3);

    private final ScheduledExecutorService pool = Executors.newScheduledThreadPool(THREADS);

    /** A log that was slow to fail, such as one that waits for replicas, runs here until it succeeds. */
    private final ScheduledExecutorService retryPool = Executors.newScheduledThreadPool(RETRY_THREADS);

    private final SourceCluster source;
    private final TargetCluster target;
    private final @Nullable Readers readers;
    private final @Nullable MirroredSchemas schemas;
    private final TopicChoice choice;
    private final MirroredLog.Rules rules;
    private final Terminal terminal;

    private final Map<UUID, TopicShape> topics = new ConcurrentHashMap<>();
    private final Map<UUID, List<MirroredLog>> logsByTopic = new HashMap<>();
    private final AtomicLong records = new AtomicLong();
    private final BlockingQueue<Throwable> firstFailure = new ArrayBlockingQueue<>(1);
    private final RetryNotes retryNotes;
    private final CopyReport report;
    private StoredLogs sourceLogs;
    private boolean statesAreCheap = true;

    /** @param readers null to leave out groups and queues */
    Mirror(
            SourceCluster source,
            TargetCluster target,
            @Nullable Readers readers,
            @Nullable MirroredSchemas schemas,
            TopicChoice choice,
            MirroredLog.Rules rules,
            CopyReport report,
            Terminal terminal) {
        this.report = report;
        this.source = source;
        this.target = target;
        this.readers = readers;
        this.schemas = schemas;
        this.choice = choice;
        this.rules = rules;
        this.terminal = terminal;
        this.retryNotes = new RetryNotes(terminal::note, System::nanoTime);
        this.sourceLogs = source.logs();
    }

    /** The groups and queues of the target. */
    record Readers(TargetGroups groups, TargetQueues queues, Admin admin) {}

    /** The groups and queues of the source at one time. */
    private record Positions(Map<String, Map<TopicPartition, CommittedOffset>> groups, Map<String, QueueCopy> queues) {
        int size() {
            return groups.size() + queues.size();
        }
    }

    /** What a run has done. */
    record Outcome(int topics, long records, int groups) {}

    /** Copies all that was acknowledged or committed before this call. */
    Outcome copyToEnd() {
        List<MirroredLog> logs = start();
        // With the start time of new copies, in case this run is interrupted.
        target.saveCheckpoints();
        Positions positions = positions(true);
        if (readers != null) {
            readers.queues().hold(positions.queues());
        }
        Set<UUID> failed = ConcurrentHashMap.newKeySet();
        try (Progress progress = terminal.progress("mirror", -1)) {
            Workers.each(logs, log -> {
                Runnable copy = () -> log.copyToEnd(count -> progress.to(records.addAndGet(count)));
                if (!report.tryTopic(log.name().partition().topic(), copy)) {
                    failed.add(log.name().topicId());
                }
            });
        }
        target.saveCheckpoints();
        withSchemas(MirroredSchemas::copy);
        failed.forEach(id -> target.forget(requireNonNull(topics.get(id))));
        place(positions, true);
        target.retrySettings(report);
        report.requireComplete();
        withSchemas(MirroredSchemas::endImport);
        return new Outcome(topics.size(), records.get(), positions.size());
    }

    /** Goes on until the process ends, or a failure that waiting does not mend. */
    void follow() throws InterruptedException {
        sourceLogs = sourceLogs.withoutRetries();
        target.disableLogRetries();
        try {
            List<MirroredLog> logs = start();
            patiently(this::holdScheduledQueues);
            logs.forEach(log -> schedule(pool, log, 0));
            terminal.note(
                    "mirroring " + topics.size() + " topics; if stopped, the next run resumes from the same position");
            for (long round = 1; ; round++) {
                Workers.rethrow(firstFailure.poll(ROUND.toMillis(), TimeUnit.MILLISECONDS));
                boolean thorough = round % THOROUGH_EVERY == 0;
                if (thorough || round == 1) {
                    patiently(target::saveCheckpoints);
                }
                patiently(() -> withSchemas(each -> each.follow(thorough)));
                patiently(() -> followTopics(thorough));
                boolean withSettings = thorough || round == 1;
                patiently(() -> place(positions(thorough || statesAreCheap), withSettings));
                if (thorough) {
                    patiently(() -> target.retrySettings(report));
                }
                report(thorough);
            }
        } finally {
            pool.shutdownNow();
            retryPool.shutdownNow();
        }
    }

    private List<MirroredLog> start() {
        List<MirroredLog> logs = adopt(source.topics(choice));
        withSchemas(MirroredSchemas::copy);
        return logs;
    }

    /** The target keeps an old job only if it knows the job's queue. The first round ends the hold. */
    private void holdScheduledQueues() {
        if (readers != null) {
            Map<String, QueueCopy> queues = new HashMap<>(source.queues(topics.values(), choice));
            queues.values().removeIf(queue -> !queue.isScheduled());
            readers.queues().hold(queues);
        }
    }

    private void followTopics(boolean thorough) {
        List<TopicShape> changed = changedTopics(thorough);
        // A new ACL reveals a topic and its subjects without a new revision of the registry.
        if (!changed.isEmpty() && (schemas == null || schemas.tryCopy())) {
            adopt(changed).forEach(log -> schedule(pool, log, 0));
        }
    }

    private void withSchemas(Consumer<MirroredSchemas> work) {
        if (schemas != null) {
            work.accept(schemas);
        }
    }

    private void report(boolean thorough) {
        long count = thorough ? records.getAndSet(0) : 0;
        if (count > 0) {
            terminal.note(Amount.count(count) + " more records copied");
        }
    }

    /** Prepares the target for these topics, and returns the logs that are new to this run. */
    private List<MirroredLog> adopt(List<TopicShape> changed) {
        if (!changed.isEmpty()) {
            target.prepare(changed);
        }
        List<MirroredLog> logs = new ArrayList<>();
        for (TopicShape topic : changed) {
            TopicShape before = topics.put(topic.id(), topic);
            List<MirroredLog> known = logsByTopic.computeIfAbsent(topic.id(), unused -> new ArrayList<>());
            known.forEach(log -> log.alter(topic));
            for (int index = before == null ? 0 : before.partitions(); index < topic.partitions(); index++) {
                LogName name = topic.log(index);
                var log = new MirroredLog(
                        sourceLogs, topic, index, requireNonNull(target.logs().get(name.partition())), rules);
                withSchemas(log::waitFor);
                known.add(log);
                logs.add(log);
            }
        }
        return logs;
    }

    private List<TopicShape> changedTopics(boolean thorough) {
        Map<UUID, TopicShape> unlisted = new HashMap<>(topics);
        List<String> names = new ArrayList<>();
        for (TopicSummary listed : source.logs().topics()) {
            TopicShape known = unlisted.remove(listed.topicId());
            if (choice.has(listed.name()) && (thorough || known == null || known.partitions() < listed.partitions())) {
                names.add(listed.name());
            }
        }
        for (TopicShape topic : unlisted.values()) {
            if (source.isDeleted(topic.log(0))) {
                topics.remove(topic.id());
                logsByTopic.remove(topic.id());
                target.forget(topic);
                terminal.note("topic " + topic.name() + " was deleted in the source; its copy is kept");
            }
        }
        return source.describe(names).stream()
                .filter(topic -> !topic.equals(topics.get(topic.id())))
                .toList();
    }

    private Positions positions(boolean withStates) {
        if (readers == null) {
            return new Positions(Map.of(), Map.of());
        }
        Map<String, QueueCopy> queues = source.queues(topics.values(), choice);
        if (withStates) {
            queues = source.withStates(queues, topics.values(), report::note);
            long bytes = queues.values().stream()
                    .flatMap(queue -> queue.states().values().stream())
                    .mapToLong(state ->
                            STATE_OVERHEAD_BYTES + (long) state.encoded().length())
                    .sum();
            statesAreCheap = bytes <= MAX_CHEAP_STATE_BYTES && target.shifted() == 0;
        }
        return new Positions(source.groups(topics.values()), queues);
    }

    private void place(Positions positions, boolean withSettings) {
        if (readers != null) {
            readers.groups().place(positions.groups());
            readers.queues().place(positions.queues());
            target.checkRetention(positions.queues(), report);
            if (withSettings) {
                source.groupSettings(positions.groups().keySet(), choice).copyTo(readers.admin(), report);
            }
        }
    }

    private void schedule(ScheduledExecutorService threads, MirroredLog log, long restMillis) {
        if (topics.containsKey(log.name().topicId())) {
            threads.schedule(() -> copySome(threads, log, restMillis), restMillis, TimeUnit.MILLISECONDS);
        }
    }

    /** A log that has nothing new, or that fails, is asked less and less often. */
    private void copySome(ScheduledExecutorService threads, MirroredLog log, long restedMillis) {
        long beganNanos = System.nanoTime();
        long rest = Math.max(SHORTEST_REST_MILLIS, 2 * restedMillis);
        try {
            long before = log.position();
            long copied = stepUnlessDeleted(log);
            records.addAndGet(copied);
            boolean advanced = copied > 0 || before >= 0 && log.position() > before;
            schedule(pool, log, advanced ? 0 : Math.min(rest, LONGEST_REST_MILLIS));
        } catch (RetriableException e) {
            boolean slow = System.nanoTime() - beganNanos > SLOW_FAILURE.toNanos();
            // An ordinary change of leader is over before it would be reported.
            if (slow || rest >= MAX_RETRY_BACKOFF_MILLIS) {
                retryNotes.report(e);
            }
            schedule(slow ? retryPool : threads, log, Math.min(rest, MAX_RETRY_BACKOFF_MILLIS));
        } catch (RuntimeException | Error e) {
            firstFailure.offer(e);
        }
    }

    private long stepUnlessDeleted(MirroredLog log) {
        try {
            return log.step();
        } catch (ThalwegException e) {
            if (e instanceof RetriableException || !source.isDeleted(log.name())) {
                throw e;
            }
            return 0;
        }
    }

    /** A cluster that is away is waited for, however long. */
    private void patiently(Runnable work) {
        try {
            work.run();
        } catch (RetriableException e) {
            retryNotes.report(e);
        }
    }
}
