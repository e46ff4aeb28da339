package io.thalweg.testkit;

import io.thalweg.broker.net.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Where the brokers of one cluster listen and keep their data. They keep their ports through restarts. Immutable. */
final class ClusterLayout {

    /** If this shared setting is empty, each broker gets a free port for it. */
    static final String REGISTRY_BIND = "listener.registry.bind";

    private static final String CLUSTER_ID = "b3c1a5d2-7e48-4f0a-9c36-1d2e5f708192";
    private static final String LOOPBACK = "127.0.0.1";
    private static final int MOST_VOTERS = 3;

    private record Ports(int client, int peer, int raft, int registry) {}

    private final Path folder;
    private final List<Ports> ports;
    private final Map<String, String> shared;
    private final List<String> racks;

    private ClusterLayout(Path folder, List<Ports> ports, Map<String, String> shared, List<String> racks) {
        this.shared = Map.copyOf(shared);
        this.racks = List.copyOf(racks);
        this.folder = folder;
        this.ports = List.copyOf(ports);
    }

    /** @param shared further settings of all brokers */
    static ClusterLayout of(Path folder, int brokers, Map<String, String> shared, List<String> racks) {
        boolean registry = "".equals(shared.get(REGISTRY_BIND));
        List<Integer> free = FreePorts.find((registry ? 4 : 3) * brokers);
        List<Ports> ports = IntStream.range(0, brokers)
                .mapToObj(index -> new Ports(
                        free.get(3 * index),
                        free.get(3 * index + 1),
                        free.get(3 * index + 2),
                        registry ? free.get(3 * brokers + index) : 0))
                .toList();
        return new ClusterLayout(folder, ports, shared, racks);
    }

    int brokers() {
        return ports.size();
    }

    /** Where clients reach that broker. */
    String clientAddress(int broker) {
        return LOOPBACK + ":" + portsOf(broker).client();
    }

    String registryAddress(int broker) {
        if (portsOf(broker).registry() == 0) {
            throw new IllegalStateException("the registry port is closed; start with builder().registryPort()");
        }
        return LOOPBACK + ":" + portsOf(broker).registry();
    }

    /** Where clients reach all brokers, separated by commas. */
    String bootstrap() {
        return IntStream.rangeClosed(1, brokers()).mapToObj(this::clientAddress).collect(Collectors.joining(","));
    }

    /**
     * The settings of that broker. An even number of voters bears no more failures than one fewer, so two brokers have
     * one.
     */
    Map<String, String> settings(int broker) {
        Map<String, String> all = new HashMap<>(shared);
        // A busy build machine must not cause failovers or demotions that a test does not expect.
        all.putIfAbsent("session.timeout", "6s");
        all.putIfAbsent("demotion.automatic", "false");
        if (!racks.isEmpty()) {
            all.put("broker.rack", racks.get((broker - 1) % racks.size()));
        }
        all.computeIfPresent(REGISTRY_BIND, (key, given) -> given.isEmpty() ? registryAddress(broker) : given);
        all.putAll(place(broker));
        formerVoter(broker).ifPresent(address -> all.putIfAbsent("metadata.moved.from", address));
        return all;
    }

    /** An earlier cluster in the same directory had other ports, and a broker needs one of them to accept the move. */
    private Optional<String> formerVoter(int broker) {
        Path file = dataDirectory(broker).resolve("voters");
        List<String> current =
                ports.stream().map(each -> LOOPBACK + ":" + each.peer()).toList();
        try {
            List<String> stored = Files.exists(file) ? Files.readAllLines(file) : List.of();
            return stored.stream()
                    .filter(line -> line.startsWith(LOOPBACK + ":") && !current.contains(line))
                    .findFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path dataDirectory(int broker) {
        return folder.resolve("broker-" + broker);
    }

    private Map<String, String> place(int broker) {
        Ports own = portsOf(broker);
        int voters = brokers() < MOST_VOTERS ? 1 : MOST_VOTERS;
        return Map.of(
                "cluster.id",
                CLUSTER_ID,
                "broker.id",
                Integer.toString(broker),
                "data.dir",
                dataDirectory(broker).toString(),
                "metadata.voters",
                IntStream.rangeClosed(1, voters).mapToObj(this::voter).collect(Collectors.joining(",")),
                "listener.client.bind",
                LOOPBACK + ":" + own.client(),
                "listener.peer.bind",
                LOOPBACK + ":" + own.peer(),
                "listener.raft.bind",
                LOOPBACK + ":" + own.raft(),
                "http.bind",
                LOOPBACK + ":0");
    }

    private String voter(int broker) {
        Ports voter = portsOf(broker);
        return broker + "@" + LOOPBACK + ":" + voter.peer() + ":" + voter.raft();
    }

    private Ports portsOf(int broker) {
        return ports.get(broker - 1);
    }
}
