package io.thalweg.metadata.app;

import static io.thalweg.metadata.app.MetadataCluster.LIMIT;
import static io.thalweg.metadata.app.SessionProbe.active;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.thalweg.harness.Slow;
import io.thalweg.metadata.FreePorts;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.proto.v1.Barrier;
import io.thalweg.proto.v1.Command;
import io.thalweg.proto.v1.CreateTopic;
import io.thalweg.proto.v1.PartitionAssignment;
import io.thalweg.proto.v1.ProposeRequest;
import io.thalweg.proto.v1.ProposeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Slow
final class MetadataNodeTest {
    /** It waits ten seconds for brokers to act on an image. */
    private static final Duration BEFORE_THE_LEADER_GIVES_UP = Duration.ofSeconds(8);

    private static final ProposeRequest BARRIER = ProposeRequest.newBuilder()
            .setCommand(Command.newBuilder().setBarrier(Barrier.getDefaultInstance()))
            .build();

    @TempDir
    private Path directory;

    @Test
    void shouldLeaveNoRaftServerBehindWhenKilledWhileStarting() throws IOException {
        try (MetadataCluster cluster = new MetadataCluster(directory, 1, 1, MetadataCluster.PATIENT)) {
            MetadataNode node = cluster.start(1);
            await().atMost(LIMIT)
                    .pollInterval(1, TimeUnit.MILLISECONDS)
                    .until(() -> Files.exists(directory.resolve("voter-1")));

            node.kill();

            assertThat(node.running()).as("the start has ended").isDone();
            assertThat(FreePorts.isFree(cluster.raftPort(1))).isTrue();
        }
    }

    @Test
    void shouldRegisterActivateAndFeedABroker() throws IOException {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 1);
                SessionProbe broker = new SessionProbe(cluster, 11).open(cluster.leader())) {
            broker.awaitActive();
            ProposeResponse created = SessionProbe.propose(cluster, 1, topic("first", 11));

            ClusterImage fed = broker.awaitImage(image -> image.index() >= created.getIndex());

            assertThat(created.getReply().hasAccepted()).isTrue();
            assertThat(fed.topic("first")).isNotNull();
            await().atMost(LIMIT).until(() -> {
                ClusterImage own = cluster.node(1).image();
                return broker.awaitImage(image -> true).equals(own);
            });
            await().atMost(LIMIT).until(() -> {
                broker.beat();
                return broker.leased();
            });
            assertThat(cluster.fatal).isEmpty();
        }
    }

    @Test
    void shouldStopABrokerOnlyIfAnotherProcessReplacesItsSession() throws IOException {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 1);
                SessionProbe broker = new SessionProbe(cluster, 11).open(cluster.leader());
                SessionProbe lateRequest = new SessionProbe(cluster, 11).inProcessOf(broker);
                SessionProbe otherProcess = new SessionProbe(cluster, 11).atAddressOf(broker);
                SessionProbe elsewhere = new SessionProbe(cluster, 11)) {
            broker.awaitActive();

            assertThat(elsewhere.open(cluster.leader()).awaitEnd().getReason()).isEqualTo("BROKER_ID_IN_USE");

            lateRequest.open(cluster.leader());
            assertThat(broker.awaitEnd().getReason()).isEqualTo("BROKER_NOT_READY");

            otherProcess.open(cluster.leader());
            assertThat(lateRequest.awaitEnd().getReason()).isEqualTo("STALE_BROKER_EPOCH");

            otherProcess.awaitActive();
            otherProcess.breakStream();
            elsewhere.awaitActiveAnywhere();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"creation", "duplicate", "barrier"})
    void shouldAnswerAProposalWhenTheLeadersServe(String kind) throws Exception {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 1);
                SessionProbe broker = new SessionProbe(cluster, 11).open(cluster.leader())) {
            broker.awaitActive();
            ProposeRequest creation = topic("served", 11);
            if (!kind.equals("creation")) {
                SessionProbe.propose(cluster, 1, creation);
            }
            ProposeRequest request = ProposeRequest.newBuilder()
                    .setCommand(
                            kind.equals("barrier")
                                    ? Command.newBuilder()
                                            .setBarrier(Barrier.getDefaultInstance())
                                            .build()
                                    : creation.getCommand())
                    .setWaitUntilServed(true)
                    .build();

            var answer = CompletableFuture.supplyAsync(
                    () -> SessionProbe.propose(cluster, 1, request), task -> new Thread(task, "proposer").start());
            await().pollDelay(Duration.ofMillis(300)).until(() -> true);
            assertThat(answer).isNotDone();
            broker.awaitImage(image -> image.topic("served") != null);

            await().atMost(BEFORE_THE_LEADER_GIVES_UP).until(() -> {
                broker.beat();
                return answer.isDone();
            });
            assertThat(answer.get().getReply().hasAccepted()).isTrue();
        }
    }

    @Test
    void shouldFenceAtOnceAProcessThatIsGoneAndNotOneWhoseStreamBroke() throws IOException {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 1);
                SessionProbe dead = new SessionProbe(cluster, 11).open(cluster.leader());
                SessionProbe broken = new SessionProbe(cluster, 12).open(cluster.leader())) {
            dead.awaitActive();
            broken.awaitActive();

            broken.breakStream();
            dead.die();

            await().atMost(LIMIT)
                    .pollInterval(5, TimeUnit.MILLISECONDS)
                    .until(() -> !active(cluster.node(1).image(), 11));
            await().during(Duration.ofMillis(700))
                    .atMost(LIMIT)
                    .until(() -> active(cluster.node(1).image(), 12));

            long epoch = broken.epoch();
            broken.open(cluster.leader()).awaitActive();
            assertThat(broken.epoch()).isEqualTo(epoch);
        }
    }

    @Test
    void shouldFenceASilentBrokerAfterTheSession() throws IOException {
        MetadataSettings.Timing brief = MetadataCluster.QUICK.withSession(Duration.ofSeconds(1));
        try (MetadataCluster cluster = MetadataCluster.started(directory, 1, brief);
                SessionProbe broker = new SessionProbe(cluster, 11).open(cluster.leader())) {
            broker.awaitActive();

            await().atMost(LIMIT)
                    .pollInterval(50, TimeUnit.MILLISECONDS)
                    .until(() -> !active(cluster.node(1).image(), 11));

            broker.awaitActive();
        }
    }

    @Test
    void shouldLetALeavingBrokerGoWhenTheOthersDoWithoutIt() throws IOException {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 1);
                SessionProbe staying = new SessionProbe(cluster, 11).open(cluster.leader());
                SessionProbe leaving = new SessionProbe(cluster, 12).open(cluster.leader())) {
            leaving.awaitActive();
            staying.awaitImage(image -> active(image, 11) && active(image, 12));

            leaving.leave();

            await().atMost(LIMIT)
                    .pollInterval(5, TimeUnit.MILLISECONDS)
                    .until(() -> !active(cluster.node(1).image(), 12));
            assertThat(leaving.ended()).isFalse();
            staying.awaitImage(image -> !active(image, 12));
            await().atMost(BEFORE_THE_LEADER_GIVES_UP).until(() -> {
                staying.beat();
                return leaving.ended();
            });
            assertThat(active(cluster.node(1).image(), 11)).isTrue();
            assertThat(cluster.fatal).isEmpty();
        }
    }

    @Test
    void shouldCarrySessionsOverToAnotherLeaderAndFenceOneThatDiedMeanwhile() throws IOException {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 3)) {
            int first = cluster.leader();
            try (SessionProbe living = new SessionProbe(cluster, 11).open(first);
                    SessionProbe dead = new SessionProbe(cluster, 12).open(first)) {
                living.awaitActive();
                dead.awaitActive();

                cluster.kill(first);
                dead.die();
                cluster.suspectLeader();
                int second = cluster.leader();

                await().atMost(LIMIT)
                        .pollInterval(5, TimeUnit.MILLISECONDS)
                        .until(() -> !active(cluster.node(second).image(), 12));
                long epoch = living.epoch();
                living.open(second).awaitImage(image -> !active(image, 12));
                assertThat(living.epoch()).isEqualTo(epoch);
                assertThat(active(cluster.node(second).image(), 11)).isTrue();
                assertThat(cluster.fatal).isEmpty();
            }
        }
    }

    @Test
    void shouldSayWhoLeadsAndWhenNobodyDoes() throws IOException {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 3)) {
            int leader = cluster.leader();
            int follower = cluster.follower();

            Throwable elsewhere = catchThrowable(() -> SessionProbe.propose(cluster, follower, BARRIER));
            try (SessionProbe broker = new SessionProbe(cluster, 11).open(follower)) {
                assertThat(broker.awaitEnd().getReason()).isEqualTo("NOT_METADATA_LEADER");
            }
            try (SessionProbe stranger = new SessionProbe(cluster, 11).open(leader, "another")) {
                assertThat(stranger.awaitEnd().getReason()).isEqualTo("WRONG_CLUSTER");
            }
            assertThat(SessionProbe.reason(elsewhere).getReason()).isEqualTo("NOT_METADATA_LEADER");
            assertThat(SessionProbe.reason(elsewhere).getMetadataMap())
                    .containsEntry("port", "" + cluster.peerPort(leader));

            IntStream.of(1, 2, 3).filter(id -> id != follower).forEach(cluster::kill);
            cluster.suspectLeader();
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(SessionProbe.reason(
                                            catchThrowable(() -> SessionProbe.propose(cluster, follower, BARRIER)))
                                    .getReason())
                            .isEqualTo("NO_METADATA_QUORUM"));
        }
    }

    private static ProposeRequest topic(String name, int broker) {
        return ProposeRequest.newBuilder()
                .setCommand(Command.newBuilder()
                        .setCreateTopic(CreateTopic.newBuilder()
                                .setName(name)
                                .setTopicId(ByteString.copyFromUtf8((name + "0123456789abcdef").substring(0, 16)))
                                .putConfig("min.insync.replicas", "1")
                                .addPartitions(PartitionAssignment.newBuilder().addReplicas(broker))))
                .build();
    }
}
