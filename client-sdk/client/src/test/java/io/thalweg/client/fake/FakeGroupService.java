package io.thalweg.client.fake;

import io.grpc.stub.StreamObserver;
import io.thalweg.proto.v1.CommitOffsetsRequest;
import io.thalweg.proto.v1.CommitOffsetsResponse;
import io.thalweg.proto.v1.DescribeGroupRequest;
import io.thalweg.proto.v1.DescribeGroupResponse;
import io.thalweg.proto.v1.FetchOffsetsRequest;
import io.thalweg.proto.v1.FetchOffsetsResponse;
import io.thalweg.proto.v1.FindCoordinatorRequest;
import io.thalweg.proto.v1.FindCoordinatorResponse;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.GroupState;
import io.thalweg.proto.v1.GroupSummary;
import io.thalweg.proto.v1.ListGroupsRequest;
import io.thalweg.proto.v1.ListGroupsResponse;
import io.thalweg.proto.v1.MemberCommand;
import io.thalweg.proto.v1.MemberEvent;
import io.thalweg.proto.v1.MemberHeartbeat;
import io.thalweg.proto.v1.MemberStallCause;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The coordinator's side of a group. */
final class FakeGroupService extends GroupServiceGrpc.GroupServiceImplBase {
    /** A real coordinator lets a member go only when that is replicated. */
    private static final Executor LATER = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS);

    private final FakeCluster cluster;
    private final FakeBroker broker;

    FakeGroupService(FakeCluster cluster, FakeBroker broker) {
        this.cluster = cluster;
        this.broker = broker;
    }

    private void requireCoordinator() throws Refused {
        cluster.requireCoordinator(broker);
    }

    @Override
    public void findCoordinator(FindCoordinatorRequest request, StreamObserver<FindCoordinatorResponse> out) {
        try {
            int coordinator = cluster.findCoordinator();
            out.onNext(FindCoordinatorResponse.newBuilder()
                    .setBrokerId(coordinator)
                    .setHost("127.0.0.1")
                    .setPort(cluster.broker(coordinator).port())
                    .build());
            out.onCompleted();
        } catch (Refused e) {
            out.onError(FakeBroker.toFailure(e));
        }
    }

    @Override
    public StreamObserver<MemberCommand> membership(StreamObserver<MemberEvent> client) {
        var out = new SharedStream<>(client);
        return new StreamObserver<>() {
            private String memberId = "";

            @Override
            public void onNext(MemberCommand command) {
                if (!broker.receive(command)) {
                    return;
                }
                try {
                    // A broker that was fenced for its silence does not know its successor.
                    if (!command.hasHeartbeat() || !broker.isFenced()) {
                        requireCoordinator();
                    }
                    switch (command.getCommandCase()) {
                        case JOIN ->
                            memberId = cluster.group()
                                    .join(
                                            command.getJoin().getMemberId(),
                                            Set.copyOf(command.getJoin().getTopicsList()),
                                            out);
                        case HEARTBEAT ->
                            out.onNext(MemberEvent.newBuilder()
                                    .setHeartbeat(MemberHeartbeat.getDefaultInstance())
                                    .build());
                        case CONFIRMED ->
                            cluster.group()
                                    .confirm(memberId, command.getConfirmed().getMemberEpoch());
                        case LEAVE -> CompletableFuture.runAsync(this::leave, LATER);
                        case COMMAND_NOT_SET -> {}
                    }
                } catch (Refused e) {
                    out.onError(FakeBroker.toFailure(e));
                }
            }

            @Override
            public void onError(Throwable failure) {}

            private void leave() {
                try {
                    requireCoordinator();
                    cluster.group().leave(memberId);
                    out.onCompleted();
                } catch (Refused e) {
                    out.onError(FakeBroker.toFailure(e));
                }
            }

            @Override
            public void onCompleted() {}
        };
    }

    @Override
    public void commitOffsets(CommitOffsetsRequest request, StreamObserver<CommitOffsetsResponse> out) {
        try {
            requireCoordinator();
            cluster.group().commit(request.getMemberId(), request.getMemberEpoch(), request.getOffsetsList());
            out.onNext(CommitOffsetsResponse.getDefaultInstance());
            out.onCompleted();
        } catch (Refused e) {
            out.onError(FakeBroker.toFailure(e));
        }
    }

    @Override
    public void fetchOffsets(FetchOffsetsRequest request, StreamObserver<FetchOffsetsResponse> out) {
        try {
            requireCoordinator();
            out.onNext(FetchOffsetsResponse.newBuilder()
                    .addAllOffsets(cluster.group().committed(request.getPartitionsList()))
                    .build());
            out.onCompleted();
        } catch (Refused e) {
            out.onError(FakeBroker.toFailure(e));
        }
    }

    @Override
    public void describeGroup(DescribeGroupRequest request, StreamObserver<DescribeGroupResponse> out) {
        var response = DescribeGroupResponse.newBuilder().setGroup(request.getGroup());
        response.addMembersBuilder().setMemberId("healthy");
        response.addMembersBuilder()
                .setMemberId("stalled")
                .getStallBuilder()
                .setCause(MemberStallCause.MEMBER_STALL_CAUSE_NOT_POLLING)
                .setMillis(31_000)
                .setDetail("thread main");
        out.onNext(response.build());
        out.onCompleted();
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> out) {
        ListGroupsResponse.Builder answer = ListGroupsResponse.newBuilder();
        if (cluster.coordinator() == broker.id()) {
            answer.addGroups(GroupSummary.newBuilder()
                    .setGroup("the-group")
                    .setState(GroupState.GROUP_STATE_STABLE)
                    .setMembers(cluster.group().memberCount()));
        }
        out.onNext(answer.build());
        out.onCompleted();
    }
}
