package io.thalweg.broker.group.classic;

import org.jspecify.annotations.Nullable;

/**
 * One member at its coordinator: its profile, its session, and the requests of it that wait. Only the profile is
 * stored. A member whose request waits sends no heartbeats, so its session begins again with the answer.
 */
final class ClassicMember {
    private final String id;
    private MemberProfile profile;
    private @Nullable MemberProfile stored;
    private @Nullable Ticket joining;
    private @Nullable Ticket syncing;
    private boolean owesSync;
    private long heardMillis;
    /** The connection of its latest heartbeat or sync at this coordinator. */
    private long connection = -1;

    ClassicMember(String id, MemberProfile profile, long nowMillis) {
        this.id = id;
        this.profile = profile;
        this.heardMillis = nowMillis;
    }

    String id() {
        return id;
    }

    MemberProfile profile() {
        return profile;
    }

    void profile(MemberProfile changed) {
        profile = changed;
    }

    /** Whether it has a row. */
    boolean isStored() {
        return stored != null;
    }

    /** Takes its profile as stored, and returns whether its row must be written for that. */
    boolean markStored() {
        boolean changed = !profile.equals(stored);
        stored = profile;
        return changed;
    }

    void heard(long onConnection, long nowMillis) {
        connection = onConnection;
        heardMillis = nowMillis;
    }

    /**
     * Heartbeats may wait behind the commits of their connection, so those renew the session. Commits on another
     * connection do not: librdkafka resends them after a reconnect, even if it has given up this member id.
     */
    void committed(long onConnection, long nowMillis) {
        if (onConnection == connection) {
            heardMillis = nowMillis;
        }
    }

    boolean isSilent(long nowMillis) {
        return joining == null && syncing == null && nowMillis - heardMillis >= profile.sessionTimeoutMillis();
    }

    boolean hasJoined() {
        return joining != null;
    }

    /** The order in which members came to the barrier. */
    long arrival() {
        return joining == null ? Long.MAX_VALUE : joining.number();
    }

    /** Whether it has yet to ask for the assignment of this generation. */
    boolean owesSync() {
        return owesSync;
    }

    boolean awaitsAssignment() {
        return syncing != null;
    }

    void owesSync(boolean owes) {
        owesSync = owes;
    }

    /** An earlier join that still waits was given up by its client. */
    void awaitJoin(Ticket ticket, ClassicDecision.Builder decision) {
        if (joining != null) {
            decision.answer(joining, ClassicError.REBALANCE_IN_PROGRESS);
        }
        joining = ticket;
    }

    void awaitSync(Ticket ticket, ClassicDecision.Builder decision) {
        if (syncing != null) {
            decision.answer(syncing, ClassicError.REBALANCE_IN_PROGRESS);
        }
        syncing = ticket;
    }

    void answerJoin(ClassicAnswer answer, long nowMillis, ClassicDecision.Builder decision) {
        if (joining != null) {
            decision.answer(joining, answer);
            joining = null;
            heardMillis = nowMillis;
        }
    }

    void answerSync(ClassicAnswer answer, long nowMillis, ClassicDecision.Builder decision) {
        if (syncing != null) {
            decision.answer(syncing, answer);
            syncing = null;
            heardMillis = nowMillis;
        }
    }

    /** It is no member any more. */
    void refuseWaiting(ClassicError error, ClassicDecision.Builder decision) {
        answerJoin(new ClassicAnswer.Plain(error), heardMillis, decision);
        answerSync(new ClassicAnswer.Plain(error), heardMillis, decision);
    }
}
