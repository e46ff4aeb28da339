package io.thalweg.broker.storage.cache;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds reads back while a sync runs. A sync is a chain of up to six writes, each of which would wait behind the reads
 * in flight. Syncs earn this priority in the gaps between them, so that continuous syncs cost the reads little. One
 * thread syncs, and any number read.
 */
final class SyncPriority {
    private static final long MAX_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long MAX_CREDIT_NANOS = 10 * MAX_HOLD_NANOS;
    private static final int HELD_PER_GAP = 3;
    /** Without this share, syncs that reads have slowed down until they have no gaps would stay slow. */
    private static final int ALWAYS_EARNED_DIVISOR = 8;

    private volatile @Nullable CountDownLatch hold;
    private volatile long beganNanos;
    private long endedNanos;
    private long creditNanos;

    SyncPriority(long nowNanos) {
        beganNanos = nowNanos;
        endedNanos = nowNanos;
    }

    void begin(long nowNanos) {
        creditNanos = Math.min(MAX_CREDIT_NANOS, creditNanos + HELD_PER_GAP * (nowNanos - endedNanos));
        beganNanos = nowNanos;
        hold = creditNanos > 0 ? new CountDownLatch(1) : null;
    }

    void end(long nowNanos) {
        CountDownLatch held = hold;
        hold = null;
        endedNanos = nowNanos;
        creditNanos += sinceSyncNanos(nowNanos) / ALWAYS_EARNED_DIVISOR;
        if (held != null) {
            creditNanos -= Math.min(MAX_HOLD_NANOS, sinceSyncNanos(nowNanos));
            held.countDown();
        }
    }

    long sinceSyncNanos(long nowNanos) {
        return nowNanos - beganNanos;
    }

    /** Returns how long a read would wait at most. */
    long holdNanos(long nowNanos) {
        return hold == null ? 0 : Math.max(0, MAX_HOLD_NANOS - sinceSyncNanos(nowNanos));
    }

    void awaitTurn(long nowNanos) {
        CountDownLatch held = hold;
        try {
            if (held != null) {
                held.await(holdNanos(nowNanos), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
