package io.thalweg.metadata.controller;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.StoragePosition;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.BrokerState;
import io.thalweg.metadata.model.Tombstone;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Determines the commands that the metadata leader must propose on its own: ticks, activating and fencing brokers,
 * demotions, forgetting deleted topics, and digests. One instance per term. Pure; confined to one thread.
 *
 * <p>A duty remains due until the image shows its effect, so the caller must not propose a command that is already in
 * flight.
 */
public final class LeaderDuties {

    /** Log entries between two digests. */
    static final long DIGEST_GAP = 4_096;

    /**
     * A tombstone stays until the topics deleted after it had this many partitions. Its name keeps Kafka's clients from
     * recreating the topic automatically.
     */
    static final int REMEMBERED_PARTITIONS = 10_000;

    private final long sessionMillis;
    private final long searchMillis;
    private final long tickMillis;
    private final long starvedMillis;
    private final long termStartMillis;
    private final int predecessor;
    private final OwnPauses pauses;
    private final LeaseExtensions extensions;
    private final Leases leases;
    private final DemotionDuty demotions;
    private final SessionTable sessions = new SessionTable();
    private final Set<BrokerIdentity> dead = new HashSet<>();
    private boolean starved;
    private long nextTickMillis;
    private long lastDigestIndex;
    private Command.@Nullable Digest confirmed;

    public LeaderDuties(Supervision settings, TermStart start) {
        this.sessionMillis = settings.sessionMillis();
        this.searchMillis = settings.searchMillis();
        this.tickMillis = settings.tickMillis();
        this.starvedMillis = settings.starvedMillis();
        this.termStartMillis = start.listeningSinceMillis();
        this.predecessor = start.predecessor();
        this.extensions = new LeaseExtensions(settings, start);
        this.leases = new Leases(sessionMillis, extensions);
        this.demotions = new DemotionDuty(settings, start, sessions, leases);
        this.pauses = new OwnPauses(sessionMillis, start.nowMillis());
        this.nextTickMillis = start.nowMillis();
        this.lastDigestIndex = start.imageIndex();
    }

    /** Leases of this term. */
    public Leases leases() {
        return leases;
    }

    /** A command that was due at the given time has been committed, whether it was accepted or not. */
    public void committed(Command command, long dueMillis, long index) {
        leases.committed(dueMillis, index);
        if (command instanceof Command.Tick) {
            extensions.onTickCommitted(dueMillis);
        }
    }

    /** Sessions of this term. */
    public SessionTable sessions() {
        return sessions;
    }

    /** The broker registered, or registered again, and has an open stream. */
    public void opened(BrokerIdentity broker, long nowMillis) {
        dead.remove(broker);
        sessions.opened(broker, nowMillis);
    }

    /** The process of this registration has ended, beyond doubt. */
    public void provenDead(BrokerIdentity broker) {
        dead.add(broker);
    }

    /** Sets whether this leader is starved, or its predecessor recently was. Any heartbeat can then be late. */
    public void setStarved(boolean now) {
        starved = now;
    }

    /** Sets the newest digest that a majority shares. An unconfirmed one could halt the voters that are right. */
    public void setConfirmedDigest(Command.@Nullable Digest digest) {
        confirmed = digest;
    }

    /**
     * Commands that are due now; to be called many times per second.
     *
     * @param nowMillis monotonic
     * @param wallMillis milliseconds since 1970, for the tick
     */
    public List<Command> due(ClusterImage image, long nowMillis, long wallMillis) {
        List<Command> due = new ArrayList<>();
        pauses.onRun(nowMillis);
        List<Broker> timedOut = fence(image, nowMillis, due);
        demotions.due(image, timedOut, starved, nowMillis, due);
        activate(image, nowMillis, due);
        if (confirmed != null && confirmed.imageIndex() - lastDigestIndex >= DIGEST_GAP) {
            lastDigestIndex = confirmed.imageIndex();
            due.add(confirmed);
        }
        if (nowMillis >= nextTickMillis) {
            nextTickMillis = nowMillis + tickMillis;
            forget(image, due);
            due.add(new Command.Tick(wallMillis, positions(), extendedLeases(image, nowMillis)));
        }
        return due;
    }

    /**
     * Active brokers of which this leader has no open stream and does not know what became of them: they may have died.
     */
    public List<Broker> unheard(ClusterImage image) {
        return image.brokers().stream()
                .filter(Broker::active)
                .filter(broker -> !dead.contains(broker.identity()))
                .filter(broker -> {
                    BrokerSession session = sessions.session(broker.identity());
                    return session == null || !session.connected();
                })
                .toList();
    }

    /**
     * Whether the sessions of most voters have timed out. A leader has the Raft responses of a majority, so the fault
     * is then probably in its own peer port.
     */
    public boolean isCutOff(ClusterImage image, List<BrokerId> voters, long nowMillis) {
        long silent = voters.stream()
                .map(image::broker)
                .filter(broker -> broker != null
                        && !dead.contains(broker.identity())
                        && nowMillis >= deadlineMillis(broker.identity()))
                .count();
        return 2 * silent > voters.size();
    }

    private List<BrokerId> extendedLeases(ClusterImage image, long nowMillis) {
        Set<BrokerId> starvedBrokers = image.brokers().stream()
                .filter(broker -> broker.active() && isStarved(sessions.session(broker.identity())))
                .map(Broker::id)
                .collect(Collectors.toSet());
        return extensions.onTick(image, starvedBrokers, leases.areShort(nowMillis), nowMillis);
    }

    private boolean isStarved(@Nullable BrokerSession session) {
        return starved || (session != null && session.starved());
    }

    /** Returns those of the fenced brokers that are silent, but not known to be dead. */
    private List<Broker> fence(ClusterImage image, long nowMillis, List<Command> due) {
        List<Broker> over = image.brokers().stream()
                .filter(Broker::active)
                .filter(broker -> dead.contains(broker.identity())
                        || UpgradeDuty.isLeftBehind(image, broker)
                        || nowMillis >= Math.max(deadlineMillis(broker.identity()), extensions.endMillis(broker.id())))
                .toList();
        if (!over.isEmpty()) {
            over.forEach(broker -> leases.revoke(broker.id(), nowMillis));
            due.add(new Command.FenceBrokers(over.stream().map(Broker::identity).toList()));
        }
        return over.stream().filter(broker -> !dead.contains(broker.identity())).toList();
    }

    /**
     * A broker without a session may be healthy, and still waiting for the previous leader to respond. A broker
     * that responds to Raft gets as much time.
     */
    private long deadlineMillis(BrokerIdentity broker) {
        BrokerSession session = sessions.session(broker);
        long heardMillis = Math.max(termStartMillis, session == null ? Long.MIN_VALUE : session.heardMillis());
        if (isStarved(session)) {
            return pauses.deadlineMillis(heardMillis, Math.max(starvedMillis, sessionMillis));
        }
        long searchEndMillis = pauses.deadlineMillis(heardMillis, searchMillis);
        if (session == null && broker.id().value() != predecessor) {
            return searchEndMillis;
        }
        long runningMillis = sessions.runningMillis(broker.id(), heardMillis);
        return Math.min(searchEndMillis, pauses.deadlineMillis(runningMillis, sessionMillis));
    }

    private void activate(ClusterImage image, long nowMillis, List<Command> due) {
        for (BrokerSession session : sessions.all()) {
            Broker broker = image.broker(session.broker().id());
            boolean waits = broker != null
                    && broker.identity().equals(session.broker())
                    && broker.state() == BrokerState.FENCED
                    && !UpgradeDuty.isLeftBehind(image, broker)
                    && !dead.contains(session.broker());
            boolean lives = session.connected() && nowMillis - session.heardMillis() < sessionMillis;
            if (waits && lives && session.imageIndex() >= session.neededIndex()) {
                due.add(new Command.ActivateBroker(session.broker()));
            }
        }
    }

    private void forget(ClusterImage image, List<Command> due) {
        List<Tombstone> newestFirst = image.tombstones().stream()
                .sorted(Comparator.comparingLong(Tombstone::deletedIndex).reversed())
                .toList();
        long newerPartitions = 0;
        for (Tombstone tombstone : newestFirst) {
            if (newerPartitions >= REMEMBERED_PARTITIONS
                    && tombstone.unconfirmed().stream()
                            .allMatch(broker -> confirmed(image.broker(broker), tombstone.deletedIndex()))) {
                due.add(new Command.ForgetTopic(tombstone.topic()));
            }
            newerPartitions += tombstone.partitions().size();
        }
    }

    private boolean confirmed(@Nullable Broker broker, long index) {
        if (broker == null) {
            return true;
        }
        BrokerSession session = sessions.session(broker.identity());
        return session != null && session.imageIndex() >= index;
    }

    private List<StoragePosition> positions() {
        return sessions.all().stream()
                .filter(session -> session.storage().written() > 0)
                .map(session -> new StoragePosition(session.broker(), session.storage()))
                .toList();
    }

    /** Whether every one of these brokers that still serves clients has acted on the image at that index. */
    public boolean served(ClusterImage image, Set<BrokerId> brokers, long index) {
        return brokers.stream().map(image::broker).allMatch(broker -> {
            if (broker == null
                    || !broker.active()
                    || broker.degraded() && image.partitionsLedBy(broker.id()).isEmpty()) {
                return true;
            }
            BrokerSession session = sessions.session(broker.identity());
            return session != null && session.imageIndex() >= index;
        });
    }
}
