package io.thalweg.broker.quarantine;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record of a {@link QuarantineFile}. Buffers are read from position to limit.
 *
 * @param timestampMillis create time by the producer's clock
 * @param appendTimestampMillis when the leader appended it
 * @param key null if it has none
 * @param value null for a tombstone
 */
public record QuarantinedRecord(
        long offset,
        long leaderEpoch,
        long timestampMillis,
        long appendTimestampMillis,
        @Nullable ByteBuffer key,
        @Nullable ByteBuffer value,
        List<QuarantinedHeader> headers) {
    public QuarantinedRecord {
        headers = List.copyOf(headers);
    }

    /** A header. */
    public record QuarantinedHeader(String name, ByteBuffer value) {}
}
