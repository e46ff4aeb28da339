package io.thalweg.client.api.observe;

import java.util.Map;

/**
 * One time series of a client. Its methods return current values. Thread-safe. Applications must not implement this
 * interface.
 */
public interface Metric {
    /** The type of a metric. */
    enum Kind {
        /** A monotonically increasing total. */
        COUNTER,
        /** A current value, or NaN if it is unknown. */
        GAUGE,
        /** The sum of duration samples, in seconds. */
        TIMER,
        /** The sum of samples that are not durations. */
        SUMMARY
    }

    /** Returns the name, such as {@code thalweg.producer.records}. */
    String name();

    String description();

    Map<String, String> tags();

    Kind kind();

    double value();

    /** Returns the number of samples of a timer or summary, and 0 for other kinds. */
    long count();
}
