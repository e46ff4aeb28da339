package io.thalweg.client.internal.runtime.consume;

import io.thalweg.codec.retry.Backoff;
import java.util.concurrent.TimeUnit;

/**
 * Whether a partition is read from its leader, or from the follower that the leader has named. After a follower has
 * failed, the consumer withholds its rack for a while, so that the leader serves it. That time doubles with each
 * failure, because the leader may keep naming a follower that only this client cannot reach. Not thread-safe.
 */
final class ReplicaChoice {
    private static final Backoff FALLBACK_MILLIS = new Backoff(1_000, 60_000);

    private static final int LEADER = 0;

    private final String rack;
    private int follower = LEADER;
    private boolean fallingBack;
    private final Backoff.Series fallbackMillis = FALLBACK_MILLIS.series();
    private long redirectedNanos;

    /** @param rack empty for none */
    ReplicaChoice(String rack) {
        this.rack = rack;
    }

    boolean isOnFollower() {
        return follower != LEADER;
    }

    /** The id of the follower's broker; only while {@link #isOnFollower}. */
    int follower() {
        return follower;
    }

    /** The rack to name when the partition is opened; empty if no redirect is wanted. */
    String requestedRack() {
        return fallingBack || isOnFollower() ? "" : rack;
    }

    void redirected(int brokerId, long nowNanos) {
        follower = brokerId;
        redirectedNanos = nowNanos;
    }

    /** The next leader chooses again. */
    void leaderChanged() {
        follower = LEADER;
    }

    /** Returns to the leader; the result is the time until {@link #endFallback} is due. */
    long followerFailed(long nowNanos) {
        if (TimeUnit.NANOSECONDS.toMillis(nowNanos - redirectedNanos) >= FALLBACK_MILLIS.max()) {
            fallbackMillis.reset();
        }
        follower = LEADER;
        fallingBack = true;
        return fallbackMillis.next();
    }

    void endFallback() {
        fallingBack = false;
    }
}
