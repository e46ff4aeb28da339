package io.thalweg.broker.runtime.group;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberReport;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.UserAttempt;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The groups that this broker coordinates, for services. Every method may be called from any thread and never blocks;
 * answers come when what they rest on is committed.
 */
public interface GroupAccess {
    /** What this broker, as a leader, tells coordinators about the fetches of their members. */
    FenceFetches fetches();

    /** What coordinators have told this broker, as a replica, about the new owners of its partitions. */
    HandOvers handOvers();

    FenceLeaders leaders();

    /** @param offsets including those that are no positions */
    record Ownership(Map<PartitionId, String> clientIds, Map<PartitionId, CommittedOffset> offsets) {}

    /** Empty for an unknown group. */
    void ownership(GroupId group, GroupListener<Ownership> listener);

    /** For {@link ChildStarts}. */
    void storeStarts(GroupId group, Map<PartitionId, CommittedOffset> starts, GroupListener<Boolean> listener);

    /** Names a new member stream. The name is unique across all listeners of this broker. */
    MemberConnection newConnection();

    /** A member joins or comes back. Its stream is told everything from here on, refusals too. */
    void join(JoinRequest request, MemberConnection connection, MemberStream stream);

    /** The member is alive, and reports the state of its application. */
    void heartbeat(GroupId group, MemberId member, MemberConnection connection, MemberReport report);

    /**
     * The member acts on the assignment of that epoch and on nothing else. If the coordinator is overloaded, the stream
     * ends, so that the member joins and confirms again.
     */
    void confirmed(GroupId group, MemberId member, long memberEpoch, MemberStream stream);

    /**
     * The member leaves for good, on its stream, which is told nothing more. The listener hears when it is committed.
     */
    void leave(GroupId group, MemberId member, MemberConnection connection, GroupListener<Boolean> listener);

    /** The member's stream broke. */
    void disconnected(GroupId group, MemberId member, MemberConnection connection);

    /**
     * Commits positions.
     *
     * @param member null for a commit from outside, taken only while the group has no members
     * @param sequence orders the member's commits; 0 if it does not number them
     */
    void commit(
            GroupId group,
            @Nullable MemberId member,
            long memberEpoch,
            long sequence,
            Map<PartitionId, CommittedOffset> offsets,
            GroupListener<Boolean> listener);

    /** Committed positions of {@code partitions}, or of all if that is empty. */
    void offsets(
            GroupId group,
            Set<PartitionId> partitions,
            GroupListener<SortedMap<PartitionId, CommittedOffset>> listener);

    void describe(GroupId group, GroupListener<GroupDescription> listener);

    /** Sets positions of a group without members. With an attempt, the call takes effect at most once. */
    void reset(
            GroupId group,
            Map<PartitionId, CommittedOffset> offsets,
            @Nullable UserAttempt attempt,
            GroupListener<Boolean> listener);

    /** Removes a group without members. With an attempt, the call takes effect at most once. */
    void delete(GroupId group, @Nullable UserAttempt attempt, GroupListener<Boolean> listener);

    /** Removes a member of any protocol. With an attempt, the call takes effect at most once. */
    void removeMember(GroupId group, MemberId member, @Nullable UserAttempt attempt, GroupListener<Boolean> listener);

    /**
     * Removes positions, but for those in topics to which a member subscribes; the listener hears these topics. Refused
     * while the group has members that are no consumers.
     */
    void deleteOffsets(GroupId group, Set<PartitionId> partitions, GroupListener<Set<TopicId>> listener);

    /** For members that use Kafka's classic protocol. Their groups are among those of all other methods. */
    ClassicRequests classic();

    /** For members that send heartbeats instead of holding a stream. */
    HeartbeatRequests heartbeats();

    /** For transactions, whose coordinators share the partitions of the groups. */
    TransactionAccess transactions();

    /** For share groups, which are not among the groups of the other methods. */
    ShareCoordinators shares();

    /** The readers by the index of their coordinator partition; empty for one that does not serve here. */
    Map<Integer, CompletableFuture<Optional<ShardReaders>>> readers();

    /** All groups that this broker coordinates now, by shard; called once, from some loop or the calling thread. */
    void list(Consumer<Map<Integer, List<GroupDescription>>> listener);

    /**
     * The wanted groups by the index of their coordinator partition; empty for one that does not serve here.
     *
     * @param limit the number of groups of each partition, which are the first by name
     */
    Map<Integer, CompletableFuture<Optional<List<GroupDescription>>>> describeShards(
            Predicate<GroupId> wanted, int limit);

    default Map<Integer, CompletableFuture<Optional<List<GroupDescription>>>> describeShards(
            Predicate<GroupId> wanted) {
        return describeShards(wanted, Integer.MAX_VALUE);
    }
}
