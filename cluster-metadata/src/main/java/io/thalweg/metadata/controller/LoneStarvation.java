package io.thalweg.metadata.controller;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.Degradation.Cause;
import io.thalweg.metadata.model.Vitals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the starved brokers whose demotion would help: they delay their peers, which have CPU time to spare. It uses
 * only what the brokers report, so a starved metadata leader can find itself. Pure; confined to one thread.
 */
final class LoneStarvation {

    /** A shorter shortage may be a warm-up or a burst. */
    private static final long LASTING_MILLIS = 60_000;

    private static final double MIN_LATE_SHARE = 0.25;
    private static final double DECAY_MILLIS = 20_000;

    private Map<BrokerIdentity, Shortage> shortages = Map.of();

    /** @param lateShare the recent share of the time in which most peers waited for the broker */
    private record Shortage(long millis, double lateShare) {
        static final Shortage NONE = new Shortage(0, 0);

        Shortage after(long elapsedMillis, boolean late) {
            double kept = Math.exp(-elapsedMillis / DECAY_MILLIS);
            return new Shortage(millis + elapsedMillis, lateShare * kept + (late ? 1 - kept : 0));
        }
    }

    Map<BrokerId, Outliers.Finding> examine(ClusterImage image, SessionTable sessions, long elapsedMillis) {
        Map<BrokerIdentity, Shortage> next = new HashMap<>();
        Map<BrokerId, Outliers.Finding> findings = new HashMap<>();
        for (Broker broker : image.brokers()) {
            if (!isServing(broker) || !vitals(sessions, broker).starved()) {
                continue;
            }
            List<Vitals> peers = image.brokers().stream()
                    .filter(peer -> isServing(peer) && !peer.id().equals(broker.id()))
                    .map(peer -> vitals(sessions, peer))
                    .toList();
            if (2 * peers.stream().filter(Vitals::starved).count() >= peers.size()) {
                continue;
            }
            long waiting = peers.stream()
                    .filter(peer ->
                            peer.linkMillis().getOrDefault(broker.id().value(), 0L) >= Outliers.SLOW_LINK_MILLIS)
                    .count();
            boolean late = 2 * waiting > peers.size();
            Shortage shortage =
                    shortages.getOrDefault(broker.identity(), Shortage.NONE).after(elapsedMillis, late);
            next.put(broker.identity(), shortage);
            if (late && (broker.degraded() || (isLasting(broker) && shortage.lateShare() >= MIN_LATE_SHARE))) {
                findings.put(broker.id(), new Outliers.Finding(Cause.UNRESPONSIVE, "it is short of CPU time"));
            }
        }
        shortages = next;
        return findings;
    }

    /** Whether the broker has been starved for long, while most of its peers were not. */
    boolean isLasting(Broker broker) {
        return shortages.getOrDefault(broker.identity(), Shortage.NONE).millis() >= LASTING_MILLIS;
    }

    private static boolean isServing(Broker broker) {
        return broker.active() && !broker.stopping();
    }

    private static Vitals vitals(SessionTable sessions, Broker broker) {
        BrokerSession session = sessions.session(broker.identity());
        Vitals vitals = session == null ? null : session.vitals();
        return vitals == null ? Vitals.NONE : vitals;
    }
}
