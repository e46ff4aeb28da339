package io.thalweg.broker.kafka.socket;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Bounds the memory that the connections of a port hold for their clients, such as half frames or answers that nobody
 * has read. Above half of the bound there is no room: large frames wait, and connections that have held theirs for
 * seconds are closed. Above all of it the oldest are closed, however young. Thread-safe.
 */
final class HeldBytes {

    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A connection. */
    interface Holder {
        /** Closes it, soon; from any thread. */
        void evict();
    }

    private record Held(long bytes, long sinceNanos) {}

    private final long mostBytes;
    private final LongSupplier nanos;
    private final Object lock = new Object();

    /** The oldest first. */
    @GuardedBy("lock")
    private final Map<Holder, Held> holders = new LinkedHashMap<>();

    private final AtomicLong total = new AtomicLong();

    HeldBytes(long mostBytes, LongSupplier nanos) {
        this.mostBytes = mostBytes;
        this.nanos = nanos;
    }

    long held() {
        return total.get();
    }

    /** How much more may be held; if nothing, it makes room as far as it may. */
    long room() {
        if (held() >= mostBytes / 2) {
            evictAbove(mostBytes / 2 - 1, PATIENCE_NANOS);
        }
        return mostBytes / 2 - held();
    }

    /** The holder has so much now. With 0 it loses its age. */
    void set(Holder holder, long bytes) {
        synchronized (lock) {
            Held before = bytes == 0 ? holders.remove(holder) : holders.get(holder);
            if (bytes > 0) {
                holders.put(holder, new Held(bytes, before == null ? nanos.getAsLong() : before.sinceNanos()));
            }
            total.addAndGet(bytes - (before == null ? 0 : before.bytes()));
        }
        if (held() > mostBytes) {
            evictAbove(mostBytes, 0);
        }
    }

    private void evictAbove(long bytes, long leastAgeNanos) {
        List<Holder> evicted = new ArrayList<>();
        synchronized (lock) {
            var oldestFirst = holders.entrySet().iterator();
            while (held() > bytes && oldestFirst.hasNext()) {
                var oldest = oldestFirst.next();
                if (nanos.getAsLong() - oldest.getValue().sinceNanos() < leastAgeNanos) {
                    break;
                }
                total.addAndGet(-oldest.getValue().bytes());
                evicted.add(oldest.getKey());
                oldestFirst.remove();
            }
        }
        evicted.forEach(Holder::evict);
    }
}
