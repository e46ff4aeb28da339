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
 * @param peer gRPC for other brokers
 * @param raft Raft, used by voters only
 * @param http metrics and health
 * @param mostConnections how many connections there may be at once
 * @param reconnectsPerSecond the rate limit of each client port for addresses that keep reconnecting
 */
public record ListenersSettings(
        ListenerSettings client,
        @Nullable ListenerSettings external,
        @Nullable KafkaSettings kafka,
        @Nullable RegistrySettings registry,
        ListenerSettings peer,
        ListenerSettings raft,
        ListenerSettings http,
        MostConnections mostConnections,
        int reconnectsPerSecond) {

    /** The ports that serve clients. */
    public List<ListenerSettings> forClients() {
        return Stream.of(
                        forGrpcClients().stream(),
                        forKafkaClients().stream().map(KafkaListenerSettings::address),
                        Stream.ofNullable(registry).map(RegistrySettings::address))
                .flatMap(ports -> ports)
                .toList();
    }

    /** Whether the broker starts without that listener if its port is taken. */
    public boolean isOptional(ListenerSettings listener) {
        return registry != null && !registry.required() && registry.address().equals(listener);
    }

    /** Those of them that speak gRPC. */
    public List<ListenerSettings> forGrpcClients() {
        return external == null ? List.of(client) : List.of(client, external);
    }

    public List<KafkaListenerSettings> forKafkaClients() {
        return kafka == null ? List.of() : kafka.listeners();
    }

    /**
     * Returns a client port's connection limit. Ports without a configured share divide the remainder equally.
     *
     * @param total for all client ports; if the open file limit has lowered it, all shares shrink in proportion
     */
    public int maxConnections(String listener, int total) {
        Map<String, Integer> shares = new HashMap<>(configuredShares());
        int remainder = unreservedConnections();
        if (registry != null) {
            // Its requests are rare and short, so enabling it should take little from the other ports.
            shares.put(registry.address().name(), remainder / 10);
            remainder -= remainder / 10;
        }
        long share = shares.getOrDefault(listener, remainder);
        int ports = shares.containsKey(listener) ? 1 : forClients().size() - shares.size();
        return Math.max(1, (int) (share * total / mostConnections.client() / ports));
    }

    void requireConnectionsForEachPort() throws SettingsException {
        int configured = configuredShares().size();
        if (configured > 0 && unreservedConnections() < forClients().size() - configured) {
            throw new SettingsException(
                    "The Kafka listeners leave no connections for the other client ports",
                    "Their connections are shares of listener.client.connections = " + mostConnections.client() + ".",
                    "Raise listener.client.connections, or lower the connections of a Kafka listener.");
        }
    }

    private int unreservedConnections() {
        return mostConnections.client()
                - configuredShares().values().stream()
                        .mapToInt(Integer::intValue)
                        .sum();
    }

    private Map<String, Integer> configuredShares() {
        return forKafkaClients().stream()
                .filter(listener -> listener.maxConnections() > 0)
                .collect(Collectors.toMap(KafkaListenerSettings::name, KafkaListenerSettings::maxConnections));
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
