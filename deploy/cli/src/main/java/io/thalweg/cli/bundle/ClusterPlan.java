package io.thalweg.cli.bundle;

import io.thalweg.broker.config.HostPort;
import io.thalweg.broker.config.KafkaListenerKeys;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Derives the settings of each broker from those that all brokers share. Advertised ports follow the bind addresses.
 *
 * @param shared the settings of all brokers, including the cluster id and the voters
 */
record ClusterPlan(Map<String, String> shared) {
    private static final Set<String> GENERATED = Set.of(
            BrokerSettings.CLUSTER_ID,
            BrokerSettings.BROKER_ID,
            BrokerSettings.VOTERS,
            BrokerSettings.CLIENT_ADVERTISED,
            "listener.peer.advertised",
            "listener.kafka.advertised",
            "tls.mode");

    /**
     * One broker.
     *
     * @param rack empty for none
     * @param kafkaAddresses what its named Kafka listeners advertise, by listener
     */
    record Broker(int id, String host, String rack, Map<String, HostPort> kafkaAddresses) {}

    ClusterPlan {
        shared = Map.copyOf(shared);
    }

    /** Plans a new cluster whose broker ids follow the order of the hosts. The first hosts are the voters. */
    static ClusterPlan of(UUID clusterId, List<String> hosts, Map<String, String> chosen) {
        requireDistinctAndReachable(hosts);
        Set<String> files = BrokerSettings.securityFiles(Path.of("")).keySet();
        for (String key : chosen.keySet()) {
            if (GENERATED.contains(key) || files.contains(key)) {
                throw new IllegalArgumentException("--set cannot change " + key + ", because this command sets it");
            }
            if (KafkaListenerKeys.listenerOf(key) != null && key.endsWith(".advertised")) {
                throw new IllegalArgumentException(
                        "--set would give all brokers the same " + key + "; use --kafka-listener");
            }
        }
        Map<String, String> shared = new TreeMap<>(chosen);
        int peerPort = port(chosen, "peer", 7401);
        int raftPort = port(chosen, "raft", 7402);
        shared.put(BrokerSettings.CLUSTER_ID, clusterId.toString());
        shared.put(
                BrokerSettings.VOTERS,
                IntStream.range(0, voterCount(hosts.size()))
                        .mapToObj(i -> (i + 1) + "@" + new HostPort(hosts.get(i), peerPort) + ":" + raftPort)
                        .collect(Collectors.joining(",")));
        return new ClusterPlan(shared);
    }

    /** An even number of voters tolerates no more failures than the next lower odd number. */
    static int voterCount(int hosts) {
        return Math.min(5, hosts % 2 == 0 ? hosts - 1 : hosts);
    }

    static void requireDistinctAndReachable(List<String> hosts) {
        Set<String> seen = new HashSet<>();
        for (String host : hosts) {
            if (!seen.add(host)) {
                throw new IllegalArgumentException("host " + host + " is listed twice; each host runs one broker");
            }
            if (hosts.size() > 1 && new HostPort(host, 0).isLoopback()) {
                throw new IllegalArgumentException("other hosts cannot reach " + host
                        + "; for several brokers on one machine, use `thalweg local up --secure`");
            }
        }
    }

    static void requireDistinctKafkaAddresses(List<Broker> brokers) {
        Set<HostPort> seen = new HashSet<>();
        for (Broker broker : brokers) {
            for (HostPort address : broker.kafkaAddresses().values()) {
                if (!seen.add(address)) {
                    throw new IllegalArgumentException("the Kafka address " + address
                            + " is used twice; each listener of each broker needs its own host or port");
                }
            }
        }
    }

    /** Returns the validated settings of the broker's bundle. */
    Map<String, String> settingsOf(Broker broker) {
        Map<String, String> settings = new TreeMap<>(shared);
        settings.put(BrokerSettings.BROKER_ID, Integer.toString(broker.id()));
        settings.put(BrokerSettings.CLIENT_ADVERTISED, clientAddress(broker));
        settings.put("listener.peer.advertised", address(broker, "peer", 7401));
        if (!shared.getOrDefault(BrokerSettings.KAFKA_BIND, "").isEmpty()) {
            settings.put("listener.kafka.advertised", address(broker, "kafka", 9092));
        }
        for (String listener : KafkaListenerKeys.listenersOf(shared.keySet())) {
            if (!listener.equals("kafka")
                    && !shared.getOrDefault(BrokerSettings.bindKey(listener), "")
                            .isEmpty()) {
                settings.put(BrokerSettings.advertisedKey(listener), address(broker, listener, 9092));
            }
        }
        broker.kafkaAddresses().forEach((listener, address) -> {
            settings.putIfAbsent(BrokerSettings.bindKey(listener), "0.0.0.0:" + address.port());
            settings.put(BrokerSettings.advertisedKey(listener), address.toString());
        });
        if (!broker.rack().isEmpty()) {
            settings.put(BrokerSettings.RACK, broker.rack());
        }
        var unused = BrokerSettings.validate(settings);
        return settings;
    }

    String clientAddress(Broker broker) {
        return address(broker, "client", 7400);
    }

    private String address(Broker broker, String listener, int defaultPort) {
        return new HostPort(broker.host(), port(shared, listener, defaultPort)).toString();
    }

    private static int port(Map<String, String> settings, String listener, int defaultPort) {
        String key = BrokerSettings.bindKey(listener);
        String text = settings.get(key);
        if (text == null) {
            return defaultPort;
        }
        HostPort bind = HostPort.parse(text);
        if (bind == null || bind.port() == 0) {
            throw BrokerSettings.invalid(
                    key + " = " + text + " is not an address with a fixed port",
                    "use a value such as 0.0.0.0:" + defaultPort);
        }
        return bind.port();
    }
}
