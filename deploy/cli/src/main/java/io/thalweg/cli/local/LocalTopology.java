package io.thalweg.cli.local;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Shape of a local cluster. Broker N has its ports at base + 100 (N - 1): client +0, peer +1, Raft +2, HTTP +80,
 * registry +81, REST +82, Kafka +92.
 *
 * @param brokerCount 1 to 9
 * @param basePort 1 024 to 64 000
 * @param secure whether its brokers require TLS and have an admin secret
 * @param kafka whether they have a port for Kafka's clients
 * @param registry whether they serve the schema registry's REST API
 * @param rest whether they serve records over HTTP
 */
record LocalTopology(
        UUID clusterId, int brokerCount, int basePort, boolean secure, boolean kafka, boolean registry, boolean rest) {
    private static final int PORT_STEP = 100;
    private static final int MAX_BROKERS = 9;

    LocalTopology {
        if (brokerCount < 1 || brokerCount > MAX_BROKERS) {
            throw LocalFailure.usage("a local cluster has 1 to " + MAX_BROKERS + " brokers", "see --brokers");
        }
        if (basePort < 1024 || basePort > 64_000) {
            throw LocalFailure.usage("base port " + basePort + " is out of range", "use 1024 to 64000");
        }
    }

    static LocalTopology of(UUID clusterId, int brokers, int basePort) {
        return new LocalTopology(clusterId, brokers, basePort, false, false, false, false);
    }

    LocalTopology secured(boolean value) {
        return new LocalTopology(clusterId, brokerCount, basePort, value, kafka, registry, rest);
    }

    LocalTopology withKafka(boolean value) {
        return new LocalTopology(clusterId, brokerCount, basePort, secure, value, registry, rest);
    }

    LocalTopology withRegistry(boolean value) {
        return new LocalTopology(clusterId, brokerCount, basePort, secure, kafka, value, rest);
    }

    LocalTopology withRest(boolean value) {
        return new LocalTopology(clusterId, brokerCount, basePort, secure, kafka, registry, value);
    }

    int clientPort(int id) {
        return basePort + PORT_STEP * (id - 1);
    }

    int peerPort(int id) {
        return clientPort(id) + 1;
    }

    int raftPort(int id) {
        return clientPort(id) + 2;
    }

    int httpPort(int id) {
        return clientPort(id) + 80;
    }

    int registryPort(int id) {
        return clientPort(id) + 81;
    }

    int restPort(int id) {
        return clientPort(id) + 82;
    }

    int kafkaPort(int id) {
        return clientPort(id) + 92;
    }

    /** All ports on which a broker listens. */
    List<Integer> ports(int id) {
        List<Integer> ports = new ArrayList<>(List.of(clientPort(id), peerPort(id), raftPort(id), httpPort(id)));
        if (kafka) {
            ports.add(kafkaPort(id));
        }
        if (registry) {
            ports.add(registryPort(id));
        }
        if (rest) {
            ports.add(restPort(id));
        }
        return ports;
    }

    /** The value of {@code metadata.voters}: the first three brokers, or the only one. */
    String voters() {
        int voters = brokerCount >= 5 ? 5 : Math.min(brokerCount, 3);
        return IntStream.rangeClosed(1, voters)
                .mapToObj(id -> id + "@127.0.0.1:" + peerPort(id) + ":" + raftPort(id))
                .collect(Collectors.joining(","));
    }

    List<LocalBroker> brokers(LocalLayout layout) {
        return IntStream.rangeClosed(1, brokerCount)
                .mapToObj(id -> broker(layout, id))
                .toList();
    }

    private LocalBroker broker(LocalLayout layout, int id) {
        ProcessHandle process = layout.process(id);
        return new LocalBroker(
                id,
                process,
                process != null || layout.dataInUse(id),
                layout.dataFolder(id),
                "127.0.0.1:" + clientPort(id),
                "127.0.0.1:" + httpPort(id));
    }
}
