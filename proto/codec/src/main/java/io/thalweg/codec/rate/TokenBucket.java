package io.thalweg.codec.rate;

/**
 * Limits an average rate of bytes, or of any other unit. The caller asks {@link #isOpen}, and then charges with {@link
 * #take}. A charge may exceed the tokens: the bucket then stays closed until the debt is paid. It reads no clock and
 * never blocks. Thread-safe.
 */
public final class TokenBucket {
    private static final long MILLIS_PER_SECOND = 1_000;
    private static final long DEFAULT_BURST_MILLIS = 100;
    /** Higher rates are lowered to this one, which limits nothing and cannot overflow. */
    private static final long MAX_PER_SECOND = Long.MAX_VALUE / MILLIS_PER_SECOND / 4;

    private final long burstMillis;
    private long perSecond;
    /** In thousandths of a token, so that no millisecond is lost to rounding. */
    private long milliTokens;

    private long filledMillis;

    /** A full bucket that allows bursts of a tenth of a second. */
    public TokenBucket(long perSecond, long nowMillis) {
        this(perSecond, DEFAULT_BURST_MILLIS, nowMillis);
    }

    /** A full bucket that allows bursts of up to a second, for a caller that asks less often. */
    public TokenBucket(long perSecond, long burstMillis, long nowMillis) {
        this.burstMillis = Math.clamp(burstMillis, 1, MILLIS_PER_SECOND);
        this.perSecond = checked(perSecond);
        this.milliTokens = capacity();
        this.filledMillis = nowMillis;
    }

    /** Changes the rate, also for the time since the last question. A debt remains. */
    public synchronized void rate(long nextPerSecond) {
        perSecond = checked(nextPerSecond);
        milliTokens = Math.min(milliTokens, capacity());
    }

    /** Whether something may go now. A time that goes back counts as no time passed. */
    public boolean isOpen(long nowMillis) {
        return millisUntilOpen(nowMillis) == 0;
    }

    /** Returns how long the bucket stays closed if nothing more is taken; 0 if it is open. */
    public synchronized long millisUntilOpen(long nowMillis) {
        long passed = nowMillis - filledMillis;
        if (passed > 0) {
            filledMillis = nowMillis;
            milliTokens =
                    passed > (capacity() - milliTokens) / perSecond ? capacity() : milliTokens + passed * perSecond;
        }
        return milliTokens > 0 ? 0 : -milliTokens / perSecond + 1;
    }

    /** Charges for what goes. A negative number refunds what did not go after all. */
    public synchronized void take(long tokens) {
        milliTokens = Math.min(capacity(), milliTokens - tokens * MILLIS_PER_SECOND);
    }

    private long capacity() {
        return perSecond * burstMillis;
    }

    private static long checked(long perSecond) {
        if (perSecond <= 0) {
            throw new IllegalArgumentException("a rate must be positive: " + perSecond);
        }
        return Math.min(perSecond, MAX_PER_SECOND);
    }
}
