package io.thalweg.metadata.controller;

import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.StorageSequences;
import io.thalweg.metadata.model.Vitals;
import org.jspecify.annotations.Nullable;

/**
 * What the metadata leader remembers of one broker's session; lost with the leadership.
 *
 * @param broker the registration that the session belongs to
 * @param connected its stream is open
 * @param heardMillis when the broker was last heard, by the leader's monotonic clock
 * @param imageIndex all partitions of the broker have acted on the image at this index
 * @param neededIndex the broker may be active only from this image index on: its registration, or the last fencing
 * @param storage positions of its last heartbeat
 * @param vitals delays in its last heartbeat; null before the first
 */
public record BrokerSession(
        BrokerIdentity broker,
        boolean connected,
        long heardMillis,
        long imageIndex,
        long neededIndex,
        StorageSequences storage,
        @Nullable Vitals vitals) {

    static BrokerSession opened(BrokerIdentity broker, long nowMillis) {
        return new BrokerSession(broker, true, nowMillis, 0, broker.epoch().value(), new StorageSequences(0, 0), null);
    }

    BrokerSession heartbeat(long index, StorageSequences position, long nowMillis) {
        return new BrokerSession(
                broker, connected, nowMillis, Math.max(imageIndex, index), neededIndex, position, vitals);
    }

    BrokerSession withVitals(@Nullable Vitals next) {
        return new BrokerSession(broker, connected, heardMillis, imageIndex, neededIndex, storage, next);
    }

    /** Whether the broker was short of CPU time at its last heartbeat. */
    public boolean starved() {
        return vitals != null && vitals.starved();
    }

    BrokerSession broken() {
        return new BrokerSession(broker, false, heardMillis, imageIndex, neededIndex, storage, vitals);
    }

    BrokerSession fencedAt(long index) {
        return new BrokerSession(
                broker, connected, heardMillis, imageIndex, Math.max(neededIndex, index), storage, vitals);
    }
}
