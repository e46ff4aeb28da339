package io.thalweg.cli.copy;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.group.OffsetPlan;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import io.thalweg.client.api.admin.queue.QueueDescription;
import io.thalweg.client.api.copy.QueueState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Gives the target the queues of a source, with their settings and progress. */
public final class TargetQueues {
    private static final String DELIVERY_LIMIT = "share.delivery.count.limit";

    private final ThalwegClient client;
    private final Admin admin;
    private final Map<TopicPartition, TargetLog> logs;
    private final boolean overwrite;
    private final CopyReport report;

    /** The settings that each queue was last given. */
    private final Map<String, Wanted> configured = new ConcurrentHashMap<>();

    private final Map<String, QueueProgress> progress = new ConcurrentHashMap<>();
    private final Set<String> placed = ConcurrentHashMap.newKeySet();

    /** @param copiedDeadLetterTopic the name of the dead-letter topic's copy; null if it is not copied */
    private record Wanted(
            Map<String, String> settings, @Nullable String copiedDeadLetterTopic) {}

    /**
     * @param logs by the partition of the source
     * @param overwrite whether a queue that exists in the target gets the source's settings
     */
    public TargetQueues(
            ThalwegClient client, Map<TopicPartition, TargetLog> logs, boolean overwrite, CopyReport report) {
        this.client = client;
        this.admin = client.admin();
        this.logs = logs;
        this.overwrite = overwrite;
        this.report = report;
    }

    /** Returns those of these queues that have members in the target. */
    public List<String> withMembers(Set<String> names) {
        return Workers.await(admin.queues().listNames()).stream()
                .filter(names::contains)
                .filter(name -> !Workers.await(admin.queues().describeStored(name))
                        .members()
                        .isEmpty())
                .toList();
    }

    /** Keeps running workers away from the logs that are still empty, until {@link #place} has marked finished jobs. */
    public void hold(Map<String, QueueCopy> queues) {
        report.tryEach("queue", queues, (name, queue) -> {
            configure(name, queue.settings());
            for (TopicPartition partition : queue.startOffsets().keySet()) {
                TargetLog log = logs.get(partition);
                if (log != null && client.copying().ends(log.name()).logEnd() == 0) {
                    client.copying().holdQueue(name, log.name());
                }
            }
        });
    }

    /** As {@link TargetGroups#takeBack}. The next {@link #place} adds the jobs that are finished out of order. */
    public Set<String> takeBack(
            Map<String, QueueCopy> before, Map<String, QueueCopy> after, Predicate<String> isVisible) {
        Map<String, Set<TopicPartition>> lowered = new TreeMap<>();
        before.forEach((name, old) -> old.startOffsets().keySet().stream()
                .filter(partition -> logs.containsKey(partition) && wasReset(old, after.get(name), partition))
                .forEach(partition ->
                        lowered.computeIfAbsent(name, unused -> new HashSet<>()).add(partition)));
        lowered.keySet().removeIf(name -> !after.containsKey(name) && !isVisible.test(name));
        report.tryEach(
                "queue",
                lowered,
                (name, partitions) -> rewind(name, partitions, requireNonNull(before.get(name)), after.get(name)));
        return lowered.keySet();
    }

    static boolean wasReset(QueueCopy old, @Nullable QueueCopy next, TopicPartition partition) {
        if (next == null
                || next.startOffsets().getOrDefault(partition, -1L)
                        < old.startOffsets().getOrDefault(partition, 0L)) {
            return true;
        }
        QueueState before = old.states().get(partition);
        QueueState after = next.states().get(partition);
        return before != null && after != null && before.epoch() != 0 && before.epoch() != after.epoch();
    }

    private void rewind(String name, Set<TopicPartition> partitions, QueueCopy old, @Nullable QueueCopy next) {
        Map<TopicPartition, Long> present = startOffsets(name);
        if (present.entrySet().stream().anyMatch(now -> hasReadOn(now.getKey(), now.getValue(), old))) {
            report.note(TargetGroups.ahead("queue", name));
            progress.remove(name);
            return;
        }
        Map<TopicPartition, Long> wanted = new HashMap<>();
        for (TopicPartition partition : partitions) {
            TargetLog log = requireNonNull(logs.get(partition));
            Long now = present.get(partition);
            Long start = next == null ? null : next.startOffsets().get(partition);
            if (now != null) {
                wanted.put(partition, Math.min(now, start == null ? log.logStart() : log.translate(start)));
            }
        }
        if (next == null && !wanted.isEmpty() && wanted.size() == present.size()) {
            Workers.await(admin.queues().delete(name, false));
            configured.remove(name);
        } else {
            wanted.forEach((partition, start) -> client.copying()
                    .importQueue(
                            name,
                            requireNonNull(logs.get(partition)).name(),
                            QueueState.at(start),
                            List.of(),
                            start,
                            true));
        }
        progress.remove(name);
    }

    private boolean hasReadOn(TopicPartition partition, long now, QueueCopy cut) {
        TargetLog log = logs.get(partition);
        Long start = cut.startOffsets().get(partition);
        if (log == null || start == null) {
            return false;
        }
        QueueState copied = cut.states().getOrDefault(partition, QueueState.at(start));
        return now > log.translate(copied.readPosition()) && now > log.logStart();
    }

    /** Empty if the target has no such queue. */
    public Map<TopicPartition, Long> startOffsets(String name) {
        try {
            return Workers.await(admin.queues().describeStored(name)).startOffsets();
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.GROUP_NOT_FOUND) {
                throw e;
            }
            return Map.of();
        }
    }

    /** As {@link TargetGroups#placeExactly}. */
    public void placeExactly(Map<String, QueueCopy> queues) {
        progress.clear();
        place(queues, true);
    }

    public void place(Map<String, QueueCopy> queues) {
        place(queues, false);
    }

    private void place(Map<String, QueueCopy> queues, boolean exactly) {
        configured.keySet().retainAll(queues.keySet());
        progress.keySet().retainAll(queues.keySet());
        placed.clear();
        report.tryEach("queue", queues, (name, queue) -> {
            configure(name, queue.settings());
            progress.computeIfAbsent(name, unused -> new QueueProgress(client, name, report))
                    .place(queue, logs, exactly);
            placed.add(name);
        });
    }

    /** Whether the last {@link #place} has imported the states of all these queues. */
    public boolean isComplete(Set<String> names) {
        return placed.containsAll(names);
    }

    private void configure(String name, Map<String, String> source) {
        String deadLetterTopic = source.getOrDefault(QueueAdmin.DEAD_LETTER_TOPIC, "");
        TargetLog copy = deadLetterTopic.isEmpty() ? null : logs.get(new TopicPartition(deadLetterTopic, 0));
        var wanted =
                new Wanted(source, copy == null ? null : copy.name().partition().topic());
        if (wanted.equals(configured.get(name))) {
            return;
        }
        Map<String, String> settings = new HashMap<>(source);
        if (copy != null) {
            settings.put(QueueAdmin.DEAD_LETTER_TOPIC, copy.name().partition().topic());
        }
        try {
            createOrUpdate(name, settings);
        } catch (ThalwegException e) {
            if (deadLetterTopic.isEmpty() || !isRejection(e)) {
                throw e;
            }
            // With a limit and without the topic, the queue would drop records.
            settings.put(QueueAdmin.DEAD_LETTER_TOPIC, "");
            settings.put(DELIVERY_LIMIT, "auto");
            createOrUpdate(name, settings);
            report.note("queue " + Words.printable(name)
                    + " is copied without a dead-letter topic and a delivery limit, so it retries failing"
                    + " jobs until you run `thalweg queue alter --dead-letter-topic`: "
                    + e.getMessage());
        }
        configured.put(name, wanted);
    }

    private static boolean isRejection(ThalwegException failure) {
        return failure.reason() == ErrorReason.INVALID_CONFIG || failure.reason() == ErrorReason.FORBIDDEN;
    }

    private void createOrUpdate(String name, Map<String, String> settings) {
        if (Workers.await(admin.queues().create(name, settings))) {
            return;
        }
        QueueDescription found = Workers.await(admin.queues().describeStored(name));
        QueueCopy present = QueueCopy.of(found);
        Map<String, String> changed = new TreeMap<>(settings);
        changed.entrySet().removeAll(present.settings().entrySet());
        if (changed.isEmpty()) {
            return;
        }
        String kept = "queue " + Words.printable(name) + " exists in the target and keeps its values of "
                + Words.printable(String.join(", ", changed.keySet()))
                + ", so its jobs may be scheduled, ordered or retried differently";
        // A worker that polls the target creates such a queue, whose settings nobody has chosen.
        boolean fresh = found.storedSettings().equals(ShareSettingCatalogue.NATIVE_DEFAULTS)
                && present.startOffsets().values().stream().allMatch(offset -> offset == 0);
        if (!overwrite && !fresh) {
            report.note(kept);
            return;
        }
        try {
            alter(name, changed, present);
        } catch (ThalwegException e) {
            if (!isRejection(e)
                    || !changed.getOrDefault(QueueAdmin.DEAD_LETTER_TOPIC, "").isEmpty()) {
                throw e;
            }
            report.fail(kept, e);
        }
    }

    private void alter(String name, Map<String, String> changed, QueueCopy present) {
        try {
            Workers.await(admin.queues().alter(name, changed, Set.of()));
        } catch (ThalwegException e) {
            Map<TopicPartition, Long> starts = new HashMap<>(present.startOffsets());
            starts.keySet().retainAll(logs.keySet());
            if (e.reason() != ErrorReason.GROUP_NOT_EMPTY || starts.isEmpty()) {
                throw e;
            }
            // The unfinished records of an earlier import prevent a change of order. The next import replaces them.
            Workers.await(admin.queues().applyReset(new OffsetPlan(name, Map.of(), starts), false));
            progress.remove(name);
            report.note(
                    "queue " + Words.printable(name) + " has another order in the source, so it repeats the jobs above"
                            + " its start offsets that were finished only in the target");
            Workers.await(admin.queues().alter(name, changed, Set.of()));
        }
    }
}
