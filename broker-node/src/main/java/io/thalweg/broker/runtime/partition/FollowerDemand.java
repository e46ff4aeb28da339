package io.thalweg.broker.runtime.partition;

/**
 * Whether consumers have recently read from a follower. Only such a follower keeps a tail, and asks its leader for
 * prompt high watermarks. Thread-safe.
 */
public final class FollowerDemand {
    static final long LINGER_MILLIS = 10_000;

    private volatile boolean requested;
    private volatile boolean lingering;
    /** Only for the loop. */
    private long lastRequestMillis;

    /** A consumer has read, or is waiting for records. */
    public void request() {
        requested = true;
    }

    public boolean isActive() {
        return requested || lingering;
    }

    /**
     * Called by the loop at each tick.
     *
     * @return whether the demand has just ended
     */
    boolean expire(long nowMillis) {
        if (requested) {
            lastRequestMillis = nowMillis;
            lingering = true;
            requested = false;
        } else if (lingering && nowMillis - lastRequestMillis >= LINGER_MILLIS) {
            lingering = false;
            return true;
        }
        return false;
    }
}
