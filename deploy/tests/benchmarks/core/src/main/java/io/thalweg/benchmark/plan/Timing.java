package io.thalweg.benchmark.plan;

import io.thalweg.benchmark.load.Workload.Span;

/**
 * The durations of a run, in seconds.
 *
 * @param warmUp the limit of each warm-up workload
 * @param leadIn of the load before each measurement
 * @param seconds of each measurement
 * @param rest after each saturated write, for the work that the store defers
 */
public record Timing(int warmUp, int leadIn, int seconds, int rest) {
    /** With the default of 5 s, this covers one of the retention checks, which are 30 s apart. */
    private static final int RETENTION_FACTOR = 6;

    private static final int START_SECONDS = 60;
    private static final int LONG_SINGLE_SECONDS = 300;
    private static final int SUSTAINED_SECONDS = 600;

    /** Returns the span of a measurement. */
    public Span span(Scenario scenario) {
        return switch (scenario.section()) {
            case SUSTAINED -> new Span(0, SUSTAINED_SECONDS, rest);
            case LONG_SINGLE -> new Span(leadIn, LONG_SINGLE_SECONDS, rest);
            case SINGLE, PRODUCE, PRODUCE_LARGE, PARTITIONS, KEY_INDEX -> new Span(leadIn, seconds, rest);
            case START -> new Span(0, START_SECONDS);
            case STORED -> new Span(0, restSeconds());
            case SCALE -> new Span(5 * seconds, seconds);
            case RETENTION -> new Span(leadIn, retentionSeconds());
            // These have no warm-up of their own, and follow the creation of thousands of partitions.
            case IDLE -> new Span(warmUp / 3, 4 * seconds);
            case IDLE_CONSUMER -> new Span(warmUp / 6, seconds);
            default -> new Span(leadIn, seconds);
        };
    }

    /** Whether the run is thorough enough to spend seconds on warming up the memory before a measurement. */
    public boolean warmsUpMemory() {
        return warmUp > seconds;
    }

    /** Returns the duration of a measurement with mixed retention. */
    public int retentionSeconds() {
        return RETENTION_FACTOR * seconds;
    }

    /** Returns the wait before the size at rest is measured: a whole interval without writes, and the next pass. */
    public int restSeconds() {
        return retentionSeconds() * 5 / 2;
    }

    /** Returns the span of one round of a warm-up that is as long as this many measurements. */
    public Span round(int measurements) {
        return new Span(0, Math.min(warmUp, measurements * seconds));
    }
}
