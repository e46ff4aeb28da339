package io.thalweg.benchmark.driver;

/**
 * One consume-transform-produce loop. It appends each record that it reads to the same partition again, so its input
 * never runs out.
 *
 * @param topic also the name of the group that all loops share
 * @param index counts the loops from 0; in {@link Mode#TRANSACTIONS}, the topic has one partition for each loop
 */
public record LoopSpec(String topic, int index, Mode mode) {
    /** The maximum number of records in a transaction of {@link Mode#TRANSACTIONS}. */
    public static final int TRANSACTION_RECORDS = 10;

    public enum Mode {
        /** Reads a few records, writes them and their offsets in one transaction, and waits for its commit. */
        TRANSACTIONS,
        /** Thalweg's listener with its defaults, in transactions. */
        EXACTLY_ONCE,
        /** Thalweg's listener with its defaults. */
        AT_LEAST_ONCE
    }
}
