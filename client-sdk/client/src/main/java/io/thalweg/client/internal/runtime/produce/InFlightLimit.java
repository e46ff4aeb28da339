package io.thalweg.client.internal.runtime.produce;

import java.util.Arrays;

/**
 * Limits the bytes that a producer has in flight. The limit is the amount that brokers acknowledge in twice the minimum
 * latency, with that period clamped between {@link #TARGET_NANOS} and {@link #MAX_NANOS}. A higher limit would add
 * queueing delay but no throughput.
 *
 * <p>As in BBR (Cardwell et al., "BBR: Congestion-Based Congestion Control", 2016), the rate is the maximum over the
 * last seconds, because this limit may itself cause lower rates. The latency is the minimum over the last minute,
 * because higher samples include queueing. The queues are drained briefly every six seconds, so that the window always
 * contains a sample without queueing. Confined to the send loop.
 *
 * <p>The constants are tuned with 256 KB batches on two CPUs. The minimum latency is that of a single small sync, so
 * it underestimates what a busy disk needs: with a target of 25 ms, brokers wait for the producer and lose 40% of their
 * throughput. A target of 200 ms doubles the latency and gains nothing. The limit applies to the whole producer,
 * because a limit per partition would make a thread that sends keyed records wait for the slowest partition.
 */
final class InFlightLimit {
    /** Never less than this: enough for some hundred small batches, and so little that nobody waits long for it. */
    static final long MIN_BYTES = 2 << 20;

    /** For every linger: sums with it stay in range. */
    private static final long MAX_BYTES = Long.MAX_VALUE / 4;

    private static final long TARGET_NANOS = 100_000_000;

    /** Twice a very long round trip. A higher minimum latency comes from a quota or an overload. */
    private static final long MAX_NANOS = 1_000_000_000;

    private static final long RATE_WINDOW_NANOS = 200_000_000;
    private static final long DELAY_WINDOW_NANOS = 6_000_000_000L;
    private static final long DRAIN_NANOS = 300_000_000;

    private final long lingerNanos;
    private final Windows bytes = new Windows(RATE_WINDOW_NANOS, 0);
    private final Windows delays = new Windows(DELAY_WINDOW_NANOS, Long.MAX_VALUE);
    private final Windows batches = new Windows(RATE_WINDOW_NANOS, 0);
    private final Windows delaySums = new Windows(RATE_WINDOW_NANOS, 0);

    /** @param lingerNanos what batches wait for more records, which brokers are not to blame for */
    InFlightLimit(long lingerNanos) {
        this.lingerNanos = lingerNanos;
    }

    /**
     * A batch was acknowledged.
     *
     * @param delayNanos since it was begun, or had waited for others of the producer
     */
    void acknowledged(long batchBytes, long delayNanos, long now) {
        long delay = Math.max(0, delayNanos - lingerNanos);
        bytes.values[bytes.at(now)] += batchBytes;
        batches.values[batches.at(now)]++;
        delaySums.values[delaySums.at(now)] += delay;
        int window = delays.at(now);
        delays.values[window] = Math.min(delays.values[window], delay);
    }

    /** Whether the queues shall empty, so that the least delay can be seen, as in BBR's ProbeRTT. */
    boolean isProbingRtt(long now) {
        delays.at(now);
        // A drain outlasts the queues, or it would not get to the least delay.
        return delays.sinceBegin(now) < Math.max(DRAIN_NANOS, periodNanos() + TARGET_NANOS);
    }

    /** The time whose throughput may be in flight, without the linger time. */
    private long periodNanos() {
        long least = Arrays.stream(delays.values)
                .filter(delay -> delay != Long.MAX_VALUE)
                .min()
                .orElse(0);
        return Math.min(MAX_NANOS, Math.max(TARGET_NANOS, 2 * least));
    }

    /** The maximum number of bytes in flight now. */
    long limit(long now) {
        bytes.at(now);
        if (isProbingRtt(now)) {
            return MIN_BYTES;
        }
        long most = Arrays.stream(bytes.values).max().orElse(0);
        long time = periodNanos() + lingerNanos;
        return Math.max(MIN_BYTES, (long) Math.min((double) MAX_BYTES, (double) time * most / RATE_WINDOW_NANOS));
    }

    /** How long batches took on average in the last two seconds, without what they lingered; 0 if there were none. */
    long meanDelayNanos(long now) {
        batches.at(now);
        delaySums.at(now);
        long count = Arrays.stream(batches.values).sum();
        return count == 0 ? 0 : Arrays.stream(delaySums.values).sum() / count;
    }

    /** A value for each of the last stretches of time, all as long as the others. */
    private static final class Windows {
        private static final int COUNT = 10;

        private final long[] values = new long[COUNT];
        private final long nanos;
        private final long blank;
        private int current;
        private long ends;
        private boolean begun;

        Windows(long nanos, long blank) {
            this.nanos = nanos;
            this.blank = blank;
            Arrays.fill(values, blank);
        }

        /** Nanoseconds since the stretch of now began; call {@link #at} before. */
        long sinceBegin(long now) {
            return now - (ends - nanos);
        }

        /** Moves on to this time, and tells which value is that of now. */
        int at(long now) {
            if (!begun || now - ends > COUNT * nanos) {
                begun = true;
                Arrays.fill(values, blank);
                ends = now + nanos;
            }
            while (now - ends >= 0) {
                current = (current + 1) % COUNT;
                values[current] = blank;
                ends += nanos;
            }
            return current;
        }
    }
}
