package io.thalweg.cli.copy;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.Copying;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.OffsetRun;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.listener.FinishedOffsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * Puts groups of the target where they stand in the source. Only {@link #placeExactly} takes back a group that has read
 * on in the target.
 */
public final class TargetGroups {

    /** Begins the metadata that {@code FinishedOffsets} writes. */
    private static final String FINISHED_OFFSETS = "finished:";

    private record Key(String group, LogName log) {}

    /** @param done where the copy ended then, if the position was ahead of it */
    private record Placed(CommittedOffset source, long done, CommittedOffset target) {}

    /** The leader epochs of the source. A recovery may have given the offsets of finished records to newer ones. */
    public interface History {
        /** For a source whose epochs are unknown. */
        History UNKNOWN = (partition, offset, epoch) -> false;

        /** For positions that have passed {@link TargetGroups#confirm}. */
        History CONFIRMED = (partition, offset, epoch) -> true;

        /** Returns true only if no record up to the offset has a newer leader epoch than this one. */
        boolean isNoNewer(TopicPartition partition, long offset, long epoch);
    }

    /** The positions of the groups in the target. */
    public interface Positions {

        Map<TopicPartition, CommittedOffset> get(String group, Map<String, UUID> topics);

        void set(String group, Map<TopicPartition, CommittedOffset> positions, Map<String, UUID> topics);
    }

    private record OfConsumerGroups(Copying target) implements Positions {

        @Override
        public Map<TopicPartition, CommittedOffset> get(String group, Map<String, UUID> topics) {
            return target.positions(group, topics);
        }

        @Override
        public void set(String group, Map<TopicPartition, CommittedOffset> positions, Map<String, UUID> topics) {
            target.place(group, positions, topics);
        }
    }

    private final Positions target;
    private final Map<TopicPartition, TargetLog> logs;
    private final History history;
    private final CopyReport report;
    private final Map<Key, Placed> placed = new ConcurrentHashMap<>();

    /** @param logs by the partition of the source */
    public TargetGroups(Copying target, Map<TopicPartition, TargetLog> logs, History history, CopyReport report) {
        this(new OfConsumerGroups(target), logs, history, report);
    }

    public TargetGroups(Positions target, Map<TopicPartition, TargetLog> logs, History history, CopyReport report) {
        this.target = target;
        this.logs = logs;
        this.history = history;
        this.report = report;
    }

    public void place(Map<String, Map<TopicPartition, CommittedOffset>> groups) {
        placed.keySet().removeIf(key -> !groups.containsKey(key.group()));
        report.tryEach("group", groups, (group, positions) -> place(group, positions, false));
    }

    /** For a promotion: whatever the target has in these partitions, the groups continue at these positions. */
    public void placeExactly(Map<String, Map<TopicPartition, CommittedOffset>> groups) {
        placed.clear();
        report.tryEach("group", groups, (group, positions) -> place(group, positions, true));
    }

    /**
     * Follows the resets and deletions between two cuts, and returns the groups that they concern. A mirror calls this
     * before it stores the later cut. A position above the stored cut is thus always the target's own progress, also
     * after a restart. A group that has such a position is left alone in all partitions.
     *
     * @param delete deletes a group unless it has offsets in other partitions than these, and returns whether it did
     */
    public Set<String> takeBack(
            Map<String, Map<TopicPartition, CommittedOffset>> before,
            Map<String, Map<TopicPartition, CommittedOffset>> after,
            BiPredicate<String, Set<TopicPartition>> delete) {
        Map<String, Set<TopicPartition>> lowered = new TreeMap<>();
        before.forEach((group, positions) -> positions.forEach((partition, old) -> {
            CommittedOffset next = after.getOrDefault(group, Map.of()).get(partition);
            if (logs.containsKey(partition) && (next == null || isBefore(next, old))) {
                lowered.computeIfAbsent(group, unused -> new HashSet<>()).add(partition);
            }
        }));
        report.tryEach(
                "group",
                lowered,
                (group, partitions) -> rewind(
                        group,
                        partitions,
                        requireNonNull(before.get(group)),
                        after.getOrDefault(group, Map.of()),
                        delete));
        return lowered.keySet();
    }

    static boolean isBefore(CommittedOffset next, CommittedOffset old) {
        return next.offset() < old.offset() || endOf(next) < endOf(old);
    }

    private void rewind(
            String group,
            Set<TopicPartition> lowered,
            Map<TopicPartition, CommittedOffset> before,
            Map<TopicPartition, CommittedOffset> after,
            BiPredicate<String, Set<TopicPartition>> delete) {
        Map<String, UUID> ids = new HashMap<>();
        before.keySet().stream()
                .filter(logs::containsKey)
                .forEach(partition ->
                        ids.put(partition.topic(), log(partition).name().topicId()));
        Map<TopicPartition, CommittedOffset> present = new HashMap<>(target.get(group, ids));
        if (present.entrySet().stream().anyMatch(now -> hasReadOn(now.getKey(), now.getValue(), before))) {
            report.note(ahead("group", group));
            present.clear();
        }
        present.keySet().retainAll(lowered);
        Map<TopicPartition, CommittedOffset> wanted = new HashMap<>();
        present.forEach((partition, now) -> {
            TargetLog log = log(partition);
            CommittedOffset next = after.get(partition);
            // One offset cannot be deleted. From the start of the log, the group skips nothing.
            CommittedOffset lower =
                    next == null ? CommittedOffset.of(log.logStart()) : translate(group, partition, next, log);
            // The output of a higher position may still be staged.
            wanted.put(partition, lower.offset() <= now.offset() ? lower : CommittedOffset.of(now.offset()));
        });
        if (!wanted.isEmpty() && !(after.isEmpty() && delete.test(group, wanted.keySet()))) {
            target.set(group, wanted, ids);
        }
        lowered.forEach(partition -> placed.remove(new Key(group, log(partition).name())));
    }

    private boolean hasReadOn(TopicPartition partition, CommittedOffset now, Map<TopicPartition, CommittedOffset> cut) {
        TargetLog log = logs.get(partition);
        CommittedOffset copied = cut.get(partition);
        return log != null && copied != null && now.offset() > log.translate(copied.offset());
    }

    private TargetLog log(TopicPartition partition) {
        return requireNonNull(logs.get(partition));
    }

    private void place(String group, Map<TopicPartition, CommittedOffset> positions, boolean exactly) {
        Map<Key, Placed> changed = changed(group, positions);
        if (changed.isEmpty()) {
            return;
        }
        Map<String, UUID> ids = new HashMap<>();
        changed.keySet()
                .forEach(key -> ids.put(key.log().partition().topic(), key.log().topicId()));
        Map<TopicPartition, CommittedOffset> present = target.get(group, ids);
        Map<TopicPartition, CommittedOffset> wanted = new HashMap<>();
        changed.forEach((key, next) -> {
            CommittedOffset now = present.get(key.log().partition());
            Placed before = placed.get(key);
            if (now == null || (before != null && before.target().equals(now))) {
                wanted.put(key.log().partition(), next.target());
                return;
            }
            CommittedOffset merged = exactly ? next.target() : merge(now, next.target());
            if (!merged.equals(now)) {
                wanted.put(key.log().partition(), merged);
            }
            if (now.offset() > merged.offset()) {
                report.note(setBack("group", group, key.log(), now.offset(), merged.offset()));
            } else if (now.offset() > next.target().offset() && next.done() == Long.MAX_VALUE) {
                report.note(ahead("group", group));
            }
        });
        target.set(group, wanted, ids);
        placed.putAll(changed);
    }

    static String setBack(String kind, String group, LogName log, long from, long to) {
        return kind + " " + Words.printable(group) + " was ahead of the cut in " + log
                + ", and is set back from offset " + from + " to " + to;
    }

    static String ahead(String kind, String group) {
        return kind + " " + Words.printable(group) + " is ahead in the target and is not rewound; use `thalweg " + kind
                + " reset` to move it";
    }

    /** Returns the higher position, with the records that a listener has finished in either cluster. */
    private static CommittedOffset merge(CommittedOffset present, CommittedOffset copied) {
        CommittedOffset higher = present.offset() < copied.offset() ? copied : present;
        if (!higher.metadata().isEmpty() && !higher.metadata().startsWith(FINISHED_OFFSETS)) {
            return higher;
        }
        FinishedOffsets all = FinishedOffsets.of(present);
        FinishedOffsets added = FinishedOffsets.of(copied);
        added.ranges().forEach((start, end) -> all.add(start, end, added.leaderEpoch()));
        return all.commitAt(higher.offset(), higher.leaderEpoch());
    }

    /** Leader epochs of the source mean nothing here. Ranges end with the copy, because other records may follow it. */
    private CommittedOffset translate(String group, TopicPartition partition, CommittedOffset position, TargetLog log) {
        long end = Math.min(endOf(position), log.checkpoint().recordsEnd());
        long offset = log.translate(position.offset());
        if (!position.metadata().startsWith(FINISHED_OFFSETS)) {
            return new CommittedOffset(offset, -1, position.metadata());
        }
        if (end <= position.offset()) {
            return CommittedOffset.of(offset);
        }
        FinishedOffsets finished = FinishedOffsets.of(position);
        if (!history.isNoNewer(partition, end - 1, finished.leaderEpoch())) {
            report.note(unconfirmed(group, partition));
            return CommittedOffset.of(offset);
        }
        long epoch = log.readKept(log.translate(end - 1)).stream()
                .mapToLong(StoredBatch::leaderEpoch)
                .max()
                .orElse(-1);
        FinishedOffsets copied = FinishedOffsets.none();
        for (OffsetRun run : log.runs(position.offset(), end)) {
            long limit = Math.min(end, run.end());
            finished.ranges()
                    .forEach((from, to) -> copied.add(
                            Math.max(from, run.start()) + run.shift(), Math.min(to, limit) + run.shift(), epoch));
        }
        return copied.commitAt(offset, -1);
    }

    /** Drops the finished ranges that the history does not confirm, so that placing the rest needs no source. */
    public static ReaderPositions confirm(ReaderPositions positions, History history, CopyReport report) {
        Map<String, Map<TopicPartition, CommittedOffset>> groups = new TreeMap<>();
        positions.groups().forEach((group, offsets) -> groups.put(group, new HashMap<>(offsets)));
        groups.forEach((group, offsets) -> offsets.replaceAll((partition, position) -> {
            long end = endOf(position);
            if (end <= position.offset()
                    || history.isNoNewer(
                            partition, end - 1, FinishedOffsets.of(position).leaderEpoch())) {
                return position;
            }
            report.note(unconfirmed(group, partition));
            return CommittedOffset.of(position.offset());
        }));
        return new ReaderPositions(groups, positions.queues(), positions.settings());
    }

    private static String unconfirmed(String group, TopicPartition partition) {
        return "group " + Words.printable(group) + " repeats the records of " + partition
                + " that it finished out of order, because their leader epoch cannot be confirmed";
    }

    /** The offset after the last finished record. */
    private static long endOf(CommittedOffset position) {
        Map.Entry<Long, Long> last = FinishedOffsets.of(position).ranges().lastEntry();
        return last == null ? position.offset() : last.getValue();
    }

    private Map<Key, Placed> changed(String group, Map<TopicPartition, CommittedOffset> positions) {
        Map<Key, Placed> changed = new HashMap<>();
        positions.forEach((partition, position) -> {
            TargetLog log = logs.get(partition);
            if (log == null) {
                return;
            }
            var key = new Key(group, log.name());
            Checkpoint reached = log.checkpoint();
            long done = endOf(position) <= reached.done() ? Long.MAX_VALUE : reached.targetEnd();
            Placed before = placed.get(key);
            if (before == null || !before.source().equals(position) || before.done() != done) {
                changed.put(key, new Placed(position, done, translate(group, partition, position, log)));
            }
        });
        return changed;
    }
}
