package io.thalweg.metadata.controller;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Starvation;
import io.thalweg.metadata.quorum.AppliedLog;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Extends leases while heartbeats or commits take about as long as the session timeout.
 *
 * <p>A lease must end before any later metadata leader deposes the broker, so an extension goes through the log:
 *
 * <ol>
 *   <li>Each tick lists the brokers whose leases may be extended. A lease is extended only after such a tick has been
 *       committed, and only while all later ticks list the broker too.
 *   <li>The ticks list a broker until the normal session timeout covers the rest of its lease.
 *   <li>A new leader deposes no broker of the last tick for {@link #MILLIS}, and continues to list it meanwhile.
 * </ol>
 *
 * <p>One instance per term. Pure; confined to one thread.
 */
public final class LeaseExtensions {

    /** How long after the leader's last commit an extended lease ends. Leaders of all releases must agree on it. */
    static final long MILLIS = Starvation.SESSION_MILLIS;

    /** A pause of the leader makes one or two ticks late, which is no reason to slow down the next failover. */
    private static final int MIN_LATE_TICKS = 3;

    private final Supervision settings;
    private final TermStart start;
    private final Set<BrokerId> inherited;
    private final Map<BrokerId, Long> grantedUntilMillis = new HashMap<>();
    private Map<BrokerId, Listing> listings = Map.of();
    private long committedTickMillis = Long.MIN_VALUE;
    private int lateTicks;
    private long slowUntilMillis = Long.MIN_VALUE;

    /**
     * @param sinceMillis when the first of the consecutive ticks that list the broker was due
     * @param timeoutMillis the broker's session timeout, which a lease should not outlast
     */
    private record Listing(long sinceMillis, long timeoutMillis) {}

    LeaseExtensions(Supervision settings, TermStart start) {
        this.settings = settings;
        this.start = start;
        this.inherited = new HashSet<>(start.extendedLeases());
    }

    /** Returns the brokers that may have an extended lease from an earlier leader. A snapshot does not record them. */
    public static List<BrokerId> inheritedFrom(AppliedLog log, Supervision settings) {
        Command.Tick tick = log.lastTick();
        if (tick != null) {
            return tick.extendedLeases();
        }
        return settings.fixedSession()
                ? List.of()
                : log.image().brokers().stream().map(Broker::id).toList();
    }

    /**
     * Returns the brokers to list in the tick that is due now.
     *
     * @param starved the brokers that have the long session timeout
     * @param late whether the last commit was submitted more than half a session timeout ago
     */
    List<BrokerId> onTick(ClusterImage image, Set<BrokerId> starved, boolean late, long nowMillis) {
        lateTicks = late ? Math.min(lateTicks + 1, MIN_LATE_TICKS) : 0;
        if (lateTicks == MIN_LATE_TICKS) {
            slowUntilMillis = nowMillis + MILLIS;
        }
        grantedUntilMillis.values().removeIf(until -> until <= nowMillis);
        // A lease ends with its process.
        inherited.removeIf(id -> {
            Broker broker = image.broker(id);
            return broker == null || broker.epoch().value() > start.imageIndex();
        });
        Map<BrokerId, Listing> next = new HashMap<>();
        for (Broker broker : image.brokers()) {
            BrokerId id = broker.id();
            boolean needed = !settings.fixedSession() && (starved.contains(id) || nowMillis < slowUntilMillis);
            if (needed || endMillis(id) > nowMillis + settings.sessionMillis()) {
                Listing last = listings.get(id);
                long timeoutMillis = needed && starved.contains(id) ? MILLIS : settings.sessionMillis();
                next.put(id, new Listing(last == null ? nowMillis : last.sinceMillis(), timeoutMillis));
            }
        }
        listings = next;
        return next.keySet().stream().sorted().toList();
    }

    void onTickCommitted(long dueMillis) {
        committedTickMillis = Math.max(committedTickMillis, dueMillis);
    }

    /** Returns the length of an extended lease that begins now, and records its end; 0 if the broker gets none. */
    long grant(BrokerId broker, long proofAgeMillis, long nowMillis) {
        Listing listing = listings.get(broker);
        if (listing == null || committedTickMillis < listing.sinceMillis()) {
            return 0;
        }
        long millis = Math.max(0, Math.min(listing.timeoutMillis(), MILLIS - proofAgeMillis));
        grantedUntilMillis.merge(broker, nowMillis + millis, Math::max);
        return millis;
    }

    /** Returns the time at which all extended leases of the broker have ended, including those of earlier leaders. */
    long endMillis(BrokerId broker) {
        return Math.max(
                grantedUntilMillis.getOrDefault(broker, Long.MIN_VALUE),
                inherited.contains(broker) ? start.listeningSinceMillis() + MILLIS : Long.MIN_VALUE);
    }
}
