package io.thalweg.metadata.controller;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.Succession;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.Degradation.Cause;
import io.thalweg.metadata.model.Vitals;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Marks sick brokers as degraded, moves their leaderships, and clears the mark after a probation. Clocks decide only
 * when these steps happen; each is safe for the data at any time. One instance per term, so a new metadata leader
 * restarts the probations. Pure; confined to one thread.
 */
final class DemotionDuty {

    private static final long SAMPLE_MILLIS = 100;
    private static final long REPEAT_MILLIS = 1_000;
    /** A broker counts as sick for this long after a finding. */
    private static final long SICK_MILLIS = 5_000;
    /** A broker that an operator has demoted has this long to hand off its partitions, which interrupts nothing. */
    private static final long HAND_OFF_MILLIS = 2_000;

    private static final long STALL_OVER_MILLIS = 60_000;
    /** A broker that is fenced this long after its demotion is probably down, and needs its mark least. */
    private static final long DOWN_MILLIS = 60_000;

    private final Supervision settings;
    private final SessionTable sessions;
    private final Leases leases;
    private final Outliers outliers;
    private final DemotionLimit limit;
    private final Map<BrokerId, History> histories = new HashMap<>();
    /** Fenced for silence, and not yet known to be a minority. */
    private final Set<BrokerIdentity> silent = new HashSet<>();

    /** The findings of the brokers for which another one is being restored. */
    private final Map<BrokerIdentity, Outliers.Finding> waiting = new HashMap<>();

    private long nextSampleMillis = Long.MIN_VALUE;
    /** Brokers that reconnect together arrive in any order, so the silent ones have this long after a majority. */
    private long graceEndMillis = Long.MIN_VALUE;

    private static final class History {
        private long markIndex = -1;
        private long markedMillis;
        private long healthySinceMillis = Long.MAX_VALUE;
        private long stalledMillis;
        private long sickUntilMillis = Long.MIN_VALUE;
        private long nextProposalMillis = Long.MIN_VALUE;
        private long scannedIndex;
        private boolean replaceable;
    }

    DemotionDuty(Supervision settings, TermStart start, SessionTable sessions, Leases leases) {
        this.settings = settings;
        this.sessions = sessions;
        this.leases = leases;
        this.outliers = new Outliers(settings, start);
        this.limit = new DemotionLimit(settings);
    }

    /**
     * @param timedOut the brokers that are being fenced for silence
     * @param starved whether this leader is starved
     */
    void due(ClusterImage image, List<Broker> timedOut, boolean starved, long nowMillis, List<Command> due) {
        outliers.setStarved(starved);
        histories.keySet().removeIf(id -> image.broker(id) == null);
        Map<BrokerId, Outliers.Finding> findings =
                settings.probationMillis() > 0 ? findings(image, timedOut, nowMillis) : Map.of();
        image.brokers().forEach(broker -> track(broker, findings.containsKey(broker.id()), nowMillis));
        waiting.keySet().removeIf(identity -> {
            Broker broker = image.broker(identity.id());
            return broker == null || broker.degraded() || !isSick(broker, nowMillis);
        });
        for (Broker broker : image.brokers()) {
            Outliers.Finding finding = findings.getOrDefault(broker.id(), waiting.get(broker.identity()));
            if (broker.degraded()) {
                propose(image, broker, change(image, broker, finding, nowMillis), nowMillis, due);
            } else if (finding != null) {
                demote(image, broker, finding, nowMillis, due);
            }
            if (mustMoveLeaders(image, broker, nowMillis) && leases.revoke(broker.id(), nowMillis)) {
                due.add(new Command.MoveLeaders(broker.identity()));
            }
        }
    }

    private void demote(ClusterImage image, Broker sick, Outliers.Finding finding, long nowMillis, List<Command> due) {
        if (!waiting.containsKey(sick.identity()) && limit.isSuspended(image, sick, finding.cause())) {
            return;
        }
        if (limit.hasRoomFor(image, sick, nowMillis)) {
            propose(image, sick, finding, nowMillis, due);
            return;
        }
        image.brokers().stream()
                .filter(other -> other.degradation().cause().automatic() && givesWay(other, finding, nowMillis))
                .min(Comparator.comparing((Broker other) -> isSick(other, nowMillis))
                        .thenComparing(other -> other.degradation().rank()))
                .ifPresent(other -> {
                    waiting.put(sick.identity(), finding);
                    var restore = DemotionLimit.replacement(image, other.degradation(), finding.cause());
                    propose(image, other, restore, nowMillis, due);
                });
    }

    private void propose(
            ClusterImage image, Broker broker, Outliers.@Nullable Finding change, long nowMillis, List<Command> due) {
        History history = history(broker);
        if (change != null && nowMillis >= history.nextProposalMillis) {
            history.nextProposalMillis = nowMillis + REPEAT_MILLIS;
            var command = new Command.DegradeBroker(broker.id(), change.cause(), change.detail(), image.index());
            limit.onProposed(command, nowMillis);
            due.add(command);
        }
    }

    private Map<BrokerId, Outliers.Finding> findings(ClusterImage image, List<Broker> timedOut, long nowMillis) {
        Map<BrokerId, Outliers.Finding> findings = new HashMap<>();
        if (nowMillis >= nextSampleMillis) {
            nextSampleMillis = nowMillis + SAMPLE_MILLIS;
            findings.putAll(outliers.examine(image, sessions, nowMillis));
        }
        for (BrokerIdentity broker : silentMinority(image, timedOut, nowMillis)) {
            findings.put(
                    broker.id(),
                    new Outliers.Finding(
                            Cause.UNRESPONSIVE,
                            "it sent no heartbeat for at least " + settings.sessionMillis() + " ms"));
        }
        return findings;
    }

    /**
     * Returns the brokers that were fenced for silence, if a majority is heard. The previous leader can be fenced while
     * other brokers still search for this one, so the decision about it waits for them.
     */
    private List<BrokerIdentity> silentMinority(ClusterImage image, List<Broker> timedOut, long nowMillis) {
        silent.removeIf(broker -> sessions.session(broker) != null);
        timedOut.forEach(broker -> silent.add(broker.identity()));
        if (silent.isEmpty()) {
            return List.of();
        }
        List<BrokerIdentity> expected = image.brokers().stream()
                .filter(broker -> broker.active() || silent.contains(broker.identity()))
                .map(Broker::identity)
                .toList();
        long heard = sessions.all().stream()
                .filter(session -> nowMillis - session.heardMillis() < settings.sessionMillis() / 2)
                .count();
        if (2 * heard <= expected.size()) {
            graceEndMillis = nowMillis + settings.sessionMillis() / 2;
            boolean searching =
                    expected.stream().anyMatch(broker -> !silent.contains(broker) && sessions.session(broker) == null);
            if (!searching) {
                silent.clear();
            }
            return List.of();
        }
        if (nowMillis < graceEndMillis) {
            return List.of();
        }
        List<BrokerIdentity> minority =
                expected.stream().filter(silent::contains).toList();
        silent.clear();
        return minority;
    }

    private void track(Broker broker, boolean sick, long nowMillis) {
        History history = history(broker);
        if (history.markIndex != broker.degradation().index()) {
            history.markIndex = broker.degradation().index();
            history.markedMillis = nowMillis;
            history.stalledMillis = nowMillis;
            history.nextProposalMillis = nowMillis;
        }
        if (sick) {
            history.sickUntilMillis = nowMillis + SICK_MILLIS;
        }
        BrokerSession session = sessions.session(broker.identity());
        Vitals vitals = session == null ? null : session.vitals();
        boolean stalled = vitals == null || vitals.diskMillis() >= Outliers.STALL_MILLIS;
        if (stalled) {
            history.stalledMillis = nowMillis;
        }
        boolean onProbation = broker.degraded() && broker.active() && !sick && !stalled;
        history.healthySinceMillis = onProbation ? Math.min(history.healthySinceMillis, nowMillis) : nowMillis;
    }

    /** Returns the mark that a degraded broker should get, or null to leave it. */
    private Outliers.@Nullable Finding change(
            ClusterImage image, Broker broker, Outliers.@Nullable Finding finding, long nowMillis) {
        Degradation mark = broker.degradation();
        Cause cause = finding == null ? Cause.NONE : finding.cause();
        if (cause == Cause.NONE && hasPassedProbation(broker)) {
            return new Outliers.Finding(Cause.NONE, "");
        }
        if (cause == Cause.STALLED_DISK && mark.cause() != Cause.STALLED_DISK && mark.cause() != Cause.OPERATOR) {
            return finding;
        }
        Stream<Broker> lessFit = image.brokers().stream()
                .filter(other -> other.active() && other.degradation().rank() > mark.rank());
        if (mark.cause() == Cause.STALLED_DISK && nowMillis - history(broker).stalledMillis >= STALL_OVER_MILLIS) {
            // Re-replication takes a lasting stall for a lost disk, so a long probation must not look like one.
            return new Outliers.Finding(Cause.SLOW_DISK, "its disk stalled earlier");
        }
        // A new mark ranks this broker last.
        return finding != null && lessFit.anyMatch(other -> givesWay(other, finding, nowMillis)) ? finding : null;
    }

    /** Whether a degraded broker has recovered or is down. For a stall, any broker that is not stalled gives way. */
    private boolean givesWay(Broker degraded, Outliers.Finding finding, long nowMillis) {
        boolean stalled = degraded.active() && nowMillis - history(degraded).stalledMillis <= SAMPLE_MILLIS;
        boolean recovered = degraded.active() && !isSick(degraded, nowMillis);
        boolean down = !degraded.active() && nowMillis - history(degraded).markedMillis >= DOWN_MILLIS;
        return !stalled && (recovered || down || finding.cause() == Cause.STALLED_DISK);
    }

    private boolean isSick(Broker broker, long nowMillis) {
        return nowMillis < history(broker).sickUntilMillis;
    }

    /** Counts up to the last heartbeat, so that a probation does not end during a pause. */
    private boolean hasPassedProbation(Broker broker) {
        BrokerSession session = sessions.session(broker.identity());
        Degradation mark = broker.degradation();
        return mark.cause().automatic()
                && session != null
                && session.heardMillis() - history(broker).healthySinceMillis >= settings.probationMillis(mark);
    }

    private boolean mustMoveLeaders(ClusterImage image, Broker broker, long nowMillis) {
        History history = history(broker);
        boolean handsOff =
                broker.degradation().cause() == Cause.OPERATOR && nowMillis - history.markedMillis < HAND_OFF_MILLIS;
        if (!broker.degraded() || handsOff) {
            return false;
        }
        if (history.scannedIndex != image.index()) {
            history.scannedIndex = image.index();
            history.replaceable = image.partitionsLedBy(broker.id()).stream()
                    .anyMatch(partition -> Succession.ofDegraded(image, partition) != null);
        }
        return history.replaceable;
    }

    private History history(Broker broker) {
        return histories.computeIfAbsent(broker.id(), id -> new History());
    }
}
