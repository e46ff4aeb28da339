package io.thalweg.broker.config;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ports of the broker.
 *
 * @param client gRPC for clients
 * @param external gRPC for clients who are told other addresses, null for none
 * @param kafka for Kafka's clients, null for none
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
        ListenerSettings peer,
        ListenerSettings raft,
        ListenerSettings http,
        MostConnections mostConnections,
        int reconnectsPerSecond) {

    /** The ports that serve clients. */
    public List<ListenerSettings> forClients() {
        return kafka == null
                ? forGrpcClients()
                : Stream.concat(forGrpcClients().stream(), Stream.of(kafka.listener()))
                        .toList();
    }

    /** Those of them that speak gRPC. */
    public List<ListenerSettings> forGrpcClients() {
        return external == null ? List.of(client) : List.of(client, external);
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
     * @param client to the ports that serve clients, which have equal parts of it
     * @param peer to the peer port
     */
    public record MostConnections(int client, int peer) {}
}
