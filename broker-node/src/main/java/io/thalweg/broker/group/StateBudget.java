package io.thalweg.broker.group;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The heap that one kind of coordinator state may use, in all coordinator partitions together. */
public interface StateBudget {
    StateBudget UNLIMITED = new StateBudget() {
        @Override
        public Optional<String> refusal(GroupId group, Addition addition, long bytes) {
            return Optional.empty();
        }

        @Override
        public boolean isFull() {
            return false;
        }

        @Override
        public Set<GroupId> tooManyToExpand(List<GroupId> groups, int addedPartitions) {
            return Set.of();
        }
    };

    /** What a request adds. Each kind is admitted up to a percentage of the limit. */
    enum Addition {
        NEW_GROUP(75, 100),
        /** A member of an existing group. */
        NEW_MEMBER(75, 125),
        /** A group that an operator or a restore creates. Whatever the source cluster has admitted must fit. */
        RESTORED_GROUP(125, 125),
        /** More partitions of an existing group. */
        GROWTH(125, Integer.MAX_VALUE);

        private final int heavyPercent;
        private final int otherPercent;

        Addition(int heavyPercent, int otherPercent) {
            this.heavyPercent = heavyPercent;
            this.otherPercent = otherPercent;
        }

        /** @param heavy whether the group's {@link NamePattern} already uses a large part of the budget */
        public int maxPercent(boolean heavy) {
            return heavy ? heavyPercent : otherPercent;
        }
    }

    /** The cause and the remedy if the group may not add these bytes. */
    Optional<String> refusal(GroupId group, Addition addition, long bytes);

    boolean isFull();

    /**
     * Expanding a topic multiplies the state of its abandoned groups. Returns the groups that must not get a position
     * in the added partitions, because the groups of their name pattern would exhaust the budget.
     *
     * @param groups the groups of one coordinator partition that read the topic and have no members
     */
    Set<GroupId> tooManyToExpand(List<GroupId> groups, int addedPartitions);
}
