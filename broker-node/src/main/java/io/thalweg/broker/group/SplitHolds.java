package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.SplitGate;
import io.thalweg.broker.coordinator.SplitGate.Fence;
import io.thalweg.broker.coordinator.SplitGate.Hold;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 *   <li>its members have declared that they begin at the parent's end; or
 *   <li>a member that may never commit has owned the parent for {@link #UNCOMMITTED_MILLIS} without a commit, while
 *       the leader kept answering that no client with its id is busy below the fence.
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

    /** After this long without an answer, the member may be unable to read the parent. */
    private static final long MAX_SILENCE_MILLIS = 3 * MAX_QUESTION_INTERVAL_MILLIS;

    /** The state for tools. */
    public record Summary(List<Hold> holds, int stalled) {
        public static final Summary NONE = new Summary(List.of(), 0);
    }

    /** The progress toward one fence. */
    private static final class Wait {
        private long position = -1;
        private long movedAtMillis;
        private long askAtMillis;
        private long askedMillis;
        private long answeredMillis;
        private long quietSinceMillis = Long.MAX_VALUE;
        private boolean stalled;
    }

    private final Supplier<Set<PartitionId>> owned;
    private final Function<PartitionId, @Nullable String> kafkaOwners;

    private final Set<Fence> passed = new HashSet<>();
    private final Map<Fence, Wait> waits = new LinkedHashMap<>();
    private List<Hold> holds = List.of();
    private ReadingHabits habits = ReadingHabits.UNKNOWN;

    /**
     * @param owned returns the partitions that members may be processing
     * @param kafkaOwners returns the client id of a partition's owner, if that is a Kafka client
     */
    public SplitHolds(Supplier<Set<PartitionId>> owned, Function<PartitionId, @Nullable String> kafkaOwners) {
        this.kafkaOwners = kafkaOwners;
        this.owned = owned;
    }

    /** The member that joined last speaks for the group. */
    void declare(ReadingHabits declared) {
        habits = declared;
    }

    boolean mayStartAtLatest() {
        return !habits.declared() || habits.startsAtLatest();
    }

    /** The group has no members. */
    public void clear() {
        passed.clear();
        waits.clear();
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
        holds.forEach(hold -> waits.computeIfAbsent(hold.fence(), _ -> new Wait()));
        return holds.stream().map(Hold::partition).collect(Collectors.toSet());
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
            boolean counts = taken.contains(fence.parent()) && mayNeverCommit(offset);
            boolean quiet = counts && nowMillis - wait.answeredMillis <= MAX_SILENCE_MILLIS;
            wait.quietSinceMillis = quiet ? Math.min(wait.quietSinceMillis, nowMillis) : nowMillis;
            if (nowMillis - wait.quietSinceMillis >= UNCOMMITTED_MILLIS) {
                passed.add(fence);
            }
            if (hasPassed(fence, offset)) {
                released = true;
            } else if (nowMillis >= wait.askAtMillis) {
                questions.add(
                        new FenceQuestion(fence, wait.position, counts ? kafkaOwners.apply(fence.parent()) : null));
                wait.askedMillis = nowMillis;
                wait.askAtMillis =
                        nowMillis + Math.min((nowMillis - wait.movedAtMillis) / 2, MAX_QUESTION_INTERVAL_MILLIS);
            }
        }
        return released;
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

    /** Takes the answers of leaders, and returns whether the caller must {@link #decide} again. */
    public boolean onAnswers(Map<FenceQuestion, FenceQuestion.Answer> answers) {
        int before = passed.size();
        answers.forEach((question, answer) -> {
            Fence fence = question.fence();
            Wait wait = waits.get(fence);
            if (wait == null || !fence.isSet() || wait.position != question.position()) {
                return;
            }
            // The question may be another group's.
            if (Objects.equals(question.clientId(), kafkaOwners.apply(fence.parent()))) {
                wait.answeredMillis = wait.askedMillis;
                if (answer.readsBelow()) {
                    wait.quietSinceMillis = wait.askedMillis;
                }
            }
            if (answer.drained()) {
                passed.add(fence);
            }
        });
        return passed.size() > before;
    }

    public Summary summary() {
        long stalled = holds.stream()
                .map(hold -> waits.get(hold.fence()))
                .filter(wait -> wait != null && wait.stalled)
                .count();
        return new Summary(holds, (int) stalled);
    }

    private boolean hasPassed(Fence fence, @Nullable CommittedOffset offset) {
        return passed.contains(fence) || (offset != null && offset.offset() >= fence.offset());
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
