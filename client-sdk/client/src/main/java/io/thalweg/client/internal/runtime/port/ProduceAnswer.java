package io.thalweg.client.internal.runtime.port;

import io.thalweg.client.internal.retry.BrokerError;
import org.jspecify.annotations.Nullable;

/**
 * Outcome of one append.
 *
 * @param correlationId of the command
 * @param baseOffset offset of the first record, -1 if unknown
 * @param error why it failed, null if it did not
 * @param throttleMillis how long the broker will not read the stream because of a quota, else 0
 * @param logAppendTime the timestamp that the broker gave all records, -1 if they keep their own
 */
public record ProduceAnswer(
        long correlationId, long baseOffset, @Nullable BrokerError error, long throttleMillis, long logAppendTime) {}
