package io.thalweg.client.api.producer;

import io.thalweg.client.api.ThalwegException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends records to the cluster. The producer is thread-safe, and threads should share one instance. With the default
 * settings, the records of a partition are stored once each and in the order of their {@code send} calls, even across
 * retries and leader changes.
 */
public interface Producer<K, V> extends AutoCloseable {
    /**
     * Sends a record asynchronously. This method never waits for the cluster, and blocks for buffer space only as the
     * {@link BufferFull} policy allows. An interrupt fails the send, with {@code INTERRUPTED}, only if it must wait for
     * buffer space.
     *
     * <p>The future fails only with a {@link ThalwegException}, whose {@link ThalwegException#outcomeUnknown()}
     * indicates whether the record may nevertheless have been stored. The callbacks of one producer run in order on a
     * virtual thread, and must not block. Cancelling or completing the future does not cancel the send.
     */
    CompletableFuture<RecordMetadata> send(ProducerRecord<K, V> record);

    /** Asynchronously sends a record whose partition is determined by its key. */
    default CompletableFuture<RecordMetadata> send(String topic, @Nullable K key, @Nullable V value) {
        return send(ProducerRecord.of(topic, key, value));
    }

    /**
     * Sends a record and waits up to the delivery timeout for its acknowledgement.
     *
     * @throws ThalwegException if the record could not be delivered, or with {@code INTERRUPTED} if the thread is
     *     interrupted. A thread that is interrupted before the call sends nothing
     */
    RecordMetadata sendAndWait(ProducerRecord<K, V> record);

    /**
     * Serializes a record without sending it. An exactly-once listener calls this method in place of {@code send}, and
     * writes the record in its own transaction. A class that wraps a producer must forward the call to support such
     * listeners; applications have no other use for it.
     *
     * @throws ThalwegException if the record cannot be serialized
     * @throws UnsupportedOperationException if this producer cannot write in a listener's transaction
     */
    default PreparedRecord prepare(ProducerRecord<K, V> record) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement Producer.prepare");
    }

    /**
     * Sends all queued records immediately, without waiting for their batches to fill. The future completes when every
     * record sent before this call has succeeded or failed.
     *
     * <p>The future fails if a send has failed that the application has not observed, and that no earlier flush has
     * reported. To observe a send, wait for its future, or attach an action that receives failures, as with
     * {@code whenComplete}. The exception has the reason of the first such failure, and their number in the detail
     * {@code records}. The producer remains usable.
     */
    CompletableFuture<Void> flush();

    /**
     * Waits up to {@code timeout} for pending records to be delivered, and releases all resources. The remaining
     * records fail with {@code CLOSED} if they were never sent, and with {@code CONNECTION_LOST} if they may have been
     * stored. Later sends fail.
     *
     * <p>If the thread is interrupted, it waits at most 5 s more. If another thread is
     * already closing the producer, it waits up to {@code timeout} for that thread, except in a callback. Closing a
     * closed producer has no effect.
     *
     * @throws ThalwegException after releasing everything, for failed sends that {@link #flush} would report
     */
    void close(Duration timeout);

    /**
     * Closes the producer within the client's close timeout if one is set, and otherwise within the delivery timeout.
     */
    @Override
    void close();
}
