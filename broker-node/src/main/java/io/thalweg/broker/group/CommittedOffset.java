package io.thalweg.broker.group;

import java.util.Objects;

/**
 * A group's position in one partition.
 *
 * @param offset of the next record to process; negative only from the Kafka port, where it is no position
 * @param leaderEpoch of the last processed record, -1 if unknown
 * @param fromKafka committed on the Kafka port, whose clients never see the control records of brokers
 */
public record CommittedOffset(long offset, long leaderEpoch, String metadata, boolean fromKafka) {
    public static final int MAX_METADATA_CHARS = 4_096;

    /** @throws IllegalArgumentException if a native offset is negative or the metadata too long */
    public CommittedOffset {
        Objects.requireNonNull(metadata);
        if (offset < 0 && !fromKafka) {
            throw new IllegalArgumentException("a committed offset must not be negative: " + offset);
        }
        if (metadata.length() > MAX_METADATA_CHARS) {
            throw new IllegalArgumentException(
                    "commit metadata must have at most " + MAX_METADATA_CHARS + " characters");
        }
    }

    /** A position that was not committed on the Kafka port. */
    public CommittedOffset(long offset, long leaderEpoch, String metadata) {
        this(offset, leaderEpoch, metadata, false);
    }

    /** False for a negative offset, which only Kafka clients see. For all others, nothing is committed. */
    public boolean isPosition() {
        return offset >= 0;
    }
}
