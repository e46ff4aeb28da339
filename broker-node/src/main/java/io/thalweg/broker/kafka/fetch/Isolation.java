package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.ReadMode;
import thalweg.shaded.kafka.common.IsolationLevel;

/** What the isolation level of a Fetch or ListOffsets request means for a partition. Pure. */
final class Isolation {
    private Isolation() {}

    /** An unknown level is treated as {@code read_committed}, which shows less. */
    static ReadMode mode(byte level) {
        return level == IsolationLevel.READ_UNCOMMITTED.id() ? ReadMode.KAFKA_UNCOMMITTED : ReadMode.KAFKA_COMMITTED;
    }

    /** The end offset for a reader in this mode. Commit markers after the last record do not count. */
    static long end(PartitionPositions positions, ReadMode mode) {
        return mode.committed()
                ? Math.min(positions.recordsEnd(), positions.lastStableOffset())
                : positions.recordsEnd();
    }
}
