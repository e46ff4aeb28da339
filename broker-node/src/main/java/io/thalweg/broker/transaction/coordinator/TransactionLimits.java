package io.thalweg.broker.transaction.coordinator;

/**
 * The limits of one coordinator partition.
 *
 * @param maxEpoch the highest epoch that a producer receives; after it comes a new producer id
 * @param maxPartitions the participants of one transaction
 * @param maxTransactions the transactions that are open or still owe markers
 * @param maxParticipants the participants of all those transactions together; also limits the pending offsets
 * @param maxIds the transactional ids; beyond this number, idle ids expire early
 */
public record TransactionLimits(
        int maxTimeoutMillis, int maxEpoch, int maxPartitions, int maxTransactions, int maxParticipants, int maxIds) {
    public static final int DEFAULT_MAX_TIMEOUT_MILLIS = 3_600_000;

    public static final TransactionLimits DEFAULT =
            new TransactionLimits(DEFAULT_MAX_TIMEOUT_MILLIS, Short.MAX_VALUE - 1, 10_000, 1_000, 20_000, 2_000);

    /** How long an id is kept after its last init or transaction. */
    public static final long IDLE_MILLIS = 7 * 24 * 3_600_000L;

    public TransactionLimits withMaxTimeoutMillis(int millis) {
        return new TransactionLimits(millis, maxEpoch, maxPartitions, maxTransactions, maxParticipants, maxIds);
    }

    public TransactionLimits withMaxEpoch(int epoch) {
        return new TransactionLimits(maxTimeoutMillis, epoch, maxPartitions, maxTransactions, maxParticipants, maxIds);
    }
}
