package io.thalweg.broker.config;

import io.thalweg.metadata.model.Endpoint;

/**
 * One port of the broker.
 *
 * @param name {@code client}, {@code external}, {@code kafka}, {@code kafka.NAME}, {@code peer}, {@code raft} or
 *     {@code http}
 * @param bind where the socket listens; port 0 takes a free one
 * @param advertised what others are told to dial; port 0 means the port that was bound
 */
public record ListenerSettings(String name, HostPort bind, HostPort advertised) {

    /** The setting that says where it listens. */
    public String bindKey() {
        return name.equals("http") ? SettingCatalogue.HTTP_BIND : "listener." + name + ".bind";
    }

    /** Returns the address that others dial, once the port is known. */
    public Endpoint advertisedWhenBound(int boundPort) {
        return new Endpoint(advertised.host(), advertised.port() == 0 ? boundPort : advertised.port());
    }
}
