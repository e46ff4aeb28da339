package io.thalweg.broker.transaction.coordinator;

import org.jspecify.annotations.Nullable;

/** One change of the coordinator's table: the key of a row, and its new value, or null to remove the row. */
@SuppressWarnings("ArrayRecordComponent")
public record TransactionRow(byte[] key, byte @Nullable [] value) {
    /** Removes a row that never exists. Its commit proves that the coordinator was current when it appended the row. */
    public static TransactionRow proof() {
        return new TransactionRow(new byte[] {TransactionRows.ID}, null);
    }
}
