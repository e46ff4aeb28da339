package io.thalweg.broker.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ports of the broker.
 *
 * @param client gRPC for clients
 * @param external gRPC for clients who are told other addresses, null for none
 * @param kafka for Kafka's clients, null for none
 * @param registry the schema registry's REST API, null for none
 * @param rest records over HTTP, null for none
 * @param peer gRPC for other brokers
 * @param raft Raft, used by voters only
 * @param http metrics and health
 * @param configuredConnections the values of the two settings; {@link #mostConnections} has the effective totals
 * @param reconnectsPerSecond the rate limit of each client port for addresses that keep reconnecting
 */
public record ListenersSettings(
        ListenerSettings client,
        @Nullable ListenerSettings external,
        @Nullable KafkaSettings kafka,
        @Nullable RestPortSettings registry,
        @Nullable RestPortSettings rest,
        ListenerSettings peer,
        ListenerSettings raft,
        ListenerSettings http,
        MostConnections configuredConnections,
        int reconnectsPerSecond) {

    /** The registry's requests are rare and short, so it gets only a tenth. */
    private static final int REGISTRY_DIVISOR = 10;

    /** Each waiting worker holds a connection to the REST port. */
    private static final int REST_DIVISOR = 5;

    /** The ports that serve clients. */
    public List<ListenerSettings> forClients() {
        return Stream.of(
                        forGrpcClients().stream(),
                        forKafkaClients().stream().map(KafkaListenerSettings::address),
                        restPorts().map(RestPortSettings::address))
                .flatMap(ports -> ports)
                .toList();
    }

    /** Whether the broker starts without that listener if its port is taken. */
    public boolean isOptional(ListenerSettings listener) {
        return restPorts().anyMatch(port -> !port.required() && port.address().equals(listener));
    }

    private Stream<RestPortSettings> restPorts() {
        return Stream.concat(Stream.ofNullable(registry), Stream.ofNullable(rest));
    }

    /** Those of them that speak gRPC. */
    public List<ListenerSettings> forGrpcClients() {
        return external == null ? List.of(client) : List.of(client, external);
    }

    public List<KafkaListenerSettings> forKafkaClients() {
        return kafka == null ? List.of() : kafka.listeners();
    }

    /**
     * Returns the totals of all ports. The supplied deployments open {@code kafka.internal}, and {@code --dev} opens
     * the registry and the REST port, without being asked to. Their shares are therefore added to the setting, so that
     * they do not lower the limits of the other ports.
     */
    public MostConnections mostConnections() {
        boolean hasInternal = forKafkaClients().stream()
                .anyMatch(listener -> listener.name().equals("kafka.internal") && listener.maxConnections() == 0);
        int internalShare = hasInternal ? unreservedConnections() / (portsWithEqualShares() - 1) : 0;
        return new MostConnections(
                configuredConnections.client() + internalShare + registryShare() + restShare(),
                configuredConnections.peer());
    }

    /**
     * Returns a client port's connection limit. Ports without a configured share divide the remainder equally.
     *
     * @param total for all client ports; if the open file limit has lowered it below the setting, all shares shrink in
     *     proportion
     */
    public int maxConnections(String listener, int total) {
        Map<String, Integer> shares = new HashMap<>(configuredShares());
        if (registry != null) {
            shares.put(registry.address().name(), registryShare());
        }
        if (rest != null) {
            shares.put(rest.address().name(), restShare());
        }
        int setting = configuredConnections.client();
        int added = Math.max(0, total - setting);
        long share = shares.getOrDefault(listener, unreservedConnections() - registryShare() - restShare() + added);
        int ports = shares.containsKey(listener) ? 1 : portsWithEqualShares();
        return Math.max(1, (int) (share * (total - added) / setting / ports));
    }

    private int registryShare() {
        return registry == null ? 0 : unreservedConnections() / REGISTRY_DIVISOR;
    }

    private int restShare() {
        return rest == null ? 0 : unreservedConnections() / REST_DIVISOR;
    }

    private int portsWithEqualShares() {
        return forGrpcClients().size()
                + forKafkaClients().size()
                - configuredShares().size();
    }

    void requireConnectionsForEachPort() throws SettingsException {
        int configured = configuredShares().size();
        if (configured > 0 && unreservedConnections() < forClients().size() - configured) {
            throw new SettingsException(
                    "The Kafka listeners leave no connections for the other client ports",
                    "Their connections are shares of listener.client.connections = " + configuredConnections.client()
                            + ".",
                    "Raise listener.client.connections, or lower the connections of a Kafka listener.");
        }
    }

    private int unreservedConnections() {
        return configuredConnections.client()
                - configuredShares().values().stream()
                        .mapToInt(Integer::intValue)
                        .sum();
    }

    private Map<String, Integer> configuredShares() {
        return forKafkaClients().stream()
                .filter(listener -> listener.maxConnections() > 0)
                .collect(Collectors.toMap(KafkaListenerSettings::name, KafkaListenerSettings::maxConnections));
    }

    /** The ports that other hosts can reach. */
    public List<ListenerSettings> beyondLoopback() {
        return Stream.concat(forClients().stream(), Stream.of(peer, raft, http))
                .filter(listener -> !listener.bind().isLoopback())
                .toList();
    }

    /** True when only this machine reaches records and metadata. The console then serves no other either. */
    public boolean isLoopbackOnly() {
        return forClients().stream().allMatch(listener -> listener.bind().isLoopback())
                && peer.bind().isLoopback()
                && raft.bind().isLoopback();
    }

    /**
     * Bounds on connections.
     *
     * @param client to the ports that serve clients, which share it
     * @param peer to the peer port
     */
    public record MostConnections(int client, int peer) {}
}
