package io.thalweg.client.api.access;

import java.util.Objects;

/** A user's limits, which each broker applies separately. 0 means unlimited. Immutable. */
public final class Quota {
    private final String user;
    private final long produceBytesPerSecond;
    private final long fetchBytesPerSecond;
    private final int connections;

    private Quota(String user, long produceBytesPerSecond, long fetchBytesPerSecond, int connections) {
        Objects.requireNonNull(user, "the user of a quota must not be null");
        this.user = user;
        this.produceBytesPerSecond = produceBytesPerSecond;
        this.fetchBytesPerSecond = fetchBytesPerSecond;
        this.connections = connections;
    }

    /** Returns a quota without limits for this user. */
    public static Quota of(String user) {
        return new Quota(user, 0, 0, 0);
    }

    public Quota produceBytesPerSecond(long value) {
        return new Quota(user, value, fetchBytesPerSecond, connections);
    }

    public Quota fetchBytesPerSecond(long value) {
        return new Quota(user, produceBytesPerSecond, value, connections);
    }

    public Quota connections(int value) {
        return new Quota(user, produceBytesPerSecond, fetchBytesPerSecond, value);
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
                && produceBytesPerSecond == that.produceBytesPerSecond
                && fetchBytesPerSecond == that.fetchBytesPerSecond
                && connections == that.connections;
    }

    @Override
    public int hashCode() {
        return Objects.hash(user, produceBytesPerSecond, fetchBytesPerSecond, connections);
    }

    @Override
    public String toString() {
        return "Quota[user=" + user + ", produceBytesPerSecond=" + produceBytesPerSecond + ", fetchBytesPerSecond="
                + fetchBytesPerSecond + ", connections=" + connections + "]";
    }
}
