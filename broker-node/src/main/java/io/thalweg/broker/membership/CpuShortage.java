package io.thalweg.broker.membership;

import io.thalweg.metadata.model.Starvation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this broker is starved, from the time that the watchdog's thread waits for a CPU. That thread does
 * almost nothing, so busy threads wait far longer. A suspended process or a garbage collection adds no waiting time.
 * A broker is also starved if a network thread is far behind, whether or not that thread has a CPU.
 * One thread samples, and any thread may read.
 */
public final class CpuShortage {

    private static final Logger LOG = LoggerFactory.getLogger(CpuShortage.class);

    private static final double DECAY_MILLIS = 2_000;
    /** Fully used CPUs cause up to about a tenth, and faults are still easy to tell from load there. */
    private static final double STARVED_WAIT_MILLIS = 0.15 * DECAY_MILLIS;

    private static final long STARVED_BACKLOG_MILLIS = 500;
    /** Load comes in bursts, and a backlog outlasts its cause. */
    private static final long HOLD_MILLIS = 10_000;
    /** A shorter shortage is normal at startup. */
    private static final long LASTING_MILLIS = 30_000;

    private long totalWaitMillis;
    private double recentWaitMillis;
    private long holdMillis;
    private volatile long starvedMillis;

    /**
     * @param waitMillis the total waiting time of the calling thread
     * @param backlogMillis how long a task waits for a network thread
     */
    void sample(long waitMillis, long backlogMillis, long elapsedMillis) {
        long total = Math.max(totalWaitMillis, waitMillis);
        recentWaitMillis = recentWaitMillis * Math.exp(-elapsedMillis / DECAY_MILLIS) + (total - totalWaitMillis);
        totalWaitMillis = total;
        boolean late = recentWaitMillis >= STARVED_WAIT_MILLIS || backlogMillis >= STARVED_BACKLOG_MILLIS;
        holdMillis = late ? HOLD_MILLIS : holdMillis - elapsedMillis;
        boolean wasLasting = isLasting();
        long next = holdMillis > 0 ? starvedMillis + elapsedMillis : 0;
        starvedMillis = next;
        if (isLasting() && !wasLasting) {
            LOG.warn("This broker {}", Starvation.WARNING);
        } else if (wasLasting && !isLasting()) {
            LOG.info("This broker has enough CPU time again");
        }
    }

    /** Whether delays of this broker can be due to a shortage of CPU time. */
    public boolean isStarved() {
        return starvedMillis > 0;
    }

    /** Whether the shortage has lasted long enough to concern an operator. */
    public boolean isLasting() {
        return starvedMillis >= LASTING_MILLIS;
    }
}
