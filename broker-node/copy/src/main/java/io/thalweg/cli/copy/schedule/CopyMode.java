package io.thalweg.cli.copy.schedule;

/**
 * How a copy runs.
 *
 * @param continuous whether it copies cuts until it is stopped, and retries transient failures
 * @param threads how many lanes run at a time. With 1, no two steps of any kind overlap
 */
public record CopyMode(boolean continuous, int threads) {
    /** Each thread may hold some segments in memory, and a command has a small heap. */
    public static final CopyMode ONCE = new CopyMode(false, 4);

    public static final CopyMode CONTINUOUS = new CopyMode(true, 8);

    public boolean isSerial() {
        return threads == 1;
    }
}
