package io.thalweg.client.api.admin.queue;

import io.thalweg.client.api.TopicPartition;
import java.nio.ByteBuffer;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A record that a queue does not deliver yet.
 *
 * @param key the first 1,024 bytes of the key, read-only; null if the record has no key
 */
public record ScheduledJob(
        TopicPartition partition,
        long offset,
        Instant due,
        @Nullable ByteBuffer key) {}
