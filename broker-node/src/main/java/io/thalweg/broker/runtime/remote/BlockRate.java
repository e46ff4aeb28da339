package io.thalweg.broker.runtime.remote;

/** How many blocks a reader finishes per second, as a count that decays exponentially. Not thread-safe. */
public final class BlockRate {
    private double count;
    private long countedMillis;

    public void add(long nowMillis) {
        count = decayed(nowMillis) + 1;
        countedMillis = nowMillis;
    }

    /** The blocks that the reader will need in the next half second; 0 if it takes about a second or more for each. */
    public int neededSoon(long nowMillis) {
        return (int) (Math.round(decayed(nowMillis)) + 1) / 2;
    }

    private double decayed(long nowMillis) {
        return count * Math.exp(Math.min(0, countedMillis - nowMillis) / 1_000.0);
    }
}
