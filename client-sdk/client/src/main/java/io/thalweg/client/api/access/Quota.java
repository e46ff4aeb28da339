package io.thalweg.client.api.access;

import java.util.Objects;

/** The limits of a user, a client id or both, which each broker applies separately. 0 means unlimited. Immutable. */
public final class Quota {
    private final String user;
    private final String clientId;
    private final long produceBytesPerSecond;
    private final long fetchBytesPerSecond;
    private final int connections;

    private Quota(String user, String clientId, long produceBytesPerSecond, long fetchBytesPerSecond, int connections) {
        Objects.requireNonNull(user, "the user of a quota must not be null");
        this.user = user;
        this.clientId = Objects.requireNonNull(clientId, "the client id of a quota must not be null");
        this.produceBytesPerSecond = produceBytesPerSecond;
        this.fetchBytesPerSecond = fetchBytesPerSecond;
        this.connections = connections;
    }

    /** Returns a quota without limits for this user. */
    public static Quota of(String user) {
        return new Quota(user, "", 0, 0, 0);
    }

    /** Returns a quota without limits for this client id, which all users share. Its {@link #user} is empty. */
    public static Quota ofClientId(String clientId) {
        return of("").clientId(clientId);
    }

    /**
     * Restricts the quota to a client id; {@code *} applies it to each client id separately. Such a quota cannot limit
     * connections.
     */
    public Quota clientId(String value) {
        return new Quota(user, value, produceBytesPerSecond, fetchBytesPerSecond, connections);
    }

    /** Returns the client id, or an empty string if all clients of the user share the quota. */
    public String clientId() {
        return clientId;
    }

    /** Returns a quota for the same user and client id without limits. Setting it removes this quota. */
    public Quota withoutLimits() {
        return of(user).clientId(clientId);
    }

    public Quota produceBytesPerSecond(long value) {
        return new Quota(user, clientId, value, fetchBytesPerSecond, connections);
    }

    public Quota fetchBytesPerSecond(long value) {
        return new Quota(user, clientId, produceBytesPerSecond, value, connections);
    }

    public Quota connections(int value) {
        return new Quota(user, clientId, produceBytesPerSecond, fetchBytesPerSecond, value);
    }

    /** Returns the user name, or {@code *} for the default quota of users who have no quota of their own. */
    public String user() {
        return user;
    }

    public long produceBytesPerSecond() {
        return produceBytesPerSecond;
    }

    public long fetchBytesPerSecond() {
        return fetchBytesPerSecond;
    }

    public int connections() {
        return connections;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Quota that
                && Objects.equals(user, that.user)
                && clientId.equals(that.clientId)
                && produceBytesPerSecond == that.produceBytesPerSecond
                && fetchBytesPerSecond == that.fetchBytesPerSecond
                && connections == that.connections;
    }

    @Override
    public int hashCode() {
        return Objects.hash(user, clientId, produceBytesPerSecond, fetchBytesPerSecond, connections);
    }

    @Override
    public String toString() {
        return "Quota[user=" + user + (clientId.isEmpty() ? "" : ", clientId=" + clientId) + ", produceBytesPerSecond="
                + produceBytesPerSecond + ", fetchBytesPerSecond=" + fetchBytesPerSecond + ", connections="
                + connections + "]";
    }
}
