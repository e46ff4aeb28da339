package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.metadata.model.PartitionId;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Gives held partitions to the members of a shard's groups, other than classic ones, when their fences are passed. */
public final class HeldGroups {
    private final GroupShard shard;

    public HeldGroups(GroupShard shard) {
        this.shard = shard;
    }

    /** The catalog, by name. */
    public Map<String, TopicShape> topics() {
        return shard.topicsByName;
    }

    /** As {@link SplitHolds#onTick}. */
    public GroupDecision onTick(long nowMillis, Set<FenceQuestion> questions) {
        return reconcile(group -> group.holds().onTick(group::offsetOf, nowMillis, questions));
    }

    /** As {@link SplitHolds#onAnswers}. */
    public GroupDecision onAnswers(Map<FenceQuestion, FenceQuestion.Answer> answers) {
        return reconcile(group -> group.holds().onAnswers(answers));
    }

    /** Stores where held partitions begin, as far as that {@link CommittedOffset#refines} what is stored. */
    public GroupDecision onStarts(GroupId id, Map<PartitionId, CommittedOffset> starts) {
        var decision = new DecisionBuilder();
        ConsumerGroup known = shard.groups().get(id);
        if (known == null || known.holds().mayStartAtLatest()) {
            starts.forEach((partition, start) -> {
                TopicShape topic = shard.catalog().get(partition.topic());
                if (topic != null
                        && partition.index() < topic.partitions()
                        && start.refines(shard.offset(id, partition))) {
                    shard.group(id).commit(partition, start, decision);
                }
            });
        }
        return decision.build();
    }

    private GroupDecision reconcile(Predicate<ConsumerGroup> released) {
        var decision = new DecisionBuilder();
        for (ConsumerGroup group : shard.groups().values()) {
            if (released.test(group)) {
                group.reconcile(shard.catalog(), decision);
            }
        }
        return decision.build();
    }
}
