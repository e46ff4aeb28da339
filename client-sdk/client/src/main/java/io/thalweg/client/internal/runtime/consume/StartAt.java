package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.Position;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Where to begin with a partition. */
sealed interface StartAt {
    /**
     * At a known offset.
     *
     * @param offset the next offset wanted
     * @param positionEpoch leader epoch of the record before it, -1 if unknown
     * @param topicId the topic that the offset belongs to, or null for the one that has the name at the start
     */
    record Offset(long offset, long positionEpoch, @Nullable UUID topicId) implements StartAt {}

    /** Where a question to the leader leads. */
    record Asked(Position position) implements StartAt {}

    /** At the committed offset of the group; without one, where the reset policy says. */
    record Committed() implements StartAt {}

    /** At the committed offset of the group; without one, where the consumer began to read. */
    record Rewound(Offset origin) implements StartAt {}

    /** Where the reset policy says. */
    record Reset() implements StartAt {}

    /**
     * In a topic that took the place of the one that was read: at the committed offset of the group; without one at the
     * first record, because all of them came after those that were read.
     */
    record Renewed() implements StartAt {}
}
