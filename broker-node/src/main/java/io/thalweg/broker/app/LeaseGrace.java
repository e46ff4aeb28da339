package io.thalweg.broker.app;

import io.thalweg.broker.membership.Lease;
import io.thalweg.broker.membership.ProcessClock;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Starvation;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether requests wait for the renewal of an expired lease. A lease does not outlast a metadata failover,
 * which should not fail requests to healthy brokers. But the clients of a broker that is being replaced must move at
 * once, so there is no grace period if the lease was given up, or if the broker is fenced or isolated. Thread-safe.
 */
final class LeaseGrace {
    private static final long GRACE_MILLIS = 6_000;
    /** The default session timeout, after which the other brokers replace an isolated one. */
    private static final long ISOLATION_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final BrokerId self;
    private final ProcessClock clock;
    private volatile long peerResponseNanos;
    private volatile boolean starved;

    LeaseGrace(BrokerId self, ProcessClock clock) {
        this.self = self;
        this.clock = clock;
        this.peerResponseNanos = clock.nanos().getAsLong();
    }

    /** Another broker has responded to a ping. */
    void onPeerResponse() {
        peerResponseNanos = clock.nanos().getAsLong();
    }

    /** In a starved cluster, late pings do not mean isolation, and a metadata failover takes longer. */
    void setStarved(boolean now) {
        starved = now;
    }

    LeaseState stateOf(Lease lease, ClusterImage image) {
        long nowNanos = clock.nanos().getAsLong();
        if (lease.holds(nowNanos, clock.wallMillis().getAsLong())) {
            return LeaseState.HELD;
        }
        Broker broker = image.broker(self);
        boolean expectsRenewal = lease.isWithinGrace(nowNanos, starved ? Starvation.SESSION_MILLIS : GRACE_MILLIS)
                && broker != null
                && broker.active()
                && (starved || !isIsolated(image, nowNanos));
        return expectsRenewal ? LeaseState.GRACE : LeaseState.NONE;
    }

    private boolean isIsolated(ClusterImage image, long nowNanos) {
        return nowNanos - peerResponseNanos >= ISOLATION_NANOS
                && image.brokers().stream()
                        .anyMatch(peer -> peer.active() && !peer.id().equals(self));
    }
}
