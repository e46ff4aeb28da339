package io.thalweg.broker.transaction;

/**
 * Transaction numbers. The high 16 bits are the index of the coordinator partition, so a partition leader can tell from
 * its log which coordinator to ask. The other bits count the transactions of a producer id.
 */
public final class TransactionNumbers {
    /** In place of a number that the sender does not know. Kafka's clients never know it. */
    public static final long UNKNOWN = 0;

    private static final int COUNTER_BITS = 48;

    private TransactionNumbers() {}

    /** The first number of a producer id in a coordinator partition. */
    public static long first(int shard) {
        if (shard < 0 || shard > Short.MAX_VALUE) {
            throw new IllegalArgumentException("coordinator partition " + shard);
        }
        return ((long) shard << COUNTER_BITS) + 1;
    }

    /** The coordinator partition that issued a positive number. */
    public static int shard(long number) {
        return (int) (number >>> COUNTER_BITS);
    }
}
