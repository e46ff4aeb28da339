package io.thalweg.broker.runtime.share;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The workers that wait for records of one state, in order of arrival. Used only on the share thread.
 *
 * <p>Waking a waiter reserves as many of the available records as it would take, so that those records wake no other
 * waiter. The next request for records ends the oldest reservation. A waiter may never send that request, so a
 * reservation also expires. Each expiry doubles the number of waiters that are woken per record, which passes a long
 * line of absent waiters in a few steps.
 */
final class Waiters {
    static final long RESERVATION_MILLIS = 25;

    private static final Logger LOG = LoggerFactory.getLogger(Waiters.class);
    private static final int MAX_SURPLUS = 1 << 16;

    private final Set<Waiter> line = new LinkedHashSet<>();
    private final ArrayDeque<Reservation> reservations = new ArrayDeque<>();
    private long wanted;
    private long reserved;
    private int surplus;

    /** One call of {@link ShareAccess#awaitAvailable}. Thread-safe. */
    static final class Waiter {
        private final int maxRecords;
        private final Runnable wakeUp;
        private final AtomicBoolean ended = new AtomicBoolean();

        Waiter(int maxRecords, Runnable wakeUp) {
            this.maxRecords = Math.max(1, maxRecords);
            this.wakeUp = wakeUp;
        }

        /** Returns false if the waiter was already woken or canceled. */
        boolean cancel() {
            return ended.compareAndSet(false, true);
        }

        /** Returns false if the waiter was already woken or canceled. */
        boolean wake() {
            if (!cancel()) {
                return false;
            }
            try {
                wakeUp.run();
            } catch (RuntimeException e) {
                LOG.warn("Failed to wake a worker that is waiting for records.", e);
            }
            return true;
        }

        boolean hasEnded() {
            return ended.get();
        }
    }

    private record Reservation(long records, long untilMillis) {}

    void add(Waiter waiter) {
        if (!waiter.hasEnded() && line.add(waiter)) {
            wanted += waiter.maxRecords;
        }
    }

    void remove(Waiter waiter) {
        if (line.remove(waiter)) {
            wanted -= waiter.maxRecords;
        }
    }

    int size() {
        return line.size();
    }

    boolean isEmpty() {
        return line.isEmpty();
    }

    /** How many available records it would take to wake all waiters. */
    int demand() {
        return line.isEmpty() ? 0 : (int) Math.min(wanted + reserved, Integer.MAX_VALUE);
    }

    /** Records that a request for records has arrived. */
    void requested() {
        Reservation oldest = reservations.poll();
        reserved -= oldest == null ? 0 : oldest.records();
        surplus = 0;
    }

    /** Wakes waiters for the available records that are not reserved. */
    void wake(long available, long nowMillis) {
        boolean expired = false;
        while (!reservations.isEmpty() && reservations.element().untilMillis() <= nowMillis) {
            reserved -= reservations.remove().records();
            expired = true;
        }
        if (available <= reserved) {
            return;
        }
        surplus = expired ? Math.min(2 * surplus + 1, MAX_SURPLUS) : surplus;
        int extra = expired ? surplus : 0;
        Iterator<Waiter> next = line.iterator();
        while (next.hasNext() && (available > reserved || extra > 0)) {
            Waiter waiter = next.next();
            next.remove();
            wanted -= waiter.maxRecords;
            if (!waiter.wake()) {
                continue;
            }
            if (available > reserved) {
                long records = Math.min(waiter.maxRecords, available - reserved);
                reservations.add(new Reservation(records, nowMillis + RESERVATION_MILLIS));
                reserved += records;
            } else {
                extra--;
            }
        }
    }

    void wakeAll() {
        line.forEach(Waiter::wake);
        line.clear();
        reservations.clear();
        wanted = 0;
        reserved = 0;
    }

    /** When {@link #wake} must be called again; {@link Long#MAX_VALUE} for never. */
    long deadlineMillis() {
        return line.isEmpty() || reservations.isEmpty()
                ? Long.MAX_VALUE
                : reservations.element().untilMillis();
    }
}
