package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.Header;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.internal.runtime.port.LockedRecord;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A record of a queue that this listener holds, and what the listener knows about its lock. */
public final class RecordLock {

    /** What a record takes in memory beside its bytes, roughly. */
    private static final int OVERHEAD_BYTES = 300;

    private final LockedRecord delivery;
    final long bytes;

    private volatile long expiresNanos;
    private volatile boolean lost;
    private boolean skipped;

    // --- Only the loop uses these. ---

    long renewAtNanos;
    boolean renewing;

    /** The schema registry has delayed the record since the lock was last started. */
    boolean delayedByRegistry;

    /** The record has its final outcome. */
    boolean finished;

    public RecordLock(LockedRecord delivery, long nowNanos) {
        this.delivery = delivery;
        long size = OVERHEAD_BYTES
                + length(delivery.record().key())
                + length(delivery.record().value());
        for (Header header : delivery.record().headers()) {
            size += header.name().length() + length(header.value());
        }
        bytes = size;
        startedAt(nowNanos);
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    public LockedRecord delivery() {
        return delivery;
    }

    ConsumerRecord<byte[], byte[]> record() {
        return delivery.record();
    }

    /** Renewing after a third of the duration leaves time for a failover. */
    void startedAt(long nanos) {
        long duration = TimeUnit.MILLISECONDS.toNanos(delivery.lockMillis());
        expiresNanos = nanos + duration;
        renewAtNanos = nanos + duration / 3;
        renewing = false;
        delayedByRegistry = false;
    }

    long expiresNanos() {
        return expiresNanos;
    }

    /** Whether no other worker can have the record. */
    boolean isHeld(long nowNanos) {
        return !lost && expiresNanos - nowNanos > 0;
    }

    /** Whether the lock has less than a third of its duration left, so its renewal is overdue. */
    boolean isExpiring(long nowNanos) {
        return expiresNanos - nowNanos < TimeUnit.MILLISECONDS.toNanos(delivery.lockMillis()) / 3;
    }

    void lose() {
        lost = true;
    }

    boolean isLost() {
        return lost;
    }

    void skip() {
        skipped = true;
    }

    /** Whether the record is a redelivery for another group, which the handler has not seen. */
    public boolean isSkipped() {
        return skipped;
    }
}
