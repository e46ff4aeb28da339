package io.thalweg.broker.app;

import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.rpc.ErrorInfo;
import io.grpc.StatusRuntimeException;
import io.thalweg.proto.v1.CommitOffsetsRequest;
import io.thalweg.proto.v1.FetchOffsetsRequest;
import io.thalweg.proto.v1.FindCoordinatorRequest;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.JoinGroup;
import io.thalweg.proto.v1.LeaveGroup;
import io.thalweg.proto.v1.ListOffsetsRequest;
import io.thalweg.proto.v1.ListOffsetsResponse;
import io.thalweg.proto.v1.MemberCommand;
import io.thalweg.proto.v1.MemberEvent;
import io.thalweg.proto.v1.OffsetCommit;
import io.thalweg.proto.v1.ResetOffsetsRequest;
import io.thalweg.proto.v1.TopicPartitions;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Positions of groups as a client of another language sees them. */
class GroupPositionsIT {
    private static final String GROUP = "billing";
    private static final int SECONDS = 20;

    @TempDir
    private static Path folder;

    private static TestCluster cluster;

    private RawClient client;

    /** Each test has its own. */
    private String topic;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(folder, 1);
    }

    @BeforeEach
    void prepare(TestInfo test) {
        client = new RawClient(cluster.channel(1));
        topic = test.getTestMethod().orElseThrow().getName();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldSayOfPartitionsThatDoNotExistThatTheyDoNot() {
        // given
        ByteString orders = client.createTopic(topic, 1, 1).getTopicId();
        ByteString nothing = ByteString.copyFrom(new byte[16]);
        findCoordinator();

        // when, then
        assertThat(reasonOf(() -> groups().commitOffsets(commit(nothing, 0))).getReason())
                .isEqualTo("TOPIC_NOT_FOUND");
        ErrorInfo range = reasonOf(() -> groups().commitOffsets(commit(orders, 1)));
        assertThat(range.getReason()).isEqualTo("PARTITION_OUT_OF_RANGE");
        assertThat(range.getMetadataMap()).containsEntry("partitions", "1").containsEntry("topic", topic);
        assertThat(reasonOf(() -> groups().resetOffsets(reset(orders, 1))).getReason())
                .isEqualTo("PARTITION_OUT_OF_RANGE");
        assertThat(reasonOf(() -> groups().fetchOffsets(fetch(orders, 1))).getReason())
                .isEqualTo("PARTITION_OUT_OF_RANGE");
        assertThat(reasonOf(() -> groups().resetOffsets(reset(nothing, 0))).getReason())
                .isEqualTo("TOPIC_NOT_FOUND");
        groups().commitOffsets(commit(orders, 0));
        assertThat(groups().fetchOffsets(fetch(orders, 0)).getOffsets(0).getOffset())
                .isEqualTo(7);
    }

    /** A consumer whose metadata is a moment old asks for the topic that had the name before; an error would end it. */
    @Test
    void shouldFindNothingCommittedInATopicThatIsGone() {
        // given
        ByteString orders = client.createTopic(topic, 1, 1).getTopicId();
        ByteString gone = ByteString.copyFrom(new byte[16]);
        findCoordinator();
        groups().commitOffsets(commit(orders, 0));

        // when, then
        assertThat(groups().fetchOffsets(fetch(gone, 0)).getOffsetsList()).isEmpty();
        FetchOffsetsRequest both =
                fetch(gone, 0).toBuilder().mergeFrom(fetch(orders, 0)).build();
        assertThat(groups().fetchOffsets(both).getOffsetsList())
                .singleElement()
                .satisfies(found -> assertThat(found.getTopicId()).isEqualTo(orders));
    }

    @Test
    void shouldCountTheRecordsThatAGroupHasStillToReadOverRestarts() {
        // given
        client.createTopic(topic, 1, 1);
        long first = client.produce(topic, 0, "a", "b").getBaseOffset();

        // when: each start is a leader change
        restart();
        client.produce(topic, 0, "c");
        restart();

        // then
        ListOffsetsResponse all = from(0);
        assertThat(all.getRecords()).isEqualTo(3);
        assertThat(all.getHighWatermark()).isEqualTo(3);
        assertThat(from(first + 1).getRecords()).isEqualTo(2);
        assertThat(from(all.getHighWatermark())).matches(last -> last.hasRecords() && last.getRecords() == 0);
    }

    @Test
    void shouldNotLetADelayedCommitOverwriteANewerOne() throws InterruptedException {
        ByteString orders = client.createTopic(topic, 1, 1).getTopicId();
        findCoordinator();
        var fetch = fetch(orders, 0).toBuilder().setGroup("delayed").build();
        soon(() -> groups().fetchOffsets(fetch));
        var member = new RawStream<>(client, GroupServiceGrpc.getMembershipMethod());
        var join = JoinGroup.newBuilder().setGroup("delayed").addTopics(topic).setSessionTimeoutMillis(60_000);
        member.send(MemberCommand.newBuilder().setJoin(join).build());
        var commit = commit(orders, 0).toBuilder()
                .setGroup("delayed")
                .setMemberId(member.next(MemberEvent::hasJoined).getJoined().getMemberId())
                .setMemberEpoch(member.next(event -> event.getAssignment().getOwnedCount() > 0)
                        .getAssignment()
                        .getMemberEpoch());
        groups().commitOffsets(commit.setSequence(2).build());
        commit.getOffsetsBuilder(0).setOffset(3);

        assertThat(reasonOf(() -> groups().commitOffsets(commit.setSequence(1).build()))
                        .getReason())
                .isEqualTo("INVALID_REQUEST");
        assertThat(groups().fetchOffsets(fetch).getOffsets(0).getOffset()).isEqualTo(7);

        groups().commitOffsets(commit.setSequence(3).build());
        assertThat(groups().fetchOffsets(fetch).getOffsets(0).getOffset()).isEqualTo(3);
        member.send(MemberCommand.newBuilder()
                .setLeave(LeaveGroup.getDefaultInstance())
                .build());
    }

    private void restart() {
        cluster.stop(1);
        cluster.startAgain(1);
        cluster.awaitServed(topic);
    }

    private ListOffsetsResponse from(long offset) {
        return client.fetches()
                .listOffsets(ListOffsetsRequest.newBuilder()
                        .setTopic(topic)
                        .setLatest(true)
                        .setCountFrom(offset)
                        .build());
    }

    private void findCoordinator() {
        soon(() -> assertThat(groups().findCoordinator(FindCoordinatorRequest.newBuilder()
                                .setGroup(GROUP)
                                .build())
                        .getBrokerId())
                .isOne());
        // The metadata names a coordinator before it has loaded its groups; until then it says NOT_COORDINATOR.
        soon(() -> groups().fetchOffsets(
                        FetchOffsetsRequest.newBuilder().setGroup(GROUP).build()));
    }

    private GroupServiceGrpc.GroupServiceBlockingStub groups() {
        return GroupServiceGrpc.newBlockingStub(client.channel()).withDeadlineAfter(SECONDS, TimeUnit.SECONDS);
    }

    private static CommitOffsetsRequest commit(ByteString topic, int partition) {
        return CommitOffsetsRequest.newBuilder()
                .setGroup(GROUP)
                .addOffsets(position(topic, partition))
                .build();
    }

    private static ResetOffsetsRequest reset(ByteString topic, int partition) {
        return ResetOffsetsRequest.newBuilder()
                .setGroup(GROUP)
                .addOffsets(position(topic, partition))
                .build();
    }

    private static OffsetCommit position(ByteString topic, int partition) {
        return OffsetCommit.newBuilder()
                .setTopicId(topic)
                .setPartition(partition)
                .setOffset(7)
                .setLeaderEpoch(-1)
                .build();
    }

    private static FetchOffsetsRequest fetch(ByteString topic, int partition) {
        return FetchOffsetsRequest.newBuilder()
                .setGroup(GROUP)
                .addPartitions(TopicPartitions.newBuilder().setTopicId(topic).addPartitions(partition))
                .build();
    }

    private static ErrorInfo reasonOf(Executable call) {
        StatusRuntimeException problem = catchThrowableOfType(StatusRuntimeException.class, call::execute);
        return RawClient.errorInfo(problem);
    }
}
