package io.thalweg.metadata.consensus;

/**
 * Detects a leader that flushes its log far more slowly than a majority of the voters. Pure; used by one thread.
 *
 * <p>One entry is timed at a time. After a slow entry, the caller appends another one at once. The leader is sick only
 * if a majority keeps flushing new entries quickly, so a stall that affects all disks causes no resignation.
 */
final class FlushComparison {
    /** The interval at which {@link #observe} is called. */
    static final long PERIOD_MILLIS = 25;

    private static final long MIN_SLOW_MILLIS = 150;
    private static final long MIN_SICK_MILLIS = 700;
    private static final int SLOW_FACTOR = 5;
    private static final int MIN_SLOW_ENTRIES = 3;

    /** A longer interval means that this process was paused, which says nothing about its disk. */
    private static final long MAX_STEP_MILLIS = 4 * PERIOD_MILLIS;

    private static final long NONE = -1;

    enum Verdict {
        WAIT,
        PROBE,
        RESIGN
    }

    private final long sickMillis;
    private long slackMillis;
    private long observedMillis;
    private long observedIndex = Long.MAX_VALUE;
    private long timedIndex = NONE;
    private long ownMillis;
    private long majorityMillis;
    private int slowEntries;
    private long slowMillis;

    /** A slow leader is tolerated at least as long as a silent one. */
    FlushComparison(long electionTimeoutMillis) {
        this.sickMillis = Math.max(MIN_SICK_MILLIS, electionTimeoutMillis);
    }

    /** Tolerates a slow leader for longer, because a starved one flushes late on a healthy disk. */
    void allowFor(long millis) {
        slackMillis = millis;
    }

    /**
     * Compares the positions of one term.
     *
     * @param appended the last index in the leader's log
     * @param flushed the last index on the leader's disk
     * @param majority the last index on the disks of a majority that does not include the leader
     */
    Verdict observe(long appended, long flushed, long majority, long nowMillis) {
        long step = Math.min(nowMillis - observedMillis, MAX_STEP_MILLIS);
        boolean grew = appended > observedIndex;
        observedMillis = nowMillis;
        observedIndex = appended;
        if (timedIndex != NONE && flushed >= timedIndex) {
            timedIndex = NONE;
            slowEntries = 0;
            slowMillis = 0;
        }
        if (timedIndex == NONE) {
            if (!grew) {
                return Verdict.WAIT;
            }
            timedIndex = appended;
            ownMillis = 0;
            majorityMillis = 0;
        }
        ownMillis += step;
        if (majority < timedIndex) {
            majorityMillis = ownMillis;
        }
        if (ownMillis < Math.max(MIN_SLOW_MILLIS, SLOW_FACTOR * majorityMillis)) {
            return Verdict.WAIT;
        }
        timedIndex = NONE;
        slowEntries++;
        slowMillis += ownMillis;
        return slowEntries >= MIN_SLOW_ENTRIES && slowMillis >= sickMillis + slackMillis
                ? Verdict.RESIGN
                : Verdict.PROBE;
    }
}
