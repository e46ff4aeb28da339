package io.thalweg.broker.app;

import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.thalweg.proto.v1.ChangeVotersRequest;
import io.thalweg.proto.v1.DescribeVotersRequest;
import io.thalweg.proto.v1.DescribeVotersResponse;
import io.thalweg.proto.v1.FindCoordinatorRequest;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.VoterInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voters lose their data directories, and nobody runs a command. */
final class VoterReplacementIT {

    @TempDir
    private Path folder;

    @Test
    void shouldVoteAgainBeforeItIsReady() throws IOException {
        try (TestCluster cluster = TestCluster.start(folder, 3)) {
            writeRecord(cluster);
            List<String> before = peers(describe(cluster, 1));
            loseDisk(cluster, 2, "lost");

            cluster.startAgain(2);

            List<String> after = peers(describe(cluster, 1));
            assertThat(after).contains(before.get(0), before.get(2)).anyMatch(peer -> !before.contains(peer));
            soon(() -> assertThat(peers(change(cluster, 2, 2)))
                    .as("a script that replaces the voter succeeds, and changes nothing")
                    .hasSize(3)
                    .isSubsetOf(after));
            assertSurvivesTheLossOf(cluster, 3);
        }
    }

    @Test
    @ReleaseOnly("two replacements; VoterChangesTest covers the return of a removed voter")
    void shouldNeverVoteWithAnOldDiskThatReturns() throws IOException {
        try (TestCluster cluster = TestCluster.start(folder, 3)) {
            writeRecord(cluster);
            String first = peers(describe(cluster, 1)).get(1);
            loseDisk(cluster, 2, "first");
            cluster.startAgain(2);
            String second = awaitThreeLive(cluster).get(1);
            loseDisk(cluster, 2, "second");
            Files.move(folder.resolve("first"), folder.resolve("broker-2"));

            cluster.startAgain(2);

            assertThat(awaitThreeLive(cluster)).doesNotContain(first, second);
            assertSurvivesTheLossOf(cluster, 3);
        }
    }

    /** Each crash comes later after the new Raft server has started, and hits the new voter or the leader. */
    @Test
    @ReleaseOnly("six crashes; VoterChangesTest covers the restart during a join")
    void shouldFinishAReplacementThatACrashInterrupts() throws IOException {
        try (TestCluster cluster = TestCluster.start(folder, 3)) {
            writeRecord(cluster);
            for (int round = 0; round < 6; round++) {
                loseDisk(cluster, 2, "lost-" + round);
                cluster.begin(2);
                Path raft = folder.resolve("broker-2").resolve("metadata");
                await().atMost(Duration.ofMinutes(1))
                        .pollInterval(Duration.ofMillis(2))
                        .until(() -> Files.exists(raft.resolveSibling("metadata.state")));
                await().pollDelay(Duration.ofMillis(30L * round * round)).until(() -> true);
                cluster.kill(round % 2 == 0 ? 2 : Math.max(1, cluster.node(1).metadataLeader()));

                cluster.startAllAgain();

                awaitThreeLive(cluster);
            }
            assertSurvivesTheLossOf(cluster, 3);
        }
    }

    @Test
    @ReleaseOnly("waits for something not to happen; FormationRuleTest covers the rule")
    void shouldNotFormAMajorityOfEmptyDisks() throws IOException {
        try (TestCluster cluster = TestCluster.start(folder, 3)) {
            writeRecord(cluster);
            List<String> before = peers(describe(cluster, 1));
            for (int id : List.of(2, 3)) {
                cluster.kill(id);
            }
            for (int id : List.of(2, 3)) {
                Files.move(folder.resolve("broker-" + id), folder.resolve("lost-" + id));
                cluster.begin(id);
            }

            await().during(Duration.ofSeconds(8))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> !cluster.node(2).serving().isDone()
                            && !cluster.node(3).serving().isDone());

            // One of the disks is found, which restores the majority.
            cluster.kill(2);
            Files.move(folder.resolve("broker-2"), folder.resolve("empty"));
            Files.move(folder.resolve("lost-2"), folder.resolve("broker-2"));
            cluster.startAllAgain();
            assertThat(awaitThreeLive(cluster))
                    .contains(before.get(0), before.get(1))
                    .doesNotContain(before.get(2));
            assertSurvivesTheLossOf(cluster, 2);
        }
    }

    @Test
    @ReleaseOnly("copies 64 partitions twice; CoordinatorGrowthTest covers the plan")
    void shouldReplicateCommittedOffsetsOnceThereAreThreeVoters() {
        try (TestCluster cluster = TestCluster.unstarted(folder, 3)) {
            TestCluster.Ports first = cluster.portsOf(1);
            for (int id = 1; id <= 3; id++) {
                cluster.set(id, Map.of("metadata.voters", "1@127.0.0.1:" + first.peer() + ":" + first.raft()));
            }
            cluster.startAllAgain();
            soon(() -> GroupServiceGrpc.newBlockingStub(cluster.channel(1))
                    .findCoordinator(
                            FindCoordinatorRequest.newBuilder().setGroup("g").build()));
            assertThat(cluster.node(1).image().partitions())
                    .allMatch(partition -> partition.replicas().size() == 1);

            change(cluster, 2, 0);
            change(cluster, 3, 0);

            soon(() -> {
                ClusterImage image = cluster.node(1).image();
                assertThat(image.partitions())
                        .isNotEmpty()
                        .allMatch(partition -> image.inSync(partition).size() == 3);
            });
        }
    }

    private static void writeRecord(TestCluster cluster) {
        new RawClient(cluster.channel(1)).createTopic("t", 1, 3);
        cluster.awaitServed("t");
        leader(cluster).produce("t", 0, "kept");
    }

    /** The two remaining brokers are a quorum and an in-sync set. */
    private static void assertSurvivesTheLossOf(TestCluster cluster, int broker) {
        cluster.kill(broker);
        soon(() -> assertThat(live(describe(cluster, 1))).isEqualTo(2));
        cluster.awaitServed("t");
        soon(() -> assertThat(leader(cluster).values("t", 0, 0)).containsExactly("kept"));
    }

    private static RawClient leader(TestCluster cluster) {
        return new RawClient(cluster.channel(new RawClient(cluster.channel(1))
                .metadata("t")
                .getTopics(0)
                .getPartitions(0)
                .getLeader()));
    }

    private void loseDisk(TestCluster cluster, int id, String keepAs) throws IOException {
        cluster.kill(id);
        // Otherwise the next process might open the port before the probe, and wait for the old session to end.
        soon(() -> {
            Broker broker = cluster.node(1).image().broker(new BrokerId(id));
            assertThat(Objects.requireNonNull(broker).active()).isFalse();
        });
        Files.move(folder.resolve("broker-" + id), folder.resolve(keepAs));
    }

    private static List<String> awaitThreeLive(TestCluster cluster) {
        return peers(await().atMost(Duration.ofMinutes(1))
                .until(() -> describe(cluster, 1), voters -> voters.getVotersCount() == 3 && live(voters) == 3));
    }

    private static DescribeVotersResponse change(TestCluster cluster, int add, int remove) {
        return admin(cluster, 1)
                .changeVoters(ChangeVotersRequest.newBuilder()
                        .setAddBroker(add)
                        .setRemoveBroker(remove)
                        .build())
                .getVoters();
    }

    private static AdminServiceBlockingStub admin(TestCluster cluster, int broker) {
        return AdminServiceGrpc.newBlockingStub(cluster.channel(broker)).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    private static DescribeVotersResponse describe(TestCluster cluster, int broker) {
        // Only a metadata leader answers.
        return await().pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(
                        () -> admin(cluster, broker).describeVoters(DescribeVotersRequest.getDefaultInstance()),
                        voters -> voters.getVotersCount() > 0);
    }

    private static List<String> peers(DescribeVotersResponse voters) {
        return voters.getVotersList().stream().map(VoterInfo::getPeerId).toList();
    }

    private static long live(DescribeVotersResponse voters) {
        return voters.getVotersList().stream().filter(VoterInfo::getLive).count();
    }
}
