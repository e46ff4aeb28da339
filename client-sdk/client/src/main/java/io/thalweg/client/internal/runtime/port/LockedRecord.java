package io.thalweg.client.internal.runtime.port;

import io.thalweg.client.api.consumer.ConsumerRecord;
import java.nio.ByteBuffer;

/**
 * A record of a queue that is locked for this client.
 *
 * @param attempt 1 plus the number of failed deliveries
 * @param suspect whether the record may have crashed its earlier workers
 * @param receipt identifies the delivery in a {@link QueueAck}
 * @param lockMillis how long the lock lasts unless it is renewed
 */
public record LockedRecord(
        ConsumerRecord<byte[], byte[]> record, int attempt, boolean suspect, ByteBuffer receipt, int lockMillis) {}
