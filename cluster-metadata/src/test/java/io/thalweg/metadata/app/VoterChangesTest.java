package io.thalweg.metadata.app;

import static io.thalweg.metadata.app.MetadataCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.thalweg.harness.Slow;
import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.codec.ReplyCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.LocalVote;
import io.thalweg.metadata.model.VoterPeer;
import io.thalweg.metadata.rpc.MetadataService;
import io.thalweg.proto.v1.ChangeVotersRequest;
import io.thalweg.proto.v1.ChangeVotersResponse;
import io.thalweg.proto.v1.DescribeVotersRequest;
import io.thalweg.proto.v1.DescribeVotersResponse;
import io.thalweg.proto.v1.MetadataServiceGrpc;
import io.thalweg.proto.v1.MetadataServiceGrpc.MetadataServiceBlockingStub;
import io.thalweg.proto.v1.PrepareVoterRequest;
import io.thalweg.proto.v1.ProposeRequest;
import io.thalweg.proto.v1.VoterInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Slow
final class VoterChangesTest {

    @TempDir
    private Path directory;

    @Test
    void shouldReplaceALostDisk() throws IOException {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 3)) {
            int lost = cluster.follower();
            String before = peerId(cluster, lost);
            cluster.kill(lost);
            MetadataNode empty = cluster.startIn("empty", lost, new UUID(99L << 32, lost));
            empty.running().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
            try (SessionProbe broker = registered(cluster, lost)) {
                broker.awaitActiveAnywhere();

                // The broker and an operator may ask at the same time.
                CompletableFuture<DescribeVotersResponse> duplicate =
                        CompletableFuture.supplyAsync(() -> change(cluster, cluster.leader(), lost, lost));
                DescribeVotersResponse voters = change(cluster, cluster.leader(), lost, lost);

                assertThat(duplicate.join().getIndex()).isEqualTo(voters.getIndex());
                assertThat(voters.getVotersList())
                        .hasSize(3)
                        .extracting(VoterInfo::getPeerId)
                        .doesNotContain(before);
                await().atMost(LIMIT).until(() -> empty.voters().index() == voters.getIndex());
                // Its vote counts: two of three are a majority with it.
                cluster.kill(other(cluster, lost));
                assertThat(cluster.leader()).isPositive();
                assertThat(cluster.fatal).isEmpty();
            }
        }
    }

    @Test
    void shouldReplaceAVoterThatCrashedAfterItCaughtUpAndBeforeItWasAdded() throws IOException {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 3)) {
            int lost = cluster.follower();
            cluster.kill(lost);
            UUID storage = new UUID(99L << 32, lost);
            cluster.startIn("empty", lost, storage).running().join();
            PrepareVoterRequest prepare = PrepareVoterRequest.newBuilder()
                    .setClusterId(cluster.clusterId.toString())
                    .build();
            String abandoned = call(cluster, lost, stub -> stub.prepareVoter(prepare))
                    .getPeer()
                    .getPeerId();
            cluster.kill(lost);
            // The log of the lost voter stands for what the leader had sent before the crash.
            Path raft = directory.resolve("empty-" + lost).resolve("raft");
            Files.move(raft, directory.resolve("unused"));
            Files.move(directory.resolve("voter-" + lost).resolve("raft"), raft);
            MetadataNode restarted = cluster.startIn("empty", lost, storage, true);
            restarted.running().join();
            restarted.onVoters(cluster.node(cluster.leader()).voters());

            try (SessionProbe broker = registered(cluster, lost)) {
                broker.awaitActiveAnywhere();
                change(cluster, cluster.leader(), lost, lost);
            }

            await().atMost(LIMIT)
                    .until(() -> restarted.localVote().equals(new LocalVote(false, peerId(cluster, lost), true)));
            assertThat(peerId(cluster, lost)).isNotEqualTo(abandoned);
            assertThat(cluster.fatal).isEmpty();
        }
    }

    private static int other(MetadataCluster cluster, int lost) {
        int leader = cluster.leader();
        for (int id = 1; id <= 3; id++) {
            if (id != leader && id != lost) {
                return id;
            }
        }
        throw new AssertionError("three voters have one more");
    }

    @Test
    void shouldAddABrokerAndRemoveTheLeader() throws IOException {
        try (MetadataCluster cluster = new MetadataCluster(directory, 4, 3, MetadataCluster.PATIENT)) {
            cluster.startFirst();
            cluster.start(4)
                    .running()
                    .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
                    .join();
            int leader = cluster.leader();
            try (SessionProbe broker = registered(cluster, 4)) {
                broker.awaitActiveAnywhere();
                assertThat(change(cluster, leader, 4, 0).getVotersCount()).isEqualTo(4);
                assertThat(cluster.node(4).mayVote()).isTrue();
            }

            // A leader does not remove itself: it makes way, and the next one removes it.
            assertThat(refusal(cluster, leader, 0, leader)).isIn("NOT_METADATA_LEADER", "NO_METADATA_QUORUM");
            await().atMost(LIMIT).until(() -> cluster.hasLeader() && cluster.leader() != leader);
            assertThat(change(cluster, cluster.leader(), 0, leader).getVotersCount())
                    .isEqualTo(3);

            await().atMost(LIMIT).until(() -> cluster.node(leader).voters().isUnknown());
            await().atMost(LIMIT).until(() -> !cluster.node(leader).mayVote());
            assertThat(cluster.fatal).isEmpty();
        }
    }

    @Test
    void shouldEndTheVoteOfOneThatWasRemovedWhileItWasDown() throws IOException {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 3)) {
            int gone = cluster.follower();
            cluster.kill(gone);
            change(cluster, cluster.leader(), 0, gone);

            MetadataNode node = cluster.start(gone);
            node.running().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
            await().atMost(LIMIT).until(() -> {
                node.onVoters(cluster.node(cluster.leader()).voters());
                return Files.isDirectory(directory.resolve("voter-" + gone).resolve("raft-left"));
            });
            assertThat(node.voters().isUnknown()).isTrue();

            cluster.kill(gone);
            MetadataNode again = cluster.start(gone);
            again.running().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
            assertThat(again.voters().isUnknown()).isTrue();
            assertThat(cluster.fatal).isEmpty();
        }
    }

    @Test
    void shouldRefuseWhatIsUnsafeOrImpossible() throws IOException {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 3)) {
            int dead = cluster.follower();
            int voting = other(cluster, dead);
            try (SessionProbe silent = new SessionProbe(cluster, 9).open(cluster.leader());
                    SessionProbe voter = registered(cluster, voting)) {
                silent.awaitActiveAnywhere();
                voter.awaitActiveAnywhere();
                assertThat(refusal(cluster, 8, 0)).isEqualTo("BROKER_NOT_FOUND");
                assertThat(refusal(cluster, voting, 0)).isEqualTo("ALREADY_VOTER");
                String unchanged = peerId(cluster, voting);
                assertThat(refusal(cluster, voting, voting)).startsWith("changed to");
                assertThat(peerId(cluster, voting)).isEqualTo(unchanged);
                assertThat(refusal(cluster, 0, 9)).isEqualTo("NOT_A_VOTER");
                assertThat(refusal(cluster, 0, 0)).isEqualTo("INVALID_REQUEST");

                assertThat(refusal(cluster, 9, 0)).isEqualTo("VOTER_UNREACHABLE");
            }
            cluster.kill(dead);
            await().atMost(LIMIT).until(() -> silentVoters(cluster, cluster.leader()) == 1);

            assertThat(refusal(cluster, 0, voting)).isEqualTo("WOULD_LOSE_QUORUM");
            assertThat(change(cluster, cluster.leader(), 0, dead).getVotersCount())
                    .isEqualTo(2);
        }
    }

    @Test
    void shouldNotRemoveABrokerAsLongAsItVotes() throws IOException {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 3)) {
            int voting = cluster.follower();
            try (SessionProbe broker = registered(cluster, voting)) {
                broker.awaitActiveAnywhere();
                BrokerId id = new BrokerId(voting);
                BrokerIdentity life = Objects.requireNonNull(
                                cluster.node(cluster.leader()).image().broker(id))
                        .identity();
                assertThat(propose(cluster, new Command.DrainBroker(id, true)).accepted())
                        .isTrue();

                assertThat(propose(cluster, new Command.RemoveBroker(life)))
                        .isInstanceOfSatisfying(
                                CommandReply.Rejected.class,
                                refused -> assertThat(refused.reason()).isEqualTo(RejectionReason.BROKER_IN_USE));

                change(cluster, cluster.leader(), 0, voting);
                assertThat(propose(cluster, new Command.RemoveBroker(life)).accepted())
                        .isTrue();
                assertThat(cluster.node(cluster.leader()).image().broker(id)).isNull();
            }
        }
    }

    @Test
    void shouldTakeTheNextChangeAsSoonAsOneIsAnswered() throws IOException {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 1)) {
            MetadataService service = (MetadataService)
                    cluster.node(cluster.leader()).peerServices().get(0);

            for (int round = 0; round < 100; round++) {
                Throwable second = refusalOfNoChange(service)
                        .thenCompose(first -> refusalOfNoChange(service))
                        .join();

                assertThat(SessionProbe.reason(second).getReason()).isEqualTo("INVALID_REQUEST");
            }
        }
    }

    private static CompletableFuture<Throwable> refusalOfNoChange(MetadataService service) {
        CompletableFuture<Throwable> refusal = new CompletableFuture<>();
        service.proposeVoters(ChangeVotersRequest.getDefaultInstance(), new StreamObserver<>() {
            @Override
            public void onNext(ChangeVotersResponse response) {}

            @Override
            public void onError(Throwable cause) {
                refusal.complete(cause);
            }

            @Override
            public void onCompleted() {
                refusal.completeExceptionally(new AssertionError("not refused"));
            }
        });
        return refusal;
    }

    private static CommandReply propose(MetadataCluster cluster, Command command) {
        ProposeRequest request = ProposeRequest.newBuilder()
                .setCommand(CommandCodec.toProto(command))
                .build();
        return call(
                cluster,
                cluster.leader(),
                stub -> ReplyCodec.decode(stub.propose(request).getReply()));
    }

    private static long silentVoters(MetadataCluster cluster, int leader) {
        return call(cluster, leader, stub -> stub.listVoters(DescribeVotersRequest.getDefaultInstance()))
                .getVotersList()
                .stream()
                .filter(voter -> !voter.getLive())
                .count();
    }

    private static SessionProbe registered(MetadataCluster cluster, int id) throws IOException {
        return new SessionProbe(cluster, id, cluster.peerPort(id)).open(cluster.leader());
    }

    private static String peerId(MetadataCluster cluster, int id) {
        VoterPeer peer = cluster.node(cluster.leader()).voters().ofBroker(id);
        return peer == null ? "" : peer.peerId();
    }

    private static DescribeVotersResponse change(MetadataCluster cluster, int voter, int add, int remove) {
        return call(
                cluster,
                voter,
                stub -> stub.proposeVoters(ChangeVotersRequest.newBuilder()
                                .setAddBroker(add)
                                .setRemoveBroker(remove)
                                .build())
                        .getVoters());
    }

    /** Asks whoever leads, until it is the leader that answers. */
    private static String refusal(MetadataCluster cluster, int add, int remove) {
        return await().atMost(LIMIT)
                .until(
                        () -> refusal(cluster, cluster.leader(), add, remove),
                        reason -> !reason.equals("NOT_METADATA_LEADER") && !reason.equals("NO_METADATA_QUORUM"));
    }

    private static String refusal(MetadataCluster cluster, int voter, int add, int remove) {
        try {
            return "changed to " + change(cluster, voter, add, remove);
        } catch (StatusRuntimeException e) {
            return SessionProbe.reason(e).getReason();
        }
    }

    private static <T> T call(MetadataCluster cluster, int voter, Function<MetadataServiceBlockingStub, T> call) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", cluster.peerPort(voter))
                .usePlaintext()
                .build();
        try {
            return call.apply(MetadataServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(LIMIT.toSeconds(), TimeUnit.SECONDS));
        } finally {
            channel.shutdownNow();
        }
    }
}
