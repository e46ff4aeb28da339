package io.thalweg.metadata.app;

import static io.thalweg.metadata.app.MetadataCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.harness.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Voters that are elsewhere than the Raft data, or some of the settings, say. */
@Timeout(180)
@Slow
final class MovedVotersTest {

    @TempDir
    private Path directory;

    @Test
    void shouldComeBackWhenAllHaveMoved() throws IOException {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 3, MetadataCluster.QUICK)) {
            cluster.leader();
            for (int id : List.of(1, 2, 3)) {
                cluster.kill(id);
                cluster.move(id);
            }
            cluster.writeSettings();

            cluster.startFirst();

            int leader = cluster.leader();
            assertThat(cluster.node(leader).voters().peers())
                    .allSatisfy(peer -> assertThat(peer.peerId()).startsWith(peer.brokerId() + "-"));
            assertThat(cluster.fatal).isEmpty();
        }
    }

    /** Which voters restart after one has moved, while their settings still name its old address. */
    static Stream<List<Integer>> restarts() {
        return Stream.of(List.of(), List.of(3, 1, 2));
    }

    static Stream<List<Integer>> otherOrders() {
        return Stream.of(List.of(1, 2), List.of(2, 1), List.of(1, 2, 3));
    }

    @ParameterizedTest
    @MethodSource("restarts")
    void shouldReachAVoterThatMovedAloneWhateverTheOthersSettingsSay(List<Integer> restarts) throws IOException {
        moveOneAndRestart(restarts);
    }

    @ParameterizedTest
    @MethodSource("otherOrders")
    void shouldReachAVoterThatMovedAloneInOtherOrdersOfRestarts(List<Integer> restarts) throws IOException {
        moveOneAndRestart(restarts);
    }

    private void moveOneAndRestart(List<Integer> restarts) throws IOException {
        try (MetadataCluster cluster = MetadataCluster.started(directory, 3, MetadataCluster.QUICK)) {
            cluster.leader();
            cluster.kill(3);
            cluster.move(3);
            cluster.start(3)
                    .running()
                    .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
                    .join();
            try (SessionProbe broker = new SessionProbe(cluster, 3, cluster.peerPort(3)).open(cluster.leader())) {
                broker.awaitActiveAnywhere();
                long registered = cluster.node(cluster.leader()).image().index();
                await().atMost(LIMIT)
                        .until(() -> Stream.of(1, 2, 3)
                                .allMatch(id -> cluster.node(id).image().index() >= registered));
            }
            for (int id : restarts) {
                cluster.kill(id);
                cluster.start(id)
                        .running()
                        .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
                        .join();
                cluster.leader();
            }

            // Each of the others needs the moved voter for a majority.
            for (int dead : List.of(1, 2)) {
                cluster.kill(dead);
                assertThat(cluster.leader()).isNotEqualTo(dead);
                cluster.start(dead)
                        .running()
                        .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
                        .join();
            }
            assertThat(cluster.fatal).isEmpty();
        }
    }
}
