package io.thalweg.broker.runtime.retention;

import io.thalweg.broker.log.DoubtedClock;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.runtime.loop.LoopClock;
import java.util.List;

/**
 * Between which times it is now, when the wall clock may be wrong: at a start, and after it was set. The earlier one
 * says what is old enough to go, the later one is given to new batches, so a wrong clock neither deletes what is young
 * nor makes young batches look old. Without doubt both are the wall clock's time.
 *
 * <p>The store remembers the time across restarts. A clock that is an hour away from that is in doubt. It is believed
 * again when it is back, when another broker's clock agrees, or when it has gone on evenly for a day and the metadata
 * leader's clock does not contradict it: a cluster that was off for a month needs no operator. The day may have stops
 * in it, for a broker that is off every night. {@link #look} is for one thread, the rest for any.
 *
 * <p>Another broker's clock must agree in three retention passes. Each run of the process counts toward the day only
 * after its first hour, and a stop of more than three days resets the count.
 *
 * <p>If no time has been recorded, the newest batch provides a lower bound, unless it is in the future. The broker logs
 * a warning with both times while the doubt alone retains records. Sessions and request timeouts use the monotonic
 * clock, and retention by size is not affected.
 */
public final class TimeBounds {
    /** What a clock may be away from what is known without being in doubt. */
    static final long TOLERANCE_MILLIS = 60 * 60 * 1_000L;
    /** How long a clock that was in doubt must go on evenly, in all. */
    static final long STEADY_MILLIS = 24 * TOLERANCE_MILLIS;
    /** How long at a stretch: a clock that is wrong after a start is usually set right within minutes. */
    static final long STRETCH_MILLIS = TOLERANCE_MILLIS;
    /** A clock that goes forth by more than a long weekend has not just been off. */
    static final long LONGEST_STOP_MILLIS = 3 * STEADY_MILLIS;

    private static final long NOTE_INTERVAL_MILLIS = TOLERANCE_MILLIS / 6;

    private final LoopClock clock;
    private final LogStore store;
    private final LeaderClock leaderClock = new LeaderClock();
    /** What is believed: wall time minus monotonic time. */
    private volatile long believed;

    private volatile boolean inDoubt;
    // Of the thread that looks: the clock that is in doubt, since when it goes on evenly, for how long it did before
    // its
    // last stop, and when the store was told last.
    private long doubted;
    private long evenSinceMillis;
    private long evenBeforeMillis;
    private long notedMillis;

    private TimeBounds(LoopClock clock, LogStore store, long known) {
        this.clock = clock;
        this.store = store;
        long monotonic = monotonicMillis();
        long wall = clock.wallMillis().getAsLong();
        believed = known - monotonic;
        doubted = wall - monotonic;
        inDoubt = isFar(doubted, believed);
        evenSinceMillis = monotonic;
        DoubtedClock before = store.doubtedClock();
        evenBeforeMillis = isStop(wall - before.wallMillis()) ? before.evenMillis() : 0;
        notedMillis = monotonic - NOTE_INTERVAL_MILLIS;
    }

    /**
     * The bounds of a broker that starts, with what its store knows.
     *
     * @param recovered all logs; where no time was ever noted, it is at least that of their last batches
     */
    public static TimeBounds begin(LoopClock clock, LogStore store, List<StoredLog> recovered) {
        long noted = store.knownTimeMillis();
        TimeBounds bounds = new TimeBounds(
                clock,
                store,
                noted > 0 ? noted : timeOf(recovered, clock.wallMillis().getAsLong()));
        bounds.look(0, false);
        return bounds;
    }

    /** Batches from the future tell only that some clock was wrong once. */
    private static long timeOf(List<StoredLog> logs, long wall) {
        long newest = logs.stream().mapToLong(StoredLog::lastAppendMillis).max().orElse(0);
        return newest > 0 ? Math.min(newest, wall) : wall;
    }

    /**
     * Looks whether the wall clock can be believed, and lets the store remember the time. To be called every minute or
     * so.
     *
     * @param leaderMillis time by the metadata leader's clock, 0 if not known
     * @param ledByAnother whether the metadata leader is surely another broker
     */
    public void look(long leaderMillis, boolean ledByAnother) {
        long monotonic = monotonicMillis();
        long wall = clock.wallMillis().getAsLong();
        long found = wall - monotonic;
        boolean contradicted = leaderMillis > 0 && wall - leaderMillis > TOLERANCE_MILLIS;
        boolean confirmed = leaderClock.tells(leaderMillis, ledByAnother) && !isFar(wall, leaderMillis);
        if (isFar(found, doubted)) {
            evenBeforeMillis = inDoubt && isStop(found - doubted) ? evenMillis(monotonic) : 0;
            evenSinceMillis = monotonic;
        } else if (!inDoubt || contradicted) {
            evenBeforeMillis = 0;
            evenSinceMillis = monotonic;
        }
        doubted = found;
        boolean before = inDoubt;
        inDoubt = isFar(found, believed) && !confirmed && doubtLeftMillis() > 0;
        if (!inDoubt) {
            believed = found;
        }
        if (inDoubt != before || monotonic - notedMillis >= NOTE_INTERVAL_MILLIS) {
            notedMillis = monotonic;
            store.noteTime(earliestMillis());
            store.noteDoubt(inDoubt ? new DoubtedClock(wall, evenMillis(monotonic)) : DoubtedClock.NONE);
        }
    }

    /** Whether the wall clock was in doubt at the last look. */
    public boolean inDoubt() {
        return inDoubt;
    }

    /** It is this time, or later. */
    public long earliestMillis() {
        return Math.min(clock.wallMillis().getAsLong(), believedMillis());
    }

    /** It is this time, or earlier; but for a small difference the wall clock's, if that is not behind. */
    public long latestMillis() {
        long wall = clock.wallMillis().getAsLong();
        long known = believedMillis();
        return known - wall > TOLERANCE_MILLIS ? known : wall;
    }

    /** A batch with a later append time was stamped by a wrong clock. */
    public long latestAppendMillis() {
        return latestMillis() + TOLERANCE_MILLIS;
    }

    /** Milliseconds until a clock in doubt is believed, if nothing contradicts it. */
    long doubtLeftMillis() {
        long monotonic = monotonicMillis();
        long ofStretch = evenSinceMillis + STRETCH_MILLIS - monotonic;
        return Math.max(0, Math.max(ofStretch, STEADY_MILLIS - evenMillis(monotonic)));
    }

    private long evenMillis(long monotonic) {
        return evenBeforeMillis + monotonic - evenSinceMillis;
    }

    private long believedMillis() {
        return believed + monotonicMillis();
    }

    private static boolean isFar(long one, long other) {
        return Math.abs(one - other) > TOLERANCE_MILLIS;
    }

    /** Whether a clock that went forth by this much may just have been off, or its machine asleep. */
    private static boolean isStop(long millis) {
        return millis >= 0 && millis <= LONGEST_STOP_MILLIS;
    }

    private long monotonicMillis() {
        return clock.nanos().getAsLong() / 1_000_000L;
    }
}
