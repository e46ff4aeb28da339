package io.thalweg.broker.coordinator;

import org.jspecify.annotations.Nullable;

/**
 * One change of the coordinator's table: the row's key, and its new value or null to remove it. A decision's rows are
 * appended to the coordinator partition as one batch (record key and value) and reach the table when committed.
 */
@SuppressWarnings("ArrayRecordComponent")
public record Row(byte[] key, byte @Nullable [] value) {
    /** Removes a row that never exists. Its commit proves that the coordinator was current when it appended the row. */
    public static Row proof() {
        return new Row(new byte[] {RowKind.TRANSACTIONAL_ID.code}, null);
    }
}
