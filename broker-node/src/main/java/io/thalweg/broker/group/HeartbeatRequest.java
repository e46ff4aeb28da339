package io.thalweg.broker.group;

import io.thalweg.metadata.model.PartitionId;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One heartbeat of a member that has no stream. With it the member joins, confirms, stays and leaves.
 *
 * @param member chosen by the member
 * @param epoch that of the last answer which the member has read, or {@link #JOIN}, {@link #LEAVE}, {@link #GO_AWAY}
 * @param staticId empty if the member has none
 * @param owned what the member works on; null if that has not changed since its last heartbeat
 */
public record HeartbeatRequest(
        GroupId group,
        MemberId member,
        long epoch,
        String staticId,
        MemberOrigin origin,
        Changes changes,
        @Nullable Set<PartitionId> owned) {
    /** The member owns nothing and wants to be in the group. */
    public static final int JOIN = 0;
    /** The member leaves for good. */
    public static final int LEAVE = -1;
    /** The process of a static member stops, and another will come. */
    public static final int GO_AWAY = -2;

    /** What differs from the member's last heartbeat; null stands for what does not. */
    public record Changes(
            @Nullable Integer rebalanceTimeoutMillis,
            @Nullable String rack,
            @Nullable SortedSet<String> topics,
            @Nullable String pattern,
            @Nullable GroupAssignor assignor) {
        public static final Changes NONE = new Changes(null, null, null, null, null);

        TopicSubscription of(TopicSubscription before) {
            if (topics == null && pattern == null && assignor == null) {
                return before;
            }
            return new TopicSubscription(
                    Objects.requireNonNullElse(topics, before.topics()),
                    Objects.requireNonNullElse(pattern, before.pattern()),
                    Objects.requireNonNullElse(assignor, before.assignor()));
        }

        HeartbeatTerms of(HeartbeatTerms before) {
            return new HeartbeatTerms(
                    Objects.requireNonNullElse(rebalanceTimeoutMillis, before.rebalanceTimeoutMillis()),
                    Objects.requireNonNullElse(rack, before.rack()),
                    false);
        }

        TopicSubscription firstSubscription() {
            return of(new TopicSubscription(new TreeSet<>(), "", GroupAssignor.UNIFORM_STICKY));
        }

        HeartbeatTerms firstTerms() {
            return of(new HeartbeatTerms(0, "", false));
        }
    }

    /** @throws IllegalArgumentException if the parts do not fit the epoch, or one is out of bounds */
    public HeartbeatRequest {
        GroupText.require("a static member id", staticId);
        // Each part is valid by itself, so what fits a new member fits any member.
        changes.firstSubscription();
        if (changes.firstTerms().rebalanceTimeoutMillis() < 0) {
            throw new IllegalArgumentException("the rebalance timeout must not be negative");
        }
        if (epoch < GO_AWAY || epoch == GO_AWAY && staticId.isEmpty()) {
            throw new IllegalArgumentException(
                    "the member epoch must be at least -1, or -2 with an instance id: " + epoch);
        }
        boolean subscribes = changes.topics() != null || changes.pattern() != null;
        boolean ownsSome = owned != null && !owned.isEmpty();
        if (epoch == JOIN && (changes.rebalanceTimeoutMillis() == null || !subscribes || ownsSome)) {
            throw new IllegalArgumentException(
                    "a joining member must specify a rebalance timeout and topics or a pattern, and must not own"
                            + " partitions");
        }
    }

    /** Whether the member repeats all that it knows, as it does after an error or a lost answer. */
    boolean isFull() {
        return changes.rebalanceTimeoutMillis() != null;
    }
}
