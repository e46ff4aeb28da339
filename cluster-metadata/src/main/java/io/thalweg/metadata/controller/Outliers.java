package io.thalweg.metadata.controller;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.Degradation.Cause;
import io.thalweg.metadata.model.Vitals;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds the brokers whose disk, heartbeats or network links are much slower than those of their peers. A delay that
 * most brokers share is no finding, because a demotion would not help. Neither is a delay that a shortage of CPU time
 * explains; {@link LoneStarvation} decides about that. Pure; confined to one thread.
 */
final class Outliers {

    static final long STALL_MILLIS = 1_000;
    static final long SLOW_LINK_MILLIS = 150;

    private static final long SLOW_DISK_MILLIS = 100;
    private static final long LATE_HEARTBEAT_MILLIS = 200;
    /** A longer gap between two samples is a pause of this process, in which it could hear nobody. */
    private static final long MAX_SAMPLE_GAP_MILLIS = 250;

    private static final long MAX_REPORT_AGE_MILLIS = 1_000;
    /** A new process responds slowly while it loads classes and compiles code. */
    private static final long WARM_UP_MILLIS = 10_000;

    /** How long after a pause of this process its peers may still report the pause as a link delay. */
    private static final long OWN_PAUSE_MILLIS = 2_000;
    /** Pauses of different brokers within this time are taken to have a common cause, such as overload. */
    private static final long SHARED_PAUSE_MILLIS = 15_000;

    private final Supervision settings;
    private final TermStart start;
    private final LoneStarvation starvation = new LoneStarvation();
    private Map<BrokerIdentity, Subject> subjects = Map.of();
    private Map<Link, Symptom> links = Map.of();
    private boolean starved;
    private long sampledMillis;
    private long listeningSinceMillis;

    record Finding(Cause cause, String detail) {}

    private record Link(Subject low, Subject high) {
        boolean touches(Subject subject) {
            return low.equals(subject) || high.equals(subject);
        }
    }

    private static final class Subject {
        private final Symptom disk = new Symptom(SLOW_DISK_MILLIS);
        private final Symptom silence = new Symptom(LATE_HEARTBEAT_MILLIS);
        private final long warmMillis;
        private Broker broker;
        private Vitals vitals = Vitals.NONE;
        private boolean reporting;
        private long lateAtMillis = Long.MIN_VALUE;
        private boolean paused;
        private boolean onlyRaftResponds;
        private boolean starved;

        Subject(Broker broker, long warmMillis) {
            this.broker = broker;
            this.warmMillis = warmMillis;
        }

        /** A peer that pauses responds late over a good link too. */
        long delayTo(Subject peer) {
            return peer.paused
                    ? 0
                    : vitals.linkMillis().getOrDefault(peer.broker.id().value(), 0L);
        }
    }

    Outliers(Supervision settings, TermStart start) {
        this.settings = settings;
        this.start = start;
        this.sampledMillis = start.nowMillis();
        this.listeningSinceMillis = start.nowMillis();
    }

    /** Sets whether this leader is starved, and therefore hears all heartbeats late. */
    void setStarved(boolean now) {
        starved = now;
    }

    /** Takes a sample of all active brokers, and returns the most serious finding for each sick one. */
    Map<BrokerId, Finding> examine(ClusterImage image, SessionTable sessions, long nowMillis) {
        long elapsed = nowMillis - sampledMillis;
        sampledMillis = nowMillis;
        Map<BrokerId, Finding> findings = new HashMap<>(starvation.examine(image, sessions, elapsed));
        if (elapsed > MAX_SAMPLE_GAP_MILLIS) {
            listeningSinceMillis = nowMillis;
            return findings;
        }
        sampleBrokers(image, sessions, elapsed);
        sampleLinks(elapsed);
        for (Subject subject : subjects.values()) {
            Finding finding = examineBroker(subject, elapsed);
            if (finding != null) {
                findings.put(subject.broker.id(), finding);
            }
        }
        examineLinks(elapsed, findings);
        return findings;
    }

    private void sampleBrokers(ClusterImage image, SessionTable sessions, long elapsed) {
        Map<BrokerIdentity, Subject> next = new LinkedHashMap<>();
        for (Broker broker : image.brokers()) {
            BrokerSession session = sessions.session(broker.identity());
            Vitals vitals = session == null ? null : session.vitals();
            if (session == null || vitals == null || !broker.active() || broker.stopping()) {
                continue;
            }
            Subject subject = subjectOf(broker);
            subject.reporting = sampledMillis - session.heardMillis() < MAX_REPORT_AGE_MILLIS;
            subject.vitals = subject.reporting ? vitals : Vitals.NONE;
            subject.starved = vitals.starved();
            subject.onlyRaftResponds =
                    sessions.runningMillis(broker.id(), session.heardMillis()) > session.heardMillis();
            subject.disk.sample(subject.vitals.diskMillis(), elapsed);
            long silent = sampledMillis - Math.max(session.heardMillis(), listeningSinceMillis);
            subject.silence.sample(Math.max(0, silent - settings.heartbeatMillis()), elapsed);
            if (subject.silence.millis() >= LATE_HEARTBEAT_MILLIS) {
                subject.lateAtMillis = sampledMillis;
            }
            next.put(broker.identity(), subject);
        }
        subjects = next;
        subjects.values().forEach(subject -> subject.paused = hasPaused(subject));
    }

    /**
     * The metadata leader's own pauses do not make its heartbeats late, and appear only as link delays. If its peers
     * pause too, they must be discounted as well, or every leader of an overloaded cluster would demote itself.
     */
    private boolean hasPaused(Subject subject) {
        return 2 * subject.silence.peakMillis() >= LATE_HEARTBEAT_MILLIS
                || (subject.broker.id().value() == start.self()
                        && sampledMillis - listeningSinceMillis < OWN_PAUSE_MILLIS
                        && ofPeers(subject, peer -> peer.lateAtMillis) > sampledMillis - SHARED_PAUSE_MILLIS);
    }

    private Subject subjectOf(Broker broker) {
        Subject subject = subjects.get(broker.identity());
        if (subject == null) {
            boolean started = broker.epoch().value() > start.imageIndex() && !broker.degraded();
            return new Subject(broker, sampledMillis + (started ? WARM_UP_MILLIS : 0));
        }
        if (subject.broker.degraded() && !broker.degraded()) {
            subject.disk.resetScore();
            subject.silence.resetScore();
            links.keySet().removeIf(link -> link.touches(subject));
        }
        subject.broker = broker;
        return subject;
    }

    private void sampleLinks(long elapsed) {
        List<Subject> warm = subjects.values().stream()
                .filter(subject -> sampledMillis >= subject.warmMillis)
                .toList();
        Map<Link, Symptom> next = new LinkedHashMap<>();
        for (int i = 0; i < warm.size(); i++) {
            Subject high = warm.get(i);
            for (Subject low : warm.subList(0, i)) {
                Link link = new Link(low, high);
                Symptom symptom = Objects.requireNonNullElseGet(links.get(link), () -> new Symptom(SLOW_LINK_MILLIS));
                symptom.sample(Math.max(low.delayTo(high), high.delayTo(low)), elapsed);
                next.put(link, symptom);
            }
        }
        links = next;
    }

    private @Nullable Finding examineBroker(Subject subject, long elapsed) {
        Symptom disk = subject.disk;
        Symptom silence = subject.silence;
        disk.compare(
                ofPeers(subject, peer -> peer.reporting ? peer.disk.peakMillis() : Double.MAX_VALUE),
                subject.starved && !starvation.isLasting(subject.broker) && disk.millis() < STALL_MILLIS,
                elapsed);
        if (!settings.fixedSession() && sampledMillis >= subject.warmMillis) {
            silence.compare(
                    ofPeers(subject, peer -> peer.silence.peakMillis()),
                    subject.onlyRaftResponds || subject.starved || starved,
                    elapsed);
        }
        boolean slowDisk = isChronic(subject, each -> each.disk);
        if (disk.millis() >= STALL_MILLIS && (subject.starved ? slowDisk : disk.outlier())) {
            return new Finding(
                    Cause.STALLED_DISK, "a write to its disk did not complete within " + disk.millis() + " ms");
        }
        if (slowDisk) {
            return new Finding(Cause.SLOW_DISK, "a write to its disk took " + disk.millis() + " ms");
        }
        return isChronic(subject, each -> each.silence)
                ? new Finding(Cause.UNRESPONSIVE, "its heartbeats were repeatedly late")
                : null;
    }

    private boolean isChronic(Subject subject, Function<Subject, Symptom> symptom) {
        double peerScore = ofPeers(
                subject,
                peer -> peer.broker.degraded() ? 0 : symptom.apply(peer).score());
        return symptom.apply(subject).chronic(peerScore, subject.broker.degraded());
    }

    /** Returns the upper median of the other brokers: in a cluster of three, the worse of the two. */
    private double ofPeers(Subject subject, ToDoubleFunction<Subject> value) {
        double[] sorted = subjects.values().stream()
                .filter(peer -> !peer.equals(subject))
                .mapToDouble(value)
                .sorted()
                .toArray();
        return sorted.length == 0 ? Double.MAX_VALUE : sorted[sorted.length / 2];
    }

    private void examineLinks(long elapsed, Map<BrokerId, Finding> findings) {
        double usualMillis = ofGoodLinks(Symptom::peakMillis);
        double usualScore = ofGoodLinks(Symptom::score);
        links.forEach((link, symptom) -> {
            symptom.compare(usualMillis, link.low().starved || link.high().starved, elapsed);
            if (!symptom.outlier()) {
                return;
            }
            Subject blamed = blame(link, symptom);
            if (symptom.chronic(usualScore, blamed.broker.degraded())) {
                findings.putIfAbsent(
                        blamed.broker.id(),
                        new Finding(
                                Cause.SLOW_NETWORK,
                                "a round trip to a peer took " + symptom.millis() + " ms longer than usual (link "
                                        + link.low().broker.id() + "-"
                                        + link.high().broker.id() + ")"));
            }
        });
    }

    /** Returns the lower tercile, because one bad broker of three affects two of the three links. */
    private double ofGoodLinks(ToDoubleFunction<Symptom> value) {
        double[] sorted = links.values().stream().mapToDouble(value).sorted().toArray();
        return sorted.length == 0 ? 0 : sorted[(sorted.length - 1) / 3];
    }

    /** Returns the end whose other links are bad too. Otherwise either end will do, so the cheaper one. */
    private Subject blame(Link link, Symptom symptom) {
        double difference = totalScore(link.low()) - totalScore(link.high());
        if (Math.abs(difference) > symptom.score() / 5) {
            return difference > 0 ? link.low() : link.high();
        }
        Broker high = link.high().broker;
        boolean spareHigh = link.low().broker.degraded() || high.id().value() == start.self();
        return spareHigh && !high.degraded() ? link.low() : link.high();
    }

    private double totalScore(Subject subject) {
        return links.entrySet().stream()
                .filter(entry -> entry.getKey().touches(subject))
                .mapToDouble(entry -> entry.getValue().score())
                .sum();
    }
}
