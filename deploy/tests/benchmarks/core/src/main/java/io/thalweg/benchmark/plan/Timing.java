package io.thalweg.benchmark.plan;

import io.thalweg.benchmark.cluster.SystemUnderTest;
import io.thalweg.benchmark.load.Workload.Span;

/**
 * The durations of a run, in seconds.
 *
 * @param warmUp of each warm-up workload, before the factor of the system is applied
 * @param leadIn of the load before each measurement
 * @param seconds of each measurement
 */
public record Timing(int warmUp, int leadIn, int seconds) {
    /** With the default of 6 s, this covers one of the retention checks, which are 30 s apart. */
    private static final int RETENTION_FACTOR = 5;

    private static final int SUSTAINED_SECONDS = 600;

    /** Returns the span of a measurement. */
    public Span span(Scenario scenario) {
        return switch (scenario.section()) {
            case SUSTAINED -> new Span(0, SUSTAINED_SECONDS);
            case RETENTION -> new Span(leadIn, retentionSeconds());
            // These have no warm-up of their own, and follow the creation of thousands of partitions.
            case IDLE -> new Span(warmUp, seconds);
            case IDLE_CONSUMER -> new Span(warmUp / 2, seconds);
            default -> new Span(leadIn, seconds);
        };
    }

    /** Returns the duration of a measurement with mixed retention. */
    public int retentionSeconds() {
        return RETENTION_FACTOR * seconds;
    }

    /** Returns the duration of each warm-up workload of a system. */
    public int warmUpSeconds(SystemUnderTest system) {
        return (int) Math.ceil(warmUp * system.warmUpFactor());
    }
}
