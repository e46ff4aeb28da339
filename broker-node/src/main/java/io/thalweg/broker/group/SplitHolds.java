package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.SplitGate;
import io.thalweg.broker.coordinator.SplitGate.Fence;
import io.thalweg.broker.coordinator.SplitGate.Hold;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.FenceQuestion.Fetches;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Split;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that the {@link SplitGate} keeps from the members of one group. The group has passed a fence if:
 *
 * <ul>
 *   <li>its committed offset in the parent has reached the fence;
 *   <li>the parent's leader finds no record between that offset and the fence, as after aborts, retention or
 *       compaction;
 *   <li>its members are about to begin at the parent's end, or the leader has seen a Kafka client begin there. The
 *       children then begin where they ended when they were first held; or
 *   <li>a member that may never commit has owned the parent for {@link #UNCOMMITTED_MILLIS} without a commit,
 *       and without a fetch below the fence that its leader knows of.
 * </ul>
 *
 * <p>A fence stays passed until the group has no members, and only then can its offsets be reset. Nothing is stored: a
 * new coordinator concludes from the assignments which fences were passed. Used by one thread.
 */
public final class SplitHolds {

    public static final long UNCOMMITTED_MILLIS = 60_000;

    /** A hold counts as stalled when the committed offset in the awaited partition has not moved for this long. */
    public static final long STALL_MILLIS = 60_000;

    private static final long MAX_QUESTION_INTERVAL_MILLIS = 10_000;
    /** How long a first commit waits for the leader to tell where a Kafka client began. */
    private static final long BEGINNING_MILLIS = 3_000;

    private static final long NEVER = Long.MAX_VALUE;

    /** The state for tools. */
    public record Summary(List<Hold> holds, int stalled) {
        public static final Summary NONE = new Summary(List.of(), 0);
    }

    /** The progress toward one fence. */
    private static final class Wait {
        private long position = -1;
        private long movedAtMillis;
        private long askAtMillis;
        private long ownedSinceMillis = NEVER;
        private long quietSinceMillis;
        private long askedOwnedMillis = -1;
        private boolean beginning;
        private boolean fetchesBelow;
        private boolean readBelow;
        private boolean stalled;
    }

    private final Supplier<Set<PartitionId>> owned;
    private final Function<PartitionId, FenceQuestion.@Nullable Client> kafkaOwners;

    /** Where the held partitions without a committed offset ended when their leaders were first asked. */
    private final Map<PartitionId, Long> ends = new HashMap<>();

    private final Set<Fence> passed = new HashSet<>();
    private final Map<Fence, Wait> waits = new LinkedHashMap<>();
    private List<Hold> holds = List.of();
    private ReadingHabits habits = ReadingHabits.UNKNOWN;

    /** @param owned returns the partitions that members may be processing */
    public SplitHolds(
            Supplier<Set<PartitionId>> owned, Function<PartitionId, FenceQuestion.@Nullable Client> kafkaOwners) {
        this.kafkaOwners = kafkaOwners;
        this.owned = owned;
    }

    /** The member that joined last speaks for the group. */
    void declare(ReadingHabits declared) {
        habits = declared;
    }

    /** The group has no members. */
    public void clear() {
        passed.clear();
        waits.clear();
        ends.clear();
        holds = List.of();
        habits = ReadingHabits.UNKNOWN;
    }

    /**
     * Returns the partitions that no member may get.
     *
     * @param topics the subscribed topics that have splits
     */
    public Set<PartitionId> decide(
            Collection<TopicShape> topics, Function<PartitionId, @Nullable CommittedOffset> offsets) {
        Set<PartitionId> taken = topics.isEmpty() ? Set.of() : owned.get();
        Set<Fence> current = new HashSet<>();
        List<Hold> found = new ArrayList<>();
        for (TopicShape topic : topics) {
            topic.partitionIds().forEach(partition -> {
                for (Fence fence : SplitGate.fencesOf(topic, partition.index())) {
                    current.add(fence);
                    boolean skipped = habits.startsAtLatest()
                            && !taken.contains(fence.parent())
                            && !isPosition(offsets.apply(fence.parent()));
                    if (skipped || taken.contains(partition)) {
                        passed.add(fence);
                    }
                }
            });
            for (int index = 0; index < topic.partitions(); index++) {
                Hold hold = SplitGate.holdOf(topic, index, fence -> hasPassed(fence, offsets.apply(fence.parent())));
                if (hold != null) {
                    found.add(hold);
                }
            }
        }
        holds = List.copyOf(found);
        passed.retainAll(current);
        waits.keySet().retainAll(holds.stream().map(Hold::fence).collect(Collectors.toSet()));
        holds.forEach(hold -> waits.computeIfAbsent(hold.fence(), fence -> {
            var wait = new Wait();
            wait.beginning = !isPosition(offsets.apply(fence.parent())) && !isPosition(offsets.apply(hold.partition()));
            return wait;
        }));
        Set<PartitionId> held = holds.stream().map(Hold::partition).collect(Collectors.toSet());
        ends.keySet().retainAll(held);
        return held;
    }

    /**
     * Follows the group's progress; call about once per second.
     *
     * @param questions receives those for the leaders, whose answers go to {@link #onAnswers}
     * @return whether a fence was passed, so that the caller must {@link #decide} again
     */
    public boolean onTick(
            Function<PartitionId, @Nullable CommittedOffset> offsets, long nowMillis, Set<FenceQuestion> questions) {
        if (waits.isEmpty()) {
            return false;
        }
        Set<PartitionId> taken = owned.get();
        boolean released = false;
        for (Map.Entry<Fence, Wait> entry : waits.entrySet()) {
            Fence fence = entry.getKey();
            Wait wait = entry.getValue();
            CommittedOffset offset = offsets.apply(fence.parent());
            follow(wait, offset == null ? 0 : Math.max(0, offset.offset()), nowMillis);
            if (!fence.isSet()) {
                continue;
            }
            boolean isOwned = taken.contains(fence.parent());
            if (wait.beginning && (isOwned || isPosition(offset))) {
                long ownedMillis = nowMillis - Math.min(wait.ownedSinceMillis, nowMillis);
                wait.beginning =
                        !wait.readBelow && ownedMillis < BEGINNING_MILLIS && kafkaOwners.apply(fence.parent()) != null;
            }
            boolean counts = isOwned && (wait.beginning || mayNeverCommit(offset));
            wait.ownedSinceMillis = counts ? Math.min(wait.ownedSinceMillis, nowMillis) : NEVER;
            if (!counts || wait.fetchesBelow || wait.ownedSinceMillis == nowMillis) {
                wait.quietSinceMillis = nowMillis;
            }
            if (nowMillis - wait.quietSinceMillis >= UNCOMMITTED_MILLIS) {
                passed.add(fence);
            }
            if (hasPassed(fence, offset)) {
                released = true;
            } else if (nowMillis >= wait.askAtMillis || (counts && wait.beginning)) {
                long ownedMillis = counts ? nowMillis - wait.ownedSinceMillis : 0;
                wait.askedOwnedMillis = ownedMillis;
                var owner = counts ? kafkaOwners.apply(fence.parent()) : null;
                questions.add(new FenceQuestion(fence, wait.position, owner, ownedMillis));
                wait.askAtMillis =
                        nowMillis + Math.min((nowMillis - wait.movedAtMillis) / 2, MAX_QUESTION_INTERVAL_MILLIS);
            }
        }
        for (Hold hold : holds) {
            if (!ends.containsKey(hold.partition()) && !isPosition(offsets.apply(hold.partition()))) {
                questions.add(endOf(hold.partition()));
            }
        }
        return released;
    }

    private static FenceQuestion endOf(PartitionId partition) {
        return new FenceQuestion(new Fence(partition, Split.UNSET), 0, null, 0);
    }

    private static void follow(Wait wait, long position, long nowMillis) {
        if (position != wait.position) {
            // A group that is moving needs no question.
            wait.askAtMillis = wait.position < 0 ? nowMillis : nowMillis + 1;
            wait.position = position;
            wait.movedAtMillis = nowMillis;
        }
        wait.stalled = nowMillis - wait.movedAtMillis >= STALL_MILLIS;
    }

    /**
     * Takes the answers of leaders, and returns whether the caller must {@link #decide} again.
     *
     * @param starts receives offsets that the caller must commit before that
     */
    public boolean onAnswers(
            Map<FenceQuestion, FenceQuestion.Answer> answers,
            Function<PartitionId, @Nullable CommittedOffset> offsets,
            Map<PartitionId, CommittedOffset> starts) {
        if (holds.isEmpty()) {
            return false;
        }
        for (Hold hold : holds) {
            FenceQuestion.Answer answer = answers.get(endOf(hold.partition()));
            if (answer != null && answer.end() >= 0) {
                ends.putIfAbsent(hold.partition(), answer.end());
            }
        }
        int before = passed.size();
        answers.forEach((question, answer) -> {
            Fence fence = question.fence();
            Wait wait = waits.get(fence);
            if (wait == null || !fence.isSet() || wait.position != question.position()) {
                return;
            }
            if (question.owner() != null && question.owner().equals(kafkaOwners.apply(fence.parent()))) {
                wait.fetchesBelow = answer.fetches() == Fetches.BELOW_FENCE;
                wait.readBelow |= wait.fetchesBelow || answer.fetches() == Fetches.PASSED_FENCE;
                // The question may be another group's, which has owned the partition for longer.
                boolean own = wait.askedOwnedMillis == question.ownedMillis();
                if (own && answer.fetches() == Fetches.BEGAN_AT_END && !wait.readBelow) {
                    beginAtEnds(fence, offsets, starts);
                }
            }
            if (answer.drained()) {
                passed.add(fence);
            }
        });
        return passed.size() > before;
    }

    /** Does nothing while the end of one of the partitions is unknown. */
    private void beginAtEnds(
            Fence fence,
            Function<PartitionId, @Nullable CommittedOffset> offsets,
            Map<PartitionId, CommittedOffset> starts) {
        Map<PartitionId, CommittedOffset> found = new HashMap<>();
        for (Hold hold : holds) {
            if (hold.fence().equals(fence) && !isPosition(offsets.apply(hold.partition()))) {
                Long end = ends.get(hold.partition());
                if (end == null) {
                    return;
                }
                found.put(hold.partition(), new CommittedOffset(end, -1, "", true));
            }
        }
        starts.putAll(found);
        passed.add(fence);
    }

    public Summary summary() {
        long stalled = holds.stream()
                .map(hold -> waits.get(hold.fence()))
                .filter(wait -> wait != null && wait.stalled)
                .count();
        return new Summary(holds, (int) stalled);
    }

    private boolean hasPassed(Fence fence, @Nullable CommittedOffset offset) {
        Wait wait = waits.get(fence);
        boolean committed = offset != null && offset.offset() >= fence.offset();
        return passed.contains(fence) || (committed && (wait == null || !wait.beginning));
    }

    /** A member that begins at the end of an idle partition has nothing to commit. */
    private boolean mayNeverCommit(@Nullable CommittedOffset offset) {
        if (!isPosition(offset)) {
            return !habits.commits() || habits.startsAtLatest();
        }
        return !habits.commits() && ConsumerGroup.START.equals(offset);
    }

    private static boolean isPosition(@Nullable CommittedOffset offset) {
        return offset != null && offset.isPosition();
    }
}
