package io.thalweg.client.internal.batching;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.Map;

/** The records that a producer does not send to a topic with a key index. */
public final class IndexedTopicRule {
    private IndexedTopicRule() {}

    /** Throws for a redelivered dead letter with a key. */
    public static void check(String topic, RawRecord record) {
        if (record.isRedelivery() && record.key() != null) {
            throw ThalwegException.of(
                    ErrorReason.INVALID_REQUEST,
                    "topic " + topic + " has a key index, so a redelivered dead letter would become the latest record"
                            + " of its key; send the current value instead",
                    Map.of("topic", topic),
                    null);
        }
    }
}
