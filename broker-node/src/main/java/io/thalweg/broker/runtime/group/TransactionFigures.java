package io.thalweg.broker.runtime.group;

/**
 * The transactions that a broker coordinates, for metrics. The values are at most a second old.
 *
 * @param open transactions without an outcome
 * @param ending transactions with an outcome that some participant has not stored yet
 * @param oldestAgeMillis the time since the oldest open or ending transaction began; 0 if there is none
 * @param committed commits since the broker started
 * @param aborted aborts since the broker started, for any reason
 * @param timedOut the aborts that a timeout caused
 */
public record TransactionFigures(
        long ids,
        long open,
        long ending,
        long pendingOffsets,
        long oldestAgeMillis,
        long committed,
        long aborted,
        long timedOut) {}
