package io.thalweg.metadata.controller;

import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.StorageSequences;
import io.thalweg.metadata.model.Vitals;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The brokers' sessions with this metadata leader, at most one per broker id. Confined to one thread.
 *
 * <p>Events for a broker epoch other than the one that opened the session are ignored.
 */
public final class SessionTable {

    /** A process that stops can send its last Raft response a little after its last heartbeat. */
    private static final long RAFT_MARGIN_MILLIS = 500;

    private final SortedMap<BrokerId, BrokerSession> sessions = new TreeMap<>();
    private final Map<BrokerId, Long> raftResponses = new HashMap<>();

    /** The broker registered and has an open stream; replaces its earlier session. */
    public void opened(BrokerIdentity broker, long nowMillis) {
        BrokerSession before = session(broker);
        BrokerSession opened = BrokerSession.opened(broker, nowMillis);
        sessions.put(
                broker.id(),
                before == null ? opened : opened.fencedAt(before.neededIndex()).withVitals(before.vitals()));
    }

    /** The broker was heard. */
    public void heartbeat(BrokerIdentity broker, long imageIndex, StorageSequences storage, long nowMillis) {
        change(broker, session -> session.heartbeat(imageIndex, storage, nowMillis));
    }

    /** Records the delays that a heartbeat reported. */
    public void measured(BrokerIdentity broker, Vitals vitals) {
        change(broker, session -> session.withVitals(vitals));
    }

    /** Records when the broker's Raft server last responded. It has its own port and threads. */
    public void voterResponded(BrokerId broker, long atMillis) {
        raftResponses.put(broker, atMillis);
    }

    boolean voterRespondedAfter(BrokerId broker, long millis) {
        return raftResponses.getOrDefault(broker, Long.MIN_VALUE) > millis;
    }

    /** Returns the time of the last heartbeat, or of a later Raft response, which shows that the broker still runs. */
    long runningMillis(BrokerId broker, long heardMillis) {
        long responded = raftResponses.getOrDefault(broker, heardMillis);
        return responded - heardMillis > RAFT_MARGIN_MILLIS ? responded : heardMillis;
    }

    /** The stream ended; the broker may be alive. */
    public void broken(BrokerIdentity broker) {
        change(broker, BrokerSession::broken);
    }

    /** The broker was fenced at that log index: it is active again only after it has acted on it. */
    public void fenced(BrokerIdentity broker, long index) {
        change(broker, session -> session.fencedAt(index));
    }

    /** The session of exactly that registration, or null. */
    public @Nullable BrokerSession session(BrokerIdentity broker) {
        BrokerSession session = sessions.get(broker.id());
        return session != null && session.broker().equals(broker) ? session : null;
    }

    /** All sessions, in order of broker id. */
    public Collection<BrokerSession> all() {
        return Collections.unmodifiableCollection(sessions.values());
    }

    private void change(BrokerIdentity broker, UnaryOperator<BrokerSession> change) {
        sessions.computeIfPresent(
                broker.id(), (id, session) -> session.broker().equals(broker) ? change.apply(session) : session);
    }
}
