package io.thalweg.broker.runtime.link;

import io.thalweg.metadata.model.BrokerId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which of the brokers that this one has streams with refuse appends because their disks are nearly full. Thread-safe.
 */
public final class PeerDisks {
    private final Map<BrokerId, Boolean> nearlyFull = new ConcurrentHashMap<>();
    private final Map<BrokerId, Boolean> underPressure = new ConcurrentHashMap<>();

    /** A peer told of its disk; it does so twice a second. */
    public void told(BrokerId peer, boolean full, boolean pressure) {
        nearlyFull.put(peer, full);
        underPressure.put(peer, pressure);
    }

    /** Whether a peer's disk was {@linkplain DiskSpace#underPressure under pressure} at its last report. */
    public boolean isUnderPressure(BrokerId peer) {
        return underPressure.getOrDefault(peer, false);
    }

    /** Whether a peer has said that it has room for appends, and nothing else since. */
    public boolean haveSpace(BrokerId peer) {
        return Boolean.FALSE.equals(nearlyFull.get(peer));
    }

    /** Whether the last that a peer has said is that it has no room. */
    public boolean isNearlyFull(BrokerId peer) {
        return Boolean.TRUE.equals(nearlyFull.get(peer));
    }
}
