package io.thalweg.cli.local;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.UUID;

/** Finds a taken port before a broker is started, to name it and the remedy at once. */
final class PortCheck {
    private PortCheck() {}

    private static final int PREFERRED = 7400;
    private static final int FIRST = 20_000;
    private static final int STEP = 1_000;
    private static final int ATTEMPTS = 12;

    /**
     * Claims and returns a base port at which that many brokers find all their ports free, preferably 7400. The ports
     * of a stopped cluster are the last resort.
     */
    static int freeBasePort(LocalLayout layout, int brokers, PortClaims claims, PortReservations reservations) {
        for (boolean reserved : new boolean[] {false, true}) {
            for (int i = 0; i < ATTEMPTS; i++) {
                int base = i == 0 ? PREFERRED : FIRST + (i - 1) * STEP;
                // A smaller cluster must not take the ports of a usual one whose first broker is down.
                var topology = LocalTopology.of(new UUID(0, 0), Math.max(brokers, LocalCluster.DEFAULT_BROKERS), base)
                        .withKafka(true)
                        .withRegistry(true)
                        .withRest(true);
                // Probing binds each port for a moment, which could fail a restarting broker, so it comes last.
                if (reservations.contains(base) == reserved
                        && claims.take(base)
                        && topology.brokers(layout).stream().allMatch(broker -> areFree(topology, broker))) {
                    return base;
                }
            }
        }
        throw LocalFailure.refused("PORT_IN_USE", "no free port range found", "choose a --base-port");
    }

    /** @param remedy what the user can do but stop what has the port */
    static void requireFree(LocalTopology topology, LocalBroker broker, String remedy) {
        topology.ports(broker.id()).forEach(port -> requireFree(port, broker, remedy));
    }

    static void requireFree(int port, LocalBroker broker, String remedy) {
        if (isTaken(port)) {
            throw LocalFailure.refused(
                    "PORT_IN_USE",
                    "port " + port + " of broker " + broker.id() + " is in use",
                    "stop the process that listens on it, or " + remedy);
        }
    }

    private static boolean areFree(LocalTopology topology, LocalBroker broker) {
        return topology.ports(broker.id()).stream().noneMatch(PortCheck::isTaken);
    }

    private static boolean isTaken(int port) {
        try (var probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return false;
        } catch (IOException e) {
            return true;
        }
    }
}
