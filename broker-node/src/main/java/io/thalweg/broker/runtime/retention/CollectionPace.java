package io.thalweg.broker.runtime.retention;

import io.thalweg.broker.log.ReclaimControl;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.runtime.loop.LoopClock;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Keeps garbage collection from slowing producers down: while they write, the collector rests three times as long as it
 * has worked. For the collector's thread, except {@link #stop}.
 */
final class CollectionPace implements ReclaimControl {
    private static final int REST_PER_WORK = 3;
    private static final long MIN_WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MAX_REST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LoopClock clock;
    private final long passNanos;
    private final Function<LogId, Retention> retentions;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private long passBegan;
    private long workBegan;
    private boolean restIsOwed;

    /** @param passNanos after this time a pass begins no further job, so that the next one sees the newer log starts */
    CollectionPace(LoopClock clock, long passNanos, Function<LogId, Retention> retentions) {
        this.retentions = retentions;
        this.clock = clock;
        this.passNanos = passNanos;
    }

    void beginPass() {
        passBegan = clock.nanos().getAsLong();
        workBegan = passBegan;
        restIsOwed = false;
    }

    /** Ends the current pass and all later ones at their next step. */
    void stop() {
        stopped.countDown();
    }

    @Override
    public Retention retention(LogId log) {
        return retentions.apply(log);
    }

    @Override
    public long nowMillis() {
        return clock.wallMillis().getAsLong();
    }

    @Override
    public boolean betweenSteps(boolean mayPause) {
        restIsOwed |= mayPause;
        long worked = clock.nanos().getAsLong() - workBegan;
        if (worked < MIN_WORK_NANOS) {
            return stopped.getCount() > 0;
        }
        try {
            long rest = restIsOwed ? Math.min(MAX_REST_NANOS, REST_PER_WORK * worked) : 0;
            boolean goOn = !stopped.await(rest, TimeUnit.NANOSECONDS);
            restIsOwed = false;
            workBegan = clock.nanos().getAsLong();
            return goOn;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public boolean hasTimeLeft() {
        return clock.nanos().getAsLong() - passBegan < passNanos;
    }
}
