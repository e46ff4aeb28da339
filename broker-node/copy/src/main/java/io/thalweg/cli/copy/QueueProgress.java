package io.thalweg.cli.copy;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.queue.QueueDescription;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.OffsetRun;
import io.thalweg.client.api.copy.QueueState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Imports the progress of one queue into the target. The target merges each import with what it has,
 * so only a reset in the source or a promotion can take the queue back. For one thread at a time.
 */
final class QueueProgress {
    /** @param readPosition in the target */
    private record Sent(QueueState state, long readPosition) {}

    private final ThalwegClient target;
    private final String name;
    private final CopyReport report;
    private final Map<LogName, Sent> sent = new HashMap<>();
    /** The target's start offsets after the last import, where it had no progress of its own. */
    private final Map<TopicPartition, Long> placedStarts = new HashMap<>();

    QueueProgress(ThalwegClient target, String name, CopyReport report) {
        this.target = target;
        this.name = name;
        this.report = report;
    }

    /** @param exactly whether to discard the target's own progress */
    void place(QueueCopy queue, Map<TopicPartition, TargetLog> logs, boolean exactly) {
        Map<TargetLog, Sent> due = due(queue, logs);
        if (due.isEmpty()) {
            return;
        }
        QueueDescription present = describe();
        // A state without the keys of its records cannot keep them in order.
        boolean lacksKeys = isOrdered(present.settings()) && !isOrdered(queue.settings());
        Map<TopicPartition, Long> starts = present.startOffsets();
        Set<TopicPartition> followed = new HashSet<>();
        try {
            due.forEach((log, next) -> {
                TopicPartition partition = log.name().partition();
                long start = starts.getOrDefault(partition, -1L);
                if (exactly) {
                    overwrite(log, next, start, lacksKeys);
                } else if (follow(log, next, start, lacksKeys)) {
                    followed.add(partition);
                }
            });
        } finally {
            // Also after a failure in a later partition, because these are no longer due.
            if (!followed.isEmpty()) {
                Map<TopicPartition, Long> after = new HashMap<>(describe().startOffsets());
                after.keySet().retainAll(followed);
                placedStarts.putAll(after);
            }
        }
    }

    /** A cut with only a start offset leaves the finished jobs of an earlier cut, unless the queue is beyond it. */
    private void overwrite(TargetLog log, Sent next, long start, boolean lacksKeys) {
        send(log, next, !next.state().encoded().isEmpty() || start > next.readPosition(), lacksKeys);
        if (start > next.readPosition()) {
            long to = log.translate(next.state().startOffset());
            report.note(TargetGroups.setBack("queue", name, log.name(), start, to));
        }
    }

    /** Imports the state of one partition. Returns false if the target has progress of its own there. */
    private boolean follow(TargetLog log, Sent next, long start, boolean lacksKeys) {
        TopicPartition partition = log.name().partition();
        boolean untouched = Objects.equals(placedStarts.get(partition), start);
        boolean replace = untouched && wasReset(sent.get(log.name()), next);
        boolean ahead = (!replace && start > next.readPosition()) || send(log, next, replace, lacksKeys);
        // A start offset alone, or a state that ends with the copy, is behind even an earlier import.
        boolean comparable = next.state().readPosition() <= log.checkpoint().done()
                && (!next.state().encoded().isEmpty() || (!untouched && start > next.readPosition()));
        sent.put(log.name(), next);
        if (ahead && comparable) {
            report.note(TargetGroups.ahead("queue", name));
            placedStarts.remove(partition);
            return false;
        }
        return true;
    }

    private Map<TargetLog, Sent> due(QueueCopy queue, Map<TopicPartition, TargetLog> logs) {
        Map<TargetLog, Sent> due = new HashMap<>();
        Set<LogName> current = new HashSet<>();
        queue.startOffsets().forEach((partition, start) -> {
            TargetLog log = logs.get(partition);
            if (log == null) {
                return;
            }
            current.add(log.name());
            Sent before = sent.get(log.name());
            QueueState state = queue.states().get(partition);
            if (state == null) {
                state = before != null && before.state().startOffset() == start
                        ? before.state()
                        : new QueueState(
                                start,
                                start,
                                before == null ? 0 : before.state().epoch(),
                                "");
            }
            var next = new Sent(state, log.translate(state.readPosition()));
            if (!next.equals(before)) {
                due.put(log, next);
            }
        });
        sent.keySet().retainAll(current);
        placedStarts.keySet().retainAll(current.stream().map(LogName::partition).collect(Collectors.toSet()));
        return due;
    }

    private static boolean wasReset(@Nullable Sent before, Sent next) {
        return before != null
                && (next.state().startOffset() < before.state().startOffset()
                        || (before.state().epoch() != 0
                                && before.state().epoch() != next.state().epoch()));
    }

    /** Returns whether the target was ahead. */
    private boolean send(TargetLog log, Sent next, boolean replace, boolean lacksKeys) {
        TopicPartition partition = log.name().partition();
        boolean detailed = !next.state().encoded().isEmpty();
        if (detailed && lacksKeys) {
            report.note(QueueCopy.startOnly(name, partition, "it has order=key only in the target"));
        } else if (detailed) {
            try {
                List<OffsetRun> runs = log.runs(next.state().startOffset(), Long.MAX_VALUE);
                return target.copying().importQueue(name, log.name(), next.state(), runs, next.readPosition(), replace);
            } catch (ThalwegException e) {
                if (e.reason() != ErrorReason.CORRUPT_BATCH && e.reason() != ErrorReason.INVALID_REQUEST) {
                    throw e;
                }
                report.note(QueueCopy.startOnly(name, partition, String.valueOf(e.getMessage())));
            }
        }
        long start = log.translate(next.state().startOffset());
        return target.copying().importQueue(name, log.name(), QueueState.at(start), List.of(), start, replace);
    }

    private static boolean isOrdered(Map<String, String> settings) {
        return "key".equals(settings.get("order"));
    }

    private QueueDescription describe() {
        return Workers.await(target.admin().queues().describeStored(name));
    }
}
