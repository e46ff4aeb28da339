package io.thalweg.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.net.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PortCheckTest {
    @TempDir
    private Path folder;

    @Test
    void shouldNotChooseThePortsOfAClusterWhoseBrokersAreAllDown() {
        // This installation has no launcher, so the clusters are created but no broker starts.
        List<LocalCluster> clusters = Stream.of("a", "b")
                .map(name -> new LocalCluster(folder.resolve(name), folder))
                .toList();
        try {
            for (LocalCluster cluster : clusters) {
                assertThatThrownBy(() -> cluster.up(1, 0, false, false, false, false, broker -> {}))
                        .hasMessageContaining("cannot start broker 1");
            }

            assertThat(clusters).map(LocalCluster::bootstrap).doesNotHaveDuplicates();
        } finally {
            clusters.forEach(LocalCluster::delete);
        }
    }

    @Test
    void shouldEndAReservationWithItsCluster() throws IOException {
        var reservations = new PortReservations(Files.createDirectory(folder.resolve("shared")));
        var layout = new LocalLayout(folder.resolve("cluster"));
        var topology = LocalTopology.of(UUID.randomUUID(), 1, 7400);
        layout.write(topology);
        reservations.add(layout, topology);
        assertThat(reservations.contains(7400)).isTrue();

        Files.delete(layout.clusterFile());

        assertThat(reservations.contains(7400)).isFalse();
        assertThat(reservations.directory()).isEmptyDirectory();
    }

    @Test
    void shouldChooseReservedPortsIfNoOthersAreLeft() {
        var reservations = new PortReservations(folder);
        var layout = new LocalLayout(folder.resolve("cluster"));
        layout.write(LocalTopology.of(UUID.randomUUID(), 1, 7400));
        for (int base = 7400; base <= 30_000; base += 200) {
            reservations.add(layout, LocalTopology.of(UUID.randomUUID(), 1, base));
        }

        try (PortClaims claims = new PortClaims()) {
            assertThat(PortCheck.freeBasePort(layout, 1, claims, reservations)).matches(reservations::contains);
        }
    }

    @Test
    void shouldUseNoPortThatEmbeddedBrokersMayChoose() {
        var topology = LocalTopology.of(UUID.randomUUID(), 9, 20_000)
                .withKafka(true)
                .withRegistry(true)
                .withRest(true);

        assertThat(topology.ports(1)).allMatch(FreePorts::isForLocalClusters);
        assertThat(topology.ports(9)).allMatch(FreePorts::isForLocalClusters);
    }

    @Test
    void shouldLeaveAClusterThePortsOfItsStoppedBroker() throws IOException {
        LocalLayout layout = new LocalLayout(folder);
        try (ServerSocket second = new ServerSocket();
                PortClaims later = new PortClaims()) {
            int base;
            try (PortClaims claims = new PortClaims()) {
                base = PortCheck.freeBasePort(layout, 3, claims, PortReservations.ofMachine());
                second.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), base + 100));
            }

            assertThat(PortCheck.freeBasePort(layout, 1, later, PortReservations.ofMachine()))
                    .isNotEqualTo(base);
        }
    }

    @Test
    void shouldGiveTwoClustersThatStartAtOncePortsOfTheirOwn() {
        LocalLayout layout = new LocalLayout(folder);
        int first;
        try (PortClaims one = new PortClaims();
                PortClaims other = new PortClaims()) {
            first = PortCheck.freeBasePort(layout, 3, one, PortReservations.ofMachine());

            assertThat(PortCheck.freeBasePort(layout, 3, other, PortReservations.ofMachine()))
                    .isNotEqualTo(first);
        }
        try (PortClaims later = new PortClaims()) {
            assertThat(PortCheck.freeBasePort(layout, 3, later, PortReservations.ofMachine()))
                    .as("given back")
                    .isLessThanOrEqualTo(first);
        }
    }
}
