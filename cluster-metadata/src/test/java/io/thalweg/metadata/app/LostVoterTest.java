package io.thalweg.metadata.app;

import static io.thalweg.metadata.app.MetadataCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.harness.Slow;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.VoterPeer;
import io.thalweg.metadata.model.VoterSet;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The vote of a dead broker moves to broker 4, on real Raft servers. */
@Timeout(180)
@Slow
final class LostVoterTest {

    private static final MetadataSettings.Timing TIMING =
            MetadataCluster.QUICK.withVoterReplacement(Duration.ofMillis(1));

    @TempDir
    private Path directory;

    @Test
    void shouldSurviveASecondFailureAndTheReturnOfTheOldVoter() throws IOException {
        try (MetadataCluster cluster = new MetadataCluster(directory, 4, 3, TIMING)) {
            int lost = loseAVoter(cluster);
            VoterSet voters = awaitReplaced(cluster, lost);

            MetadataNode empty = cluster.startIn("empty", lost, new UUID(99L << 32, lost));
            empty.running().join();
            assertThat(empty.localVote().peerId()).isEmpty();
            cluster.kill(lost);

            // The old voter still has its log and its old configuration, and stands for election.
            MetadataNode returned = cluster.start(lost);
            returned.running().join();
            cluster.kill(lost % 3 + 1);
            int survivor = (lost + 1) % 3 + 1;
            long index = cluster.node(survivor).image().index();
            await().atMost(LIMIT).until(() -> cluster.node(4).image().index() > index + 1);
            assertThat(cluster.leader()).isIn(survivor, 4);

            returned.onVoters(voters);
            await().atMost(LIMIT).until(() -> !returned.mayVote());
            assertThat(cluster.node(4).voters().peers()).containsExactlyInAnyOrderElementsOf(voters.peers());
            assertThat(cluster.fatal).isEmpty();
        }
    }

    @Test
    void shouldFinishAfterTheLeaderCrashedDuringTheChange() throws IOException {
        try (MetadataCluster cluster = new MetadataCluster(directory, 4, 3, TIMING)) {
            int lost = loseAVoter(cluster);
            await().atMost(LIMIT)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> !cluster.node(4).localVote().peerId().isEmpty());

            int leader = cluster.leader();
            cluster.kill(leader);
            cluster.start(leader);

            awaitReplaced(cluster, lost);
            assertThat(cluster.fatal).isEmpty();
        }
    }

    private static int loseAVoter(MetadataCluster cluster) throws IOException {
        cluster.startFirst();
        int lost = cluster.follower();
        cluster.start(4).running().join();
        try (SessionProbe spare = probe(cluster, 4);
                SessionProbe dying = probe(cluster, lost)) {
            spare.awaitActiveAnywhere();
            dying.awaitActiveAnywhere();
            cluster.kill(lost);
        }
        return lost;
    }

    private static SessionProbe probe(MetadataCluster cluster, int id) throws IOException {
        return new SessionProbe(cluster, id, cluster.peerPort(id))
                .atLevel(FeatureLevel.SUPPORTED)
                .open(cluster.leader());
    }

    private static VoterSet awaitReplaced(MetadataCluster cluster, int lost) {
        await().atMost(LIMIT).untilAsserted(() -> {
            for (int id : new int[] {lost % 3 + 1, (lost + 1) % 3 + 1, 4}) {
                assertThat(cluster.node(id).voters().peers())
                        .extracting(VoterPeer::brokerId)
                        .hasSize(3)
                        .contains(4)
                        .doesNotContain(lost);
            }
        });
        return cluster.node(4).voters();
    }
}
