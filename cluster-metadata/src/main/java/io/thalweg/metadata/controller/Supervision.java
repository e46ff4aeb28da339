package io.thalweg.metadata.controller;

import io.thalweg.codec.retry.Backoff;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.Starvation;

/**
 * How a metadata leader supervises the brokers.
 *
 * @param sessionMillis a broker that is silent for this long is fenced
 * @param fixedSession whether the operator chose that timeout; shorter pauses are then tolerated
 * @param heartbeatMillis the time between two heartbeats of a broker
 * @param tickMillis the time between two ticks, which prove the leadership
 * @param probationMillis how long a demoted broker must be healthy; 0 turns automatic demotion off
 */
public record Supervision(
        long sessionMillis, boolean fixedSession, long heartbeatMillis, long tickMillis, long probationMillis) {

    /** The longest default session timeout, and the least time that a broker gets to find a new metadata leader. */
    public static final long LONG_SESSION_MILLIS = 6_000;

    private static final long MAX_TICK_MILLIS = 800;

    private static final long MAX_PROBATION_MILLIS = 30 * 60_000;

    /** Returns settings with a tick interval that suits the session timeout. */
    public static Supervision of(long sessionMillis, boolean fixedSession, long heartbeatMillis, long probationMillis) {
        long tickMillis = Math.min(MAX_TICK_MILLIS, sessionMillis / 5);
        return new Supervision(sessionMillis, fixedSession, heartbeatMillis, tickMillis, probationMillis);
    }

    /** Returns the session timeout while the broker or the metadata leader is starved. */
    long starvedMillis() {
        return fixedSession ? sessionMillis : Starvation.SESSION_MILLIS;
    }

    /** Returns the probation for a mark, which doubles with each relapse. */
    long probationMillis(Degradation mark) {
        return new Backoff(probationMillis, MAX_PROBATION_MILLIS).delay(mark.count() - 1);
    }

    /** Returns how long a broker may take to find a new metadata leader. */
    long searchMillis() {
        return fixedSession ? sessionMillis : Math.max(sessionMillis, LONG_SESSION_MILLIS);
    }
}
