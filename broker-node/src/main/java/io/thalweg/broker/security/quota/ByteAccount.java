package io.thalweg.broker.security.quota;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * A token bucket whose debtors stand in line. Bytes are numbered as they are charged, and time pays for them in that
 * order. So a call waits only for what came before it, none starves, and a new rate holds for those who wait, too.
 * Thread-safe.
 */
final class ByteAccount {
    /** Unused time that is kept: it makes up for late timers and pauses of the client. */
    private static final double BURST_SECONDS = 0.25;

    private static final double NANOS_PER_SECOND = 1e9;

    private final Object lock = new Object();

    @GuardedBy("lock")
    private long charged;

    /** Charged and not paid for; below zero when time was left unused. */
    @GuardedBy("lock")
    private double debt;

    @GuardedBy("lock")
    private long paidNanos;

    @GuardedBy("lock")
    private long lastBytesPerSecond;

    ByteAccount(long nowNanos) {
        this.paidNanos = nowNanos;
    }

    /** The position behind all that was charged. */
    long end() {
        synchronized (lock) {
            return charged;
        }
    }

    /** Returns the position behind these bytes. The rate is above zero. */
    long charge(long bytes, long bytesPerSecond, long nowNanos) {
        synchronized (lock) {
            pay(bytesPerSecond, nowNanos);
            debt += (double) bytes;
            charged += bytes;
            return charged;
        }
    }

    /** How long it takes until all before that position is paid for. The rate is above zero. */
    long waitNanos(long position, long bytesPerSecond, long nowNanos) {
        synchronized (lock) {
            pay(bytesPerSecond, nowNanos);
            double ahead = debt - (double) (charged - position);
            return ahead < 1 ? 0 : (long) Math.ceil(ahead * NANOS_PER_SECOND / (double) bytesPerSecond);
        }
    }

    /** Whether a debt remains at the rate that was last used. */
    boolean owes(long nowNanos) {
        synchronized (lock) {
            pay(lastBytesPerSecond, nowNanos);
            return debt >= 1;
        }
    }

    @GuardedBy("lock")
    private void pay(long bytesPerSecond, long nowNanos) {
        lastBytesPerSecond = bytesPerSecond;
        long passed = Math.max(0, nowNanos - paidNanos);
        paidNanos += passed;
        double rate = (double) bytesPerSecond;
        debt = Math.max(-rate * BURST_SECONDS, debt - rate * (double) passed / NANOS_PER_SECOND);
    }
}
