package io.thalweg.system.chaos.nemesis;

import io.thalweg.client.api.admin.DegradedBroker;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.chaos.cluster.BrokerSet;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** A fault of one broker whose process keeps running. {@link BrokerSet#heal} ends it. */
public enum Sickness {
    /** Each sync takes 300 ms. */
    SLOW_SYNCS,
    /** Each sync takes 2 s. */
    VERY_SLOW_SYNCS,
    /** Each write takes 300 ms. */
    SLOW_WRITES,
    /** Syncs never return. */
    HUNG_SYNCS,
    /** Writes and syncs never return. */
    HUNG_DISK,
    /** Writes and syncs block for 3 s in every 10. */
    STALLING_DISK,
    /** The process is stopped. */
    SILENCE,
    /** The process is stopped for 3 s in every 10. */
    REPEATED_PAUSES,
    /** The link to one peer loses 20% of its packets. */
    LOSSY_LINK;

    private static final Duration STALL = Duration.ofSeconds(3);
    private static final Duration PERIOD = Duration.ofSeconds(10);

    public boolean isPossible(BrokerSet brokers) {
        return switch (this) {
            case SILENCE, REPEATED_PAUSES -> true;
            case LOSSY_LINK -> brokers.canDropPackets();
            default -> brokers.hasDisks();
        };
    }

    public void inject(BrokerSet brokers, BrokerProcess victim) {
        switch (this) {
            case SLOW_SYNCS -> victim.disk().slowDown(300);
            case VERY_SLOW_SYNCS -> victim.disk().slowDown(2_000);
            case SLOW_WRITES -> victim.disk().delayWrites(300);
            case HUNG_SYNCS -> victim.disk().slowDown(Long.MAX_VALUE);
            case HUNG_DISK -> victim.disk().hang();
            case STALLING_DISK -> brokers.repeat(victim.disk()::hang, victim.disk()::recover, STALL, PERIOD);
            case SILENCE -> victim.pause();
            case REPEATED_PAUSES -> brokers.repeat(victim::pause, victim::resume, STALL, PERIOD);
            case LOSSY_LINK -> brokers.dropPackets(victim, brokers.broker(peerOf(victim)), 20);
        }
    }

    /** Whether a demotion names the right broker and cause. */
    public boolean explains(DegradedBroker degraded, BrokerProcess victim) {
        Set<String> causes = switch (this) {
            case SLOW_SYNCS, VERY_SLOW_SYNCS, SLOW_WRITES -> Set.of("slow_disk", "stalled_disk");
            case HUNG_SYNCS, HUNG_DISK, STALLING_DISK -> Set.of("stalled_disk");
            case SILENCE, REPEATED_PAUSES -> Set.of("unresponsive");
            case LOSSY_LINK -> Set.of("slow_network", "unresponsive");
        };
        return causes.contains(degraded.cause()) && suspects(victim).contains(degraded.id());
    }

    /** Returns the brokers that may be fenced or demoted. Either end of a lossy link is right. */
    public List<Integer> suspects(BrokerProcess victim) {
        return this == LOSSY_LINK ? List.of(victim.id(), peerOf(victim)) : List.of(victim.id());
    }

    private static int peerOf(BrokerProcess victim) {
        return victim.id() % BrokerSet.SIZE + 1;
    }
}
