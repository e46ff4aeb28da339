package io.thalweg.broker.rpc.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.security.quota.Throttle;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * Passes a stream's requests for more batches on to its connection as the user's quota allows: one at a time, and each
 * when the one before is paid for. Without a quota they pass at once.
 *
 * <p>What a waiting stream has been sent lies in memory, so only so many may wait. The others read on, and their
 * batches are refused until their wait is over. Thread-safe.
 */
final class PacedReads {
    /** The initial flow control window of a stream. The port has a separate budget for larger windows. */
    private static final int LEAST_UNREAD_BYTES = 256 << 10;

    private final Throttle throttle;
    private final IntConsumer connection;
    private final Object lock = new Object();

    /** Asked for by the stream and not passed on. */
    @GuardedBy("lock")
    private int wanted;

    /** Passed on and not arrived. */
    @GuardedBy("lock")
    private int expected;

    @GuardedBy("lock")
    private int lastBytes;

    @GuardedBy("lock")
    private int heldBytes;

    @GuardedBy("lock")
    private boolean readEarly;

    @GuardedBy("lock")
    private boolean ended;

    PacedReads(Throttle throttle, IntConsumer connection) {
        this.throttle = throttle;
        this.connection = connection;
    }

    /** The stream takes so many more. */
    void request(int batches) {
        int now;
        boolean waits;
        synchronized (lock) {
            wanted += batches;
            now = ended ? 0 : allowed();
            wanted -= now;
            expected += now;
            if (now > 0) {
                release();
            }
            waits = heldBytes > 0;
        }
        if (now > 0) {
            connection.accept(now);
        } else if (waits) {
            throttle.later(() -> request(0));
        }
    }

    @GuardedBy("lock")
    private int allowed() {
        if (!throttle.isLimited()) {
            readEarly = false;
            return wanted;
        }
        if (expected > 0 || wanted == 0) {
            return 0;
        }
        readEarly = throttle.waitNanos() > 0;
        return readEarly && hold() ? 0 : 1;
    }

    @GuardedBy("lock")
    private boolean hold() {
        int unread = Math.max(LEAST_UNREAD_BYTES, lastBytes);
        if (heldBytes == 0 && throttle.hold(unread)) {
            heldBytes = unread;
        }
        return heldBytes > 0;
    }

    @GuardedBy("lock")
    private void release() {
        if (heldBytes > 0) {
            throttle.release(heldBytes);
            heldBytes = 0;
        }
    }

    /** Charges a batch that has arrived; false if it has to be refused. */
    boolean admit(int bytes) {
        synchronized (lock) {
            expected--;
            lastBytes = bytes;
            if (readEarly && throttle.waitNanos() > 0) {
                return false;
            }
            throttle.charge(bytes);
            return true;
        }
    }

    /** For how long nothing will be read; 0 only if the stream is not throttled. */
    int pauseMillis() {
        long nanos = throttle.waitNanos();
        return nanos == 0 ? 0 : (int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(nanos) + 1);
    }

    /** No batch will come any more. */
    void end() {
        synchronized (lock) {
            ended = true;
            release();
        }
    }
}
