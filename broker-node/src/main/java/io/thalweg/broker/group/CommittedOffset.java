package io.thalweg.broker.group;

import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A group's position in one partition.
 *
 * @param offset of the next record to process; negative only from the Kafka port, where it is no position
 * @param leaderEpoch of the last processed record, -1 if unknown
 * @param fromKafka committed on the Kafka port, whose clients never see the control records of brokers
 */
public record CommittedOffset(long offset, long leaderEpoch, String metadata, boolean fromKafka) {
    public static final int MAX_METADATA_CHARS = 4_096;

    private static final String FIRST_END = "thalweg.first-end";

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

    /** No position, but where a held partition ended when the group began to read its topic. */
    public static CommittedOffset firstEnd(long end) {
        return new CommittedOffset(Long.MIN_VALUE + end, -1, FIRST_END, true);
    }

    /** The argument of {@link #firstEnd(long)}; empty for what a client has committed. */
    public OptionalLong firstEnd() {
        return offset < 0 && metadata.equals(FIRST_END)
                ? OptionalLong.of(offset - Long.MIN_VALUE)
                : OptionalLong.empty();
    }

    /** As the start of a held partition, it never replaces a position, and only a position replaces a first end. */
    public boolean refines(@Nullable CommittedOffset stored) {
        return stored == null
                || (!stored.isPosition() && (isPosition() || stored.firstEnd().isEmpty()));
    }

    /** False for a negative offset, which only Kafka clients see. For all others, nothing is committed. */
    public boolean isPosition() {
        return offset >= 0;
    }
}
