package io.thalweg.metadata.controller;

import io.thalweg.metadata.model.Voter;
import io.thalweg.metadata.quorum.Leadership;

/**
 * When the metadata leader before this one was last heard. A leader that falls silent is replaced by voters of which
 * each had not heard it for the shortest election timeout, and what it granted brokers rests on commits, which some of
 * these voters acknowledged. So the next leader need not count a session from its own election. Pure; confined to one
 * thread.
 */
public final class Predecessor {

    private final long electionMillis;
    private long heardMillis = Long.MAX_VALUE;
    private boolean follows;
    private int broker;

    /**
     * @param electionMillis no voter helps to replace a leader that it heard within this time, unless it was asked to
     *     stand
     */
    public Predecessor(long electionMillis) {
        this.electionMillis = electionMillis;
    }

    /** Returns the time between two calls of {@link #look}. */
    public long intervalMillis() {
        return electionMillis / 4;
    }

    /** Looks at what this voter knows. */
    public void look(Leadership now, long nowMillis) {
        boolean followed = follows;
        follows = now.silentMillis() != Leadership.FOLLOWS_NONE;
        if (follows) {
            heardMillis = nowMillis - now.silentMillis();
        } else if (followed && nowMillis - heardMillis < electionMillis) {
            // The leader has not timed out, so it may have been heard since the last call, and then have handed over.
            heardMillis = nowMillis;
        }
        Voter leader = now.leader();
        if (leader != null && follows) {
            broker = leader.id();
        }
    }

    /** Returns the broker id of the leader that this voter has followed since the last call, or 0. */
    public int takeBroker() {
        int followed = broker;
        broker = 0;
        return followed;
    }

    /** A time after which no voter can have heard the leader before; this voter has just become leader. */
    public long silentSince(long nowMillis) {
        return Math.min(nowMillis, Math.max(heardMillis, nowMillis - electionMillis));
    }
}
