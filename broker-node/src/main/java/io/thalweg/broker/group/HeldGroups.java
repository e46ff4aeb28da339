package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.metadata.model.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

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
        return reconcile((group, _) -> group.holds().onTick(group::offsetOf, nowMillis, questions));
    }

    /** As {@link SplitHolds#onAnswers}. */
    public GroupDecision onAnswers(Map<FenceQuestion, FenceQuestion.Answer> answers) {
        return reconcile((group, decision) -> {
            Map<PartitionId, CommittedOffset> starts = new HashMap<>();
            boolean released = group.holds().onAnswers(answers, group::offsetOf, starts);
            starts.forEach((partition, offset) -> group.commit(partition, offset, decision));
            return released;
        });
    }

    private GroupDecision reconcile(BiPredicate<ConsumerGroup, DecisionBuilder> released) {
        var decision = new DecisionBuilder();
        for (ConsumerGroup group : shard.groups().values()) {
            if (released.test(group, decision)) {
                group.reconcile(shard.catalog(), decision);
            }
        }
        return decision.build();
    }
}
