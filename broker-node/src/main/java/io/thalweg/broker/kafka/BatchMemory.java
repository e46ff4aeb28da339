package io.thalweg.broker.kafka;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A first-in, first-out pool for the batches of all {@linkplain StreamedRequest streamed requests}. A batch holds its
 * reservation from before it is received until its append has completed. A slow sender keeps its reservation, but a
 * stalled one loses it when another batch is waiting. Thread-safe.
 */
public final class BatchMemory {

    public static final long MAX_BYTES = 32L << 20;

    /** A sender is stalled if it needs longer than {@link #STALL_NANOS} for this many bytes. */
    static final int PROGRESS_BYTES = 64 << 10;

    static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Also limits the number of small batches. */
    private static final int MIN_RESERVATION_BYTES = 4 << 10;

    /** The owner of a reservation. Its methods are called on any thread, and must not block. */
    public interface Owner {
        /** A reservation that had to wait is granted. */
        void onGranted();

        /** The owner must close its connection and release the reservation. */
        void onStalled();
    }

    private final long maxBytes;
    private final LongSupplier nanos;
    private final Object lock = new Object();

    @GuardedBy("lock")
    private final Set<Reservation> waiting = new LinkedHashSet<>();

    /** Granted, and not completely received. */
    @GuardedBy("lock")
    private final Set<Reservation> receiving = new LinkedHashSet<>();

    @GuardedBy("lock")
    private long heldBytes;

    BatchMemory(long maxBytes, LongSupplier nanos) {
        this.maxBytes = maxBytes;
        this.nanos = nanos;
    }

    public long heldBytes() {
        synchronized (lock) {
            return heldBytes;
        }
    }

    /** Returns a reservation that is either granted, or waits behind all earlier ones. */
    public Reservation reserve(int bytes, Owner owner) {
        var reservation = new Reservation(Math.max(bytes, MIN_RESERVATION_BYTES), owner);
        synchronized (lock) {
            if (waiting.isEmpty() && fits(reservation)) {
                grant(reservation);
            } else {
                waiting.add(reservation);
            }
        }
        return reservation;
    }

    /** Evicts the stalled senders if a batch is waiting. The owners of waiting reservations call this periodically. */
    public void evictStalled() {
        Set<Reservation> stalled = new LinkedHashSet<>();
        synchronized (lock) {
            long now = nanos.getAsLong();
            if (!waiting.isEmpty()) {
                for (Reservation reservation : receiving) {
                    if (now - reservation.progressNanos >= STALL_NANOS) {
                        stalled.add(reservation);
                    }
                }
                receiving.removeAll(stalled);
            }
        }
        stalled.forEach(reservation -> reservation.owner.onStalled());
    }

    /** A batch that exceeds the whole pool is granted alone. */
    @GuardedBy("lock")
    private boolean fits(Reservation reservation) {
        return heldBytes == 0 || heldBytes + reservation.bytes <= maxBytes;
    }

    @GuardedBy("lock")
    private void grant(Reservation reservation) {
        heldBytes += reservation.bytes;
        reservation.progressNanos = nanos.getAsLong();
        reservation.granted = true;
        receiving.add(reservation);
    }

    private void release(Reservation reservation) {
        Set<Reservation> granted = new LinkedHashSet<>();
        synchronized (lock) {
            waiting.remove(reservation);
            receiving.remove(reservation);
            if (reservation.granted) {
                reservation.granted = false;
                heldBytes -= reservation.bytes;
            }
            for (Reservation next : waiting) {
                if (!fits(next)) {
                    break;
                }
                grant(next);
                granted.add(next);
            }
            waiting.removeAll(granted);
        }
        granted.forEach(next -> next.owner.onGranted());
    }

    /** The memory for one batch. */
    public final class Reservation {
        private final int bytes;
        private final Owner owner;
        private volatile boolean granted;
        private volatile long progressNanos;
        private int progressBytes;

        private Reservation(int bytes, Owner owner) {
            this.bytes = bytes;
            this.owner = owner;
        }

        public boolean isGranted() {
            return granted;
        }

        /** Reports the total number of bytes received. For one thread. */
        public void onReceived(int totalBytes) {
            if (totalBytes - progressBytes >= PROGRESS_BYTES) {
                progressBytes = totalBytes;
                progressNanos = nanos.getAsLong();
            }
        }

        /** The whole batch has arrived, so its sender cannot stall. */
        public void onComplete() {
            synchronized (lock) {
                receiving.remove(this);
            }
        }

        /** Returns the memory, or stops waiting for it. Repeatable. */
        public void release() {
            BatchMemory.this.release(this);
        }
    }
}
