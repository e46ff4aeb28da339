package io.thalweg.broker.rpc.group;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.group.ClassicDescription;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.transactional.StableOffsets;
import io.thalweg.broker.rpc.AttemptHeader;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.LeaderHints;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.admin.OperatorLog;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.runtime.group.ChildStarts;
import io.thalweg.broker.runtime.group.GroupAccess;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.runtime.group.GroupRefusal;
import io.thalweg.broker.security.quota.ClientEvent;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.UserAttempt;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.proto.v1.CommitOffsetsRequest;
import io.thalweg.proto.v1.CommitOffsetsResponse;
import io.thalweg.proto.v1.DeleteGroupRequest;
import io.thalweg.proto.v1.DeleteGroupResponse;
import io.thalweg.proto.v1.DescribeGroupRequest;
import io.thalweg.proto.v1.DescribeGroupResponse;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.FetchOffsetsRequest;
import io.thalweg.proto.v1.FetchOffsetsResponse;
import io.thalweg.proto.v1.FindCoordinatorRequest;
import io.thalweg.proto.v1.FindCoordinatorResponse;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.GroupSummary;
import io.thalweg.proto.v1.JoinGroup;
import io.thalweg.proto.v1.ListGroupsRequest;
import io.thalweg.proto.v1.ListGroupsResponse;
import io.thalweg.proto.v1.MemberAssignment;
import io.thalweg.proto.v1.MemberCommand;
import io.thalweg.proto.v1.MemberEvent;
import io.thalweg.proto.v1.RemoveMemberRequest;
import io.thalweg.proto.v1.RemoveMemberResponse;
import io.thalweg.proto.v1.ResetOffsetsRequest;
import io.thalweg.proto.v1.ResetOffsetsResponse;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The group service of one listener. Thread-safe. */
public final class GroupEndpoint extends GroupServiceGrpc.GroupServiceImplBase {
    private static final int MAX_DESCRIBED_RETRIES = 1_000;

    private final OperatorLog log = new OperatorLog();
    private final ImageView view;
    private final GroupAccess groups;
    private final BrokerId self;
    private final Supplier<UUID> ids;
    private final CoordinatorCalls calls;
    private final ExistingPartitions existing;

    /**
     * @param self this broker
     * @param topic makes sure that the coordinator topic exists
     * @param ids random ids for new members
     * @param listener name of the listener whose addresses are told
     */
    public GroupEndpoint(
            ImageView view,
            GroupAccess groups,
            BrokerId self,
            CoordinatorTopic topic,
            Supplier<UUID> ids,
            String listener) {
        this.view = view;
        this.groups = groups;
        this.self = self;
        this.ids = ids;
        this.calls = new CoordinatorCalls(topic, new LeaderHints(view, listener), "group");
        this.existing = new ExistingPartitions(view, topic.images());
    }

    @Override
    public void findCoordinator(FindCoordinatorRequest request, StreamObserver<FindCoordinatorResponse> client) {
        answer(client, rights -> {
            GroupId group = rights.group(Operation.DESCRIBE, request.getGroup());
            return calls.find(group::coordinatorPartition);
        });
    }

    @Override
    public StreamObserver<MemberCommand> membership(StreamObserver<MemberEvent> client) {
        // Without a handler an event for a member that has just gone would fail the coordinator that sends it.
        var member = (ServerCallStreamObserver<MemberEvent>) client;
        member.setOnCancelHandler(() -> {});
        MemberConnection connection = groups.newConnection();
        Caller caller = Caller.current();
        var stream = new MembershipStream(groups, new StreamContext(caller), connection, member);
        caller.onAccessChange(stream::checkRights);
        return stream;
    }

    private final class StreamContext implements MembershipStream.Context {
        private final Caller caller;
        private final GroupRights rights;
        private final long openedAtIndex;

        StreamContext(Caller caller) {
            this.caller = caller;
            this.rights = new GroupRights(caller);
            this.openedAtIndex = caller.accessIndex();
        }

        @Override
        public void admitted(ClientEvent event) {
            caller.record(event);
        }

        @Override
        public void rejected(ClientEvent event) {
            caller.recordRejected(event);
        }

        @Override
        public JoinRequest request(JoinGroup join) throws RejectedException {
            return rights.join(join, new MemberId(ids.get().toString()));
        }

        @Override
        public void requireToStay(JoinRequest member) throws RejectedException {
            if (caller.accessIndex() != openedAtIndex) {
                rights.requireToStay(member);
            }
        }

        @Override
        public MemberAssignment assignment(long memberEpoch, List<PartitionId> partitions) {
            return MemberAssignment.newBuilder()
                    .setMemberEpoch(memberEpoch)
                    .addAllOwned(GroupMessages.topicPartitions(partitions, view.image()))
                    .build();
        }

        @Override
        public Failure failure(GroupRefusal refusal) {
            return calls.failure(refusal);
        }
    }

    @Override
    public void commitOffsets(CommitOffsetsRequest request, StreamObserver<CommitOffsetsResponse> client) {
        Caller caller = Caller.current();
        answer(client, rights -> {
            GroupId group = rights.group(Operation.READ, request.getGroup());
            MemberId member = request.getMemberId().isEmpty() ? null : GroupMessages.member(request.getMemberId());
            var offsets = GroupMessages.offsets(request.getOffsetsList());
            return rights.commit(member != null, offsets.keySet(), existing)
                    .thenCompose(exist -> calls.<Boolean>call(outcome -> groups.commit(
                            group,
                            member,
                            request.getMemberEpoch(),
                            request.getSequence(),
                            offsets,
                            outcome.attributed(caller::record, caller::recordRejected))))
                    .thenApply(done -> CommitOffsetsResponse.getDefaultInstance());
        });
    }

    @Override
    public void fetchOffsets(FetchOffsetsRequest request, StreamObserver<FetchOffsetsResponse> client) {
        answer(client, rights -> {
            GroupId group = rights.group(Operation.DESCRIBE, request.getGroup());
            Set<PartitionId> partitions = GroupMessages.partitions(request.getPartitionsList());
            var asked = rights.freshTopics(Operation.DESCRIBE, partitions, existing)
                    .thenCompose(allowed -> existing.ofPresentTopics(partitions));
            var starts =
                    new ChildStarts(groups, calls::call, group, Caller.current().client());
            return asked.thenCompose(present -> positions(starts, partitions).thenApply(found -> {
                // Without partitions, all positions of the group are asked for.
                if (!partitions.isEmpty()) {
                    found.keySet().retainAll(present);
                }
                return FetchOffsetsResponse.newBuilder()
                        .addAllOffsets(
                                GroupMessages.commits(found, partitions.isEmpty() ? rights::sees : checked -> true))
                        .build();
            }));
        });
    }

    private CompletableFuture<SortedMap<PartitionId, CommittedOffset>> positions(
            ChildStarts children, Set<PartitionId> partitions) {
        return children.prepare(partitions, view.image())
                .thenCompose(starts -> stableOffsets(children.group(), partitions)
                        .thenApply(offsets -> {
                            var found = new TreeMap<>(offsets);
                            found.values().removeIf(offset -> !offset.isPosition());
                            starts.forEach(found::putIfAbsent);
                            return found;
                        }));
    }

    /** A consumer must not start from an offset that an open transaction may still replace. */
    private CompletableFuture<SortedMap<PartitionId, CommittedOffset>> stableOffsets(
            GroupId group, Set<PartitionId> partitions) {
        return calls.<StableOffsets>call(outcome -> groups.transactions().stableOffsets(group, partitions, outcome))
                .thenCompose(found -> found.unstable().isEmpty()
                        ? CompletableFuture.completedFuture(found.offsets())
                        : CompletableFuture.failedFuture(new RejectedException(Failure.of(
                                ErrorReason.ERROR_REASON_OVERLOADED,
                                "An open transaction has pending offsets for group " + group
                                        + "; retry when it has ended, or find it with `thalweg transaction list`."))));
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> client) {
        Predicate<String> visible = Caller.current().visible(ResourceType.GROUP);
        groups.list(listed -> {
            var coordinators = view.image().topic(GroupCoordinators.TOPIC);
            var response = ListGroupsResponse.newBuilder()
                    .setShardCount(
                            coordinators == null ? 0 : coordinators.partitions().size())
                    .addAllShards(listed.keySet());
            listed.values().stream()
                    .flatMap(List::stream)
                    .filter(group -> visible.test(group.group().value()))
                    .forEach(group -> response.addGroups(GroupSummary.newBuilder()
                            .setGroup(group.group().value())
                            .setState(GroupMessages.state(group))
                            .setMembers(group.size())));
            client.onNext(response.build());
            client.onCompleted();
        });
    }

    @Override
    public void describeGroup(DescribeGroupRequest request, StreamObserver<DescribeGroupResponse> client) {
        answer(client, rights -> {
            GroupId group = rights.group(Operation.DESCRIBE, request.getGroup());
            return calls.<GroupDescription>call(outcome -> groups.describe(group, outcome))
                    .thenApply(found -> describe(found, rights));
        });
    }

    private DescribeGroupResponse describe(GroupDescription group, GroupRights rights) {
        var response = DescribeGroupResponse.newBuilder()
                .setGroup(group.group().value())
                .setState(GroupMessages.state(group))
                .setCoordinator(self.value())
                .setKafkaClients(group.hasKafkaClients())
                .addAllHeld(GroupMessages.held(group.holds().holds(), view.image(), rights::sees))
                .addAllOffsets(GroupMessages.commits(group.offsets(), rights::sees));
        // A large group in which everything fails must still fit into a response.
        int room = MAX_DESCRIBED_RETRIES;
        for (var member : group.members()) {
            var reported = group.retries().getOrDefault(member.id(), List.of());
            var retries = GroupMessages.retries(
                    member, reported.subList(0, Math.min(room, reported.size())), view.image(), rights);
            room -= retries.size();
            response.addMembers(
                    GroupMessages.member(member, group.stalls().get(member.id()), view.image(), rights::sees)
                            .toBuilder()
                            .addAllRetries(retries));
        }
        ClassicDescription classic = group.classic();
        if (classic != null) {
            classic.members()
                    .forEach(member -> response.addMembers(
                            GroupMessages.member(member, classic.generation(), view.image(), rights::sees)));
        }
        return response.build();
    }

    @Override
    public void resetOffsets(ResetOffsetsRequest request, StreamObserver<ResetOffsetsResponse> client) {
        answer(client, rights -> {
            GroupId group = rights.group(Operation.READ, request.getGroup());
            var offsets = GroupMessages.offsets(request.getOffsetsList());
            UserAttempt attempt = AttemptHeader.current(Caller.current().actor().user());
            var author = new CallAuthor(Caller.current());
            var reset = rights.commit(false, offsets.keySet(), existing)
                    .thenCompose(exist ->
                            calls.<Boolean>call(outcome -> groups.reset(group, offsets, attempt, outcome.by(author))))
                    .thenApply(done -> author.notice()
                            .map(ResetOffsetsResponse.newBuilder()::setUndo)
                            .orElseGet(ResetOffsetsResponse::newBuilder)
                            .build());
            return log.tell(
                    reset,
                    done -> "Group " + group + ": offsets of "
                            + GroupMessages.topicNames(offsets.keySet(), view.image()) + " reset");
        });
    }

    @Override
    public void deleteGroup(DeleteGroupRequest request, StreamObserver<DeleteGroupResponse> client) {
        answer(client, rights -> {
            GroupId group = rights.group(Operation.DELETE, request.getGroup());
            UserAttempt attempt = AttemptHeader.current(Caller.current().actor().user());
            var author = new CallAuthor(Caller.current());
            CompletableFuture<Boolean> deleted =
                    calls.call(outcome -> groups.delete(group, attempt, outcome.by(author)));
            return log.tell(deleted, done -> "Group " + group + " deleted")
                    .thenApply(done -> author.notice()
                            .map(DeleteGroupResponse.newBuilder()::setUndo)
                            .orElseGet(DeleteGroupResponse::newBuilder)
                            .build());
        });
    }

    @Override
    public void removeMember(RemoveMemberRequest request, StreamObserver<RemoveMemberResponse> client) {
        answer(client, rights -> {
            GroupId group = rights.group(Operation.DELETE, request.getGroup());
            MemberId member = GroupMessages.member(request.getMemberId());
            UserAttempt attempt = AttemptHeader.current(Caller.current().actor().user());
            CompletableFuture<Boolean> removed =
                    calls.call(outcome -> groups.removeMember(group, member, attempt, outcome));
            return log.tell(removed, done -> "Group " + group + ": member " + member + " removed")
                    .thenApply(done -> RemoveMemberResponse.getDefaultInstance());
        });
    }

    /** Something that gives an answer later, unless the request is already wrong. */
    private interface Request<T> {
        CompletableFuture<T> run(GroupRights rights) throws RejectedException;
    }

    private static <T> void answer(StreamObserver<T> client, Request<T> request) {
        CompletableFuture<T> outcome;
        try {
            outcome = request.run(new GroupRights(Caller.current()));
        } catch (RejectedException e) {
            outcome = CompletableFuture.failedFuture(e);
        }
        Replies.send(outcome, client);
    }
}
