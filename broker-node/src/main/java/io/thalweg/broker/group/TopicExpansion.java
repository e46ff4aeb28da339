package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.TopicShape;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** Gives the groups that read a topic offset 0 in its added partitions, as far as the budget allows. */
final class TopicExpansion {
    private TopicExpansion() {}

    /** @param before the former number of partitions */
    static void start(
            TopicShape topic,
            int before,
            Collection<ConsumerGroup> groups,
            ClassicGroups classic,
            StateBudget budget,
            DecisionBuilder decision) {
        List<ConsumerGroup> readers =
                groups.stream().filter(group -> group.reads(topic)).toList();
        List<GroupId> empty = readers.stream()
                .filter(group -> group.members().isEmpty() && classic.size(group.id()) == 0)
                .map(ConsumerGroup::id)
                .toList();
        Set<GroupId> skipped = budget.tooManyToExpand(empty, topic.partitions() - before);
        readers.stream()
                .filter(group -> !skipped.contains(group.id()))
                .forEach(group -> group.grown(topic, before, decision));
        if (!skipped.isEmpty()) {
            decision.note("The memory for groups is too small to give " + skipped.size() + " empty groups, such as "
                    + Collections.min(skipped) + ", offsets in the added partitions of topic " + topic.name()
                    + "; the reset policy of their consumers applies there");
        }
    }
}
