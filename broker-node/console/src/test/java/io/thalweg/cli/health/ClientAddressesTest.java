package io.thalweg.cli.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.admin.BrokerDescription;
import io.thalweg.client.api.admin.BrokerState;
import io.thalweg.client.api.admin.ClusterDescription;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClientAddressesTest {
    private static BrokerDescription broker(int id, int port, BrokerState state) {
        return new BrokerDescription(id, 1, new BrokerAddress("127.0.0.1", port), "", state, 3, 6);
    }

    private static ClientAddresses.Findings look(BrokerDescription... brokers) {
        return ClientAddresses.look(new ClusterDescription("c", 1, 9, List.of(brokers), 0, 0, List.of(), 0, List.of()));
    }

    private static int closedPort() throws IOException {
        try (ServerSocket once = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return once.getLocalPort();
        }
    }

    @Test
    void shouldNameABrokerThatLivesAndTakesNoConnectionOfClients() throws IOException {
        int closed = closedPort();
        try (ServerSocket open = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ClientAddresses.Findings findings = look(
                    broker(1, open.getLocalPort(), BrokerState.ACTIVE),
                    broker(2, closed, BrokerState.ACTIVE),
                    broker(3, closed, BrokerState.FENCED));

            assertThat(findings.notes()).isEmpty();
            assertThat(findings.problems())
                    .singleElement()
                    .satisfies(problem -> assertThat(problem)
                            .startsWith("broker 2 is active, but is unreachable from this host at 127.0.0.1:" + closed)
                            .contains("it leads 3 partitions", "listener.client.advertised"));
        }
    }

    /** One of them has answered, so the brokers are well, and the caller came through a forwarded port. */
    @Test
    void shouldOnlyNoteThatTheCallerReachesNoBrokerWhereClientsAreSent() throws IOException {
        int closed = closedPort();

        ClientAddresses.Findings findings =
                look(broker(1, closed, BrokerState.ACTIVE), broker(2, closed, BrokerState.DRAINING));

        assertThat(findings.problems()).isEmpty();
        assertThat(findings.notes())
                .singleElement()
                .satisfies(
                        note -> assertThat(note).contains("broker 1 at 127.0.0.1:" + closed, "where your clients run"));
    }
}
