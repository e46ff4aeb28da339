package io.thalweg.metadata.app;

import static io.thalweg.metadata.app.MetadataCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.thalweg.harness.Slow;
import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.consensus.StoppedDirectory;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.proto.v1.ProposeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three voters, whose logs are equal although their images are not. */
@Slow
final class WrongImageTest {
    private final MetadataCluster cluster;

    WrongImageTest(@TempDir Path directory) throws IOException {
        cluster = MetadataCluster.started(directory, 3, MetadataCluster.QUICK);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldStopOnlyTheVoterThatDiffersEvenIfItLeads() throws IOException {
        cluster.withholdDigests = true;
        electWrongVoter();
        cluster.start(3);

        cluster.withholdDigests = false;

        await().atMost(LIMIT).until(() -> !cluster.fatal.isEmpty());
        cluster.kill(1);
        awaitAccepted(new Command.Barrier());
        cluster.start(1).running().join();
        assertThat(cluster.node(1).mayVote())
                .as("votes with the wrong directory")
                .isFalse();
        assertThat(cluster.fatal)
                .singleElement()
                .asString()
                .startsWith("voter 1:")
                .contains("of the majority");
    }

    @Test
    void shouldKeepWorkingWhenAWrongVoterReturnsWhileAnotherIsDown() throws IOException {
        try (SessionProbe broker = new SessionProbe(cluster, 11)) {
            broker.open(cluster.leader()).awaitAnywhere(() -> broker.confirmedIndex() > 0);
        }
        int right = cluster.leader();
        int wrong = right % 3 + 1;
        cluster.kill(wrong);
        cluster.kill(wrong % 3 + 1);
        damageSnapshot(wrong);

        cluster.start(wrong);

        // Both voters check their images several times within these entries.
        long first = awaitAccepted(new Command.Barrier());
        await().atMost(LIMIT)
                .pollInterval(200, TimeUnit.MILLISECONDS)
                .until(() -> awaitAccepted(new Command.Barrier()) > first + 20 && cluster.leader() == right);
        assertThat(cluster.fatal).isEmpty();
    }

    @Test
    void shouldOutvoteTheWrongDigestOfAnOlderLeader() throws IOException {
        try (SessionProbe broker = new SessionProbe(cluster, 11)) {
            broker.open(cluster.leader()).awaitActiveAnywhere();

            long logged = awaitWrongDigest();

            broker.awaitAnywhere(() -> broker.confirmedIndex() > logged);
            awaitAccepted(new Command.Barrier());
            assertThat(cluster.fatal).isEmpty();
        }
    }

    @Test
    void shouldStopAtAWrongDigestThatNoMajorityOutvotes() throws IOException {
        cluster.withholdDigests = true;

        awaitWrongDigest();

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(cluster.fatal)
                        .anySatisfy(message -> assertThat(message).contains("no majority confirms it")));
        for (int id = 1; id <= 3; id++) {
            cluster.kill(id);
            cluster.start(id).running().join();
            assertThat(cluster.node(id).mayVote())
                    .as("voter %d has kept its directory", id)
                    .isTrue();
        }
    }

    /** Leaves voters 1 and 2 running. Voter 1 leads, because its log is longer. */
    private void electWrongVoter() throws IOException {
        cluster.kill(2);
        long behind = awaitAccepted(new Command.Barrier());
        await().atMost(LIMIT).until(() -> cluster.node(1).image().index() >= behind);
        cluster.kill(1);
        cluster.kill(3);
        damageSnapshot(1);
        cluster.start(1);
        cluster.start(2);
        assertThat(cluster.leader()).isEqualTo(1);
    }

    private void damageSnapshot(int voter) throws IOException {
        new StoppedDirectory(cluster.groupDirectory(voter))
                .addToSnapshot(new Command.RegisterBroker(ClusterFixture.registration(9, 1, RestartKind.LOSSY, 0, 0)));
    }

    private long awaitWrongDigest() {
        ClusterImage image = cluster.node(cluster.leader()).image();
        return awaitAccepted(new Command.Digest(image.index(), image.digest() + 1));
    }

    private long awaitAccepted(Command command) {
        return await().atMost(LIMIT)
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(() -> propose(cluster.leader(), command), index -> index > 0);
    }

    private long propose(int voter, Command command) {
        ProposeRequest request = ProposeRequest.newBuilder()
                .setCommand(CommandCodec.toProto(command))
                .build();
        return SessionProbe.propose(cluster, voter, request).getIndex();
    }
}
