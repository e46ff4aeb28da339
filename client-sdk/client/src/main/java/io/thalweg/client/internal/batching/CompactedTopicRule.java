package io.thalweg.client.internal.batching;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.Map;

/**
 * The records that a compacted topic does not accept. The producer checks each record, because a broker can only reject
 * a whole batch.
 */
public final class CompactedTopicRule {
    private CompactedTopicRule() {}

    public static boolean accepts(RawRecord record) {
        return record.key() != null && !record.isRedelivery();
    }

    /** The error for a record that is not {@linkplain #accepts accepted}. */
    public static ThalwegException rejection(String topic, RawRecord record) {
        String problem = record.isRedelivery()
                ? "a redelivered dead letter would replace the current value of its key; send the current value instead"
                : "every record needs a key; this record has none";
        return ThalwegException.of(
                ErrorReason.INVALID_REQUEST,
                "topic " + topic + " is compacted, so " + problem,
                Map.of("topic", topic),
                null);
    }
}
