package io.thalweg.metadata.controller;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The recent pauses of the metadata leader's process, in which it could hear nobody. A pause postpones a session
 * timeout, but does not restart it, or a leader that pauses often would never fence a broker. Pure; confined to one
 * thread.
 */
final class OwnPauses {

    /** More than fit into the longest timeout, because each counts as {@link #chargeMillis}. */
    private static final int MAX_PAUSES = 64;

    private final long minPauseMillis;
    /** The silence that a repeated pause counts as, so that timeouts end even if the leader runs only for moments. */
    private final long chargeMillis;

    private final Deque<Pause> newestFirst = new ArrayDeque<>();
    private long lastRunMillis;

    private record Pause(long startMillis, long endMillis) {}

    OwnPauses(long sessionMillis, long nowMillis) {
        this.minPauseMillis = sessionMillis / 4;
        this.chargeMillis = sessionMillis / 10;
        this.lastRunMillis = nowMillis;
    }

    /** Records that the leader runs; to be called many times per session timeout. */
    void onRun(long nowMillis) {
        if (nowMillis - lastRunMillis > minPauseMillis) {
            newestFirst.addFirst(new Pause(lastRunMillis, nowMillis));
            if (newestFirst.size() > MAX_PAUSES) {
                newestFirst.removeLast();
            }
        }
        lastRunMillis = nowMillis;
    }

    /** Returns the end of a timeout that began at the given time, postponed by the pauses since then. */
    long deadlineMillis(long sinceMillis, long timeoutMillis) {
        long deadlineMillis = sinceMillis + timeoutMillis;
        long charge = 0;
        for (Pause pause : newestFirst) {
            if (pause.endMillis() <= sinceMillis) {
                break;
            }
            deadlineMillis += Math.max(0, pause.endMillis() - Math.max(pause.startMillis(), sinceMillis) - charge);
            charge = chargeMillis;
        }
        return deadlineMillis;
    }
}
