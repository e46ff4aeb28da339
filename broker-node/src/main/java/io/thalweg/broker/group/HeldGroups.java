package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.TopicShape;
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
        return reconcile(group -> group.holds().onTick(group.offsets()::get, nowMillis, questions));
    }

    /** As {@link SplitHolds#onDrained}. */
    public GroupDecision onDrained(Set<FenceQuestion> drained) {
        return reconcile(group -> group.holds().onDrained(drained));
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
