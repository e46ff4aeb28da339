package io.thalweg.broker.group.classic;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.FenceQuestion;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.broker.group.SplitHolds;
import io.thalweg.metadata.model.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link SplitHolds} to a classic group of consumers. Its leader assigns all partitions, so the coordinator
 * removes the held ones from the assignments, and has the group rebalance when one of them is released.
 */
final class ClassicHolds {

    /** The catalog by name with its {@code nextUid}, and the group's committed offsets. */
    record Context(
            Map<String, TopicShape> topics, int nextUid, Function<PartitionId, @Nullable CommittedOffset> offsets) {}

    private final ClassicMembers members;
    private final SplitHolds holds = new SplitHolds(this::owned, this::owner);
    private Map<String, TopicShape> topics = Map.of();

    /** What was removed from the last assignments. If an earlier coordinator did that, all unassigned children. */
    private Set<PartitionId> withheld = Set.of();

    private boolean restored = true;
    private int seenUid = -1;

    ClassicHolds(ClassicMembers members) {
        this.members = members;
    }

    SplitHolds holds() {
        return holds;
    }

    /** Also removes partitions that the coordinator does not know yet, because they may be children. */
    Map<String, OpaqueBytes> shorten(Map<String, OpaqueBytes> assignments, Context context) {
        Set<PartitionId> held = decide(context);
        Set<PartitionId> removed = new HashSet<>();
        Map<String, OpaqueBytes> shortened = new HashMap<>();
        assignments.forEach((member, assignment) ->
                shortened.put(member, ConsumerProtocol.without(assignment, (name, index) -> {
                    TopicShape topic = topics.get(name);
                    if (topic == null || index < 0) {
                        return false;
                    }
                    var partition = new PartitionId(topic.id(), index);
                    boolean removes = index >= topic.partitions() || held.contains(partition);
                    if (removes && removed.size() < ClassicLimits.MAX_WITHHELD) {
                        removed.add(partition);
                    }
                    return removes;
                })));
        withheld = removed;
        restored = false;
        return shortened;
    }

    /**
     * Returns whether a partition that the assignments lack is released.
     *
     * @param stable otherwise the group is rebalancing, and its questions can spare it a second rebalance
     */
    boolean onTick(Context context, boolean stable, long nowMillis, Set<FenceQuestion> questions) {
        if (restored && seenUid != context.nextUid()) {
            seenUid = context.nextUid();
            topics = context.topics();
            withheld = unassignedChildren();
        }
        if (stable && withheld.isEmpty() && holds.summary().holds().isEmpty()) {
            return false;
        }
        Set<PartitionId> held = decide(context);
        if (holds.onTick(context.offsets(), nowMillis, questions)) {
            held = decide(context);
        }
        Set<PartitionId> lacking = subscribed()
                .flatMap(TopicShape::partitionIds)
                .filter(withheld::contains)
                .collect(Collectors.toSet());
        return !held.containsAll(lacking);
    }

    private Set<PartitionId> decide(Context context) {
        topics = context.topics();
        List<TopicShape> split = subscribed().filter(TopicShape::hasSplits).toList();
        return holds.decide(split, context.offsets());
    }

    private Set<PartitionId> unassignedChildren() {
        Set<PartitionId> children = new HashSet<>();
        subscribed()
                .filter(TopicShape::hasSplits)
                .forEach(topic -> topic.partitionIds()
                        .filter(partition -> topic.growth().originOf(partition.index()) != null)
                        .forEach(children::add));
        if (!children.isEmpty()) {
            children.removeAll(owned());
        }
        return children;
    }

    private Stream<TopicShape> subscribed() {
        return members.all().stream()
                .flatMap(member -> ClassicMembers.topics(member.profile()).orElse(Set.of()).stream())
                .distinct()
                .sorted()
                .flatMap(name -> Stream.ofNullable(topics.get(name)));
    }

    private @Nullable String owner(PartitionId partition) {
        return members.all().stream()
                .filter(member -> ConsumerProtocol.partitions(members.assignment(member), topics)
                        .contains(partition))
                .map(member -> member.profile().clientId())
                .findAny()
                .orElse(null);
    }

    private Set<PartitionId> owned() {
        return members.all().stream()
                .flatMap(member -> ConsumerProtocol.partitions(members.assignment(member), topics).stream())
                .collect(Collectors.toSet());
    }
}
