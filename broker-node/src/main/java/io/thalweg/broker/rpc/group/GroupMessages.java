package io.thalweg.broker.rpc.group;

import com.google.protobuf.ByteString;
import io.thalweg.broker.coordinator.SplitGate.Hold;
import io.thalweg.broker.group.ClassicDescription;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupAssignor;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupMember;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberOrigin;
import io.thalweg.broker.group.MemberReport;
import io.thalweg.broker.group.MemberStall;
import io.thalweg.broker.group.ReadingHabits;
import io.thalweg.broker.group.TopicSubscription;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.security.audit.Actor;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.GroupState;
import io.thalweg.proto.v1.HeldPartition;
import io.thalweg.proto.v1.JoinGroup;
import io.thalweg.proto.v1.MemberHeartbeat;
import io.thalweg.proto.v1.MemberStallCause;
import io.thalweg.proto.v1.OffsetCommit;
import io.thalweg.proto.v1.RetriedRecord;
import io.thalweg.proto.v1.TopicPartitions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Between the messages of group.proto and the values of {@code broker.group}. Pure. */
public final class GroupMessages {
    private static final int DEFAULT_SESSION_MILLIS = 10_000;
    private static final int TOPIC_ID_BYTES = 16;

    private GroupMessages() {}

    public static GroupId group(String name) throws RejectedException {
        return checked(() -> new GroupId(name));
    }

    public static MemberId member(String id) throws RejectedException {
        return checked(() -> new MemberId(id));
    }

    static JoinRequest join(JoinGroup join, Actor from, Set<String> roles, MemberId newMember)
            throws RejectedException {
        int session = join.getSessionTimeoutMillis() == 0 ? DEFAULT_SESSION_MILLIS : join.getSessionTimeoutMillis();
        GroupAssignor assignor = join.getAssignor() == io.thalweg.proto.v1.GroupAssignor.GROUP_ASSIGNOR_RANGE
                ? GroupAssignor.RANGE
                : GroupAssignor.UNIFORM_STICKY;
        return checked(() -> new JoinRequest(
                new GroupId(join.getGroup()),
                join.getMemberId(),
                join.getStaticId(),
                new MemberOrigin(join.getClientId(), from.address(), session, from.user(), roles, null),
                new TopicSubscription(new TreeSet<>(join.getTopicsList()), join.getTopicPattern(), assignor),
                newMember,
                new ReadingHabits(join.hasCommits(), join.getStartsAtLatest(), join.getCommits())));
    }

    public static Map<PartitionId, CommittedOffset> offsets(Collection<OffsetCommit> commits) throws RejectedException {
        Map<PartitionId, CommittedOffset> offsets = new LinkedHashMap<>();
        for (OffsetCommit commit : commits) {
            offsets.put(
                    partition(commit.getTopicId(), commit.getPartition()),
                    checked(() ->
                            new CommittedOffset(commit.getOffset(), commit.getLeaderEpoch(), commit.getMetadata())));
        }
        return offsets;
    }

    static Set<PartitionId> partitions(Collection<TopicPartitions> wanted) throws RejectedException {
        Set<PartitionId> partitions = new HashSet<>();
        for (TopicPartitions topic : wanted) {
            for (int index : topic.getPartitionsList()) {
                partitions.add(partition(topic.getTopicId(), index));
            }
        }
        return partitions;
    }

    private static PartitionId partition(ByteString topicId, int index) throws RejectedException {
        if (topicId.size() != TOPIC_ID_BYTES) {
            throw new RejectedException(Failure.invalid("topic_id must have 16 bytes, not " + topicId.size() + "."));
        }
        return checked(() -> new PartitionId(TopicId.fromBytes(topicId.toByteArray()), index));
    }

    /** Builds a value from a request; an {@link IllegalArgumentException} makes the request invalid. */
    public static <T> T checked(Supplier<T> value) throws RejectedException {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new RejectedException(Failure.invalid(String.valueOf(e.getMessage())));
        }
    }

    public static List<TopicPartitions> topicPartitions(Collection<PartitionId> partitions, ClusterImage image) {
        Map<TopicId, TopicPartitions.Builder> byTopic = new LinkedHashMap<>();
        for (PartitionId partition : partitions) {
            byTopic.computeIfAbsent(partition.topic(), id -> topic(id, image)).addPartitions(partition.index());
        }
        return byTopic.values().stream().map(TopicPartitions.Builder::build).toList();
    }

    /** The topics of these partitions for a reader, in order, without repetition. */
    static String topicNames(Collection<PartitionId> partitions, ClusterImage image) {
        return partitions.stream()
                .map(PartitionId::topic)
                .distinct()
                .map(id -> image.topic(id))
                .map(topic -> topic == null ? "a deleted topic" : topic.name())
                .sorted()
                .collect(Collectors.joining(", "));
    }

    private static TopicPartitions.Builder topic(TopicId id, ClusterImage image) {
        Topic topic = image.topic(id);
        return TopicPartitions.newBuilder()
                .setTopicId(ByteString.copyFrom(id.toBytes()))
                .setTopic(topic == null ? "" : topic.name());
    }

    static List<OffsetCommit> commits(Map<PartitionId, CommittedOffset> offsets, Predicate<TopicId> visible) {
        return offsets.entrySet().stream()
                .filter(entry -> visible.test(entry.getKey().topic()))
                .map(entry -> OffsetCommit.newBuilder()
                        .setTopicId(ByteString.copyFrom(entry.getKey().topic().toBytes()))
                        .setPartition(entry.getKey().index())
                        .setOffset(entry.getValue().offset())
                        .setLeaderEpoch(entry.getValue().leaderEpoch())
                        .setMetadata(entry.getValue().metadata())
                        .build())
                .toList();
    }

    public static List<HeldPartition> held(List<Hold> holds, ClusterImage image, Predicate<TopicId> visible) {
        return holds.stream()
                .filter(hold -> visible.test(hold.partition().topic()))
                .map(hold -> HeldPartition.newBuilder()
                        .setTopic(topic(hold.partition().topic(), image).getTopic())
                        .setPartition(hold.partition().index())
                        .setWaitsFor(hold.fence().parent().index())
                        .setFence(hold.fence().offset())
                        .build())
                .toList();
    }

    public static GroupState state(GroupDescription group) {
        return switch (group.state()) {
            case EMPTY -> GroupState.GROUP_STATE_EMPTY;
            case STABLE -> GroupState.GROUP_STATE_STABLE;
            case ASSIGNING -> GroupState.GROUP_STATE_ASSIGNING;
        };
    }

    static MemberReport report(MemberHeartbeat heartbeat) {
        return new MemberReport(
                stall(heartbeat),
                heartbeat.getRetriesList().stream()
                        .limit(MemberReport.MAX_RETRIES)
                        .map(retry -> new MemberReport.Retry(
                                retry.getTopic(),
                                retry.getPartition(),
                                retry.getOffset(),
                                retry.getAttempts(),
                                retry.getLastError()))
                        .toList());
    }

    /** A handler's error often quotes its record, so only a caller that may read the topic gets it. */
    static List<RetriedRecord> retries(
            GroupMember member, List<MemberReport.Retry> reported, ClusterImage image, GroupRights rights) {
        List<RetriedRecord> shown = new ArrayList<>();
        for (MemberReport.Retry retry : reported) {
            Topic topic = image.topic(retry.topic());
            if (topic != null && retry.partition() >= 0 && retry.offset() >= 0 && rights.sees(topic.id())) {
                var partition = new PartitionId(topic.id(), retry.partition());
                if (member.assigned().containsKey(partition)
                        || member.revoking().contains(partition)) {
                    shown.add(RetriedRecord.newBuilder()
                            .setTopic(topic.name())
                            .setPartition(retry.partition())
                            .setOffset(retry.offset())
                            .setAttempts(retry.attempts())
                            .setLastError(rights.mayRead(topic.name()) ? retry.lastError() : "")
                            .build());
                }
            }
        }
        return shown;
    }

    private static @Nullable MemberStall stall(MemberHeartbeat heartbeat) {
        if (!heartbeat.hasStall()) {
            return null;
        }
        MemberStall.Cause cause = switch (heartbeat.getStall().getCause()) {
            case MEMBER_STALL_CAUSE_NOT_POLLING -> MemberStall.Cause.NOT_POLLING;
            case MEMBER_STALL_CAUSE_HANDLER_RUNNING -> MemberStall.Cause.HANDLER_RUNNING;
            case MEMBER_STALL_CAUSE_REVOCATION_PENDING -> MemberStall.Cause.REVOCATION_PENDING;
            case MEMBER_STALL_CAUSE_UNSPECIFIED, UNRECOGNIZED -> MemberStall.Cause.UNSPECIFIED;
        };
        return new MemberStall(
                cause, heartbeat.getStall().getMillis(), heartbeat.getStall().getDetail());
    }

    /** The detail of a stall may name a topic, so only a caller that may see all of the member's topics gets it. */
    static io.thalweg.proto.v1.GroupMember member(
            GroupMember member, @Nullable MemberStall stall, ClusterImage image, Predicate<TopicId> visible) {
        var described = member(member, image, visible);
        if (stall != null) {
            List<PartitionId> held = new ArrayList<>(member.assigned().keySet());
            held.addAll(member.revoking());
            boolean seesAll =
                    !held.isEmpty() && held.stream().map(PartitionId::topic).allMatch(visible);
            described
                    .getStallBuilder()
                    .setCause(MemberStallCause.valueOf("MEMBER_STALL_CAUSE_" + stall.cause()))
                    .setMillis(stall.millis())
                    .setDetail(seesAll ? stall.detail() : "");
        }
        return described.build();
    }

    private static io.thalweg.proto.v1.GroupMember.Builder member(
            GroupMember member, ClusterImage image, Predicate<TopicId> visible) {
        return io.thalweg.proto.v1.GroupMember.newBuilder()
                .setMemberId(member.id().value())
                .setStaticId(member.staticId())
                .setClientId(member.origin().clientId())
                .setHost(member.origin().host())
                .setMemberEpoch(member.epoch())
                .addAllOwned(topicPartitions(
                        member.assigned().keySet().stream()
                                .filter(partition -> visible.test(partition.topic()))
                                .toList(),
                        image));
    }

    /** A classic member; its epoch is the generation of its group. */
    static io.thalweg.proto.v1.GroupMember member(
            ClassicDescription.Member member, int generation, ClusterImage image, Predicate<TopicId> visible) {
        return io.thalweg.proto.v1.GroupMember.newBuilder()
                .setMemberId(member.id().value())
                .setStaticId(member.instanceId())
                .setClientId(member.clientId())
                .setHost(member.host())
                .setMemberEpoch(generation)
                .addAllOwned(topicPartitions(
                        member.owned().stream()
                                .filter(partition -> visible.test(partition.topic()))
                                .toList(),
                        image))
                .build();
    }
}
