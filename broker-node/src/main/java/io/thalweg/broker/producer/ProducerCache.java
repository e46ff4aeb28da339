package io.thalweg.broker.producer;

import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * An LRU cache of stored producer rows, shared by the partitions of one loop. Confined to that loop, except for
 * {@link #bytes}.
 */
public final class ProducerCache {
    // Estimated heap sizes. That of a row includes its key and map entry.
    private static final int ROW_BYTES = 200;
    private static final int BATCH_LIST_BYTES = 96;

    /** Odd, so that its multiples are distinct. */
    private static final long OWNER_SPREAD = 0x9e3779b97f4a7c15L;

    private record Key(long owner, long producerId) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparingLong(Key::owner).thenComparingLong(Key::producerId);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    private final long limitBytes;
    /** An empty value means that the store has no such row. */
    private final Map<Key, Optional<ProducerState>> rows = new LinkedHashMap<>(16, 0.75f, true);

    private long cachedBytes;
    private long owners;
    private int accounts;
    private volatile long publishedBytes;

    public ProducerCache(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** The estimated size of all cached rows. */
    public long bytes() {
        return publishedBytes;
    }

    /** Registers a partition, which must close the account when it stops. */
    public Account open() {
        accounts++;
        return new Account();
    }

    private static int bytesOf(Optional<ProducerState> row) {
        return ROW_BYTES + (row.isEmpty() ? 0 : BATCH_LIST_BYTES + row.get().encodedBatches().length);
    }

    private void evict() {
        while (cachedBytes > limitBytes && !rows.isEmpty()) {
            Iterator<Optional<ProducerState>> oldest = rows.values().iterator();
            cachedBytes -= bytesOf(oldest.next());
            oldest.remove();
        }
        publishedBytes = cachedBytes;
    }

    /** One partition's use of the cache. */
    public final class Account {
        private boolean closed;

        private Account() {}

        /** Returns an unused key space. The rows of an abandoned one are evicted like any unused rows. */
        long newOwner() {
            // Sequential owners and sequential producer ids would give colliding hash codes.
            return ++owners * OWNER_SPREAD;
        }

        Optional<ProducerState> get(long owner, long producerId, Supplier<Optional<ProducerState>> loader) {
            Optional<ProducerState> row = rows.get(new Key(owner, producerId));
            if (row == null) {
                row = loader.get();
                put(owner, producerId, row);
            }
            return row;
        }

        void put(long owner, long producerId, Optional<ProducerState> row) {
            Optional<ProducerState> old = rows.put(new Key(owner, producerId), row);
            cachedBytes += bytesOf(row) - (old == null ? 0 : bytesOf(old));
            evict();
        }

        void invalidate(long owner, long producerId) {
            Optional<ProducerState> old = rows.remove(new Key(owner, producerId));
            cachedBytes -= old == null ? 0 : bytesOf(old);
            publishedBytes = cachedBytes;
        }

        /** Divides an amount among the partitions of the loop, which may all need it at the same time. */
        long shareOf(long amount) {
            return amount / Math.max(1, accounts);
        }

        long limitBytes() {
            return limitBytes;
        }

        /** Leaves the partition's share to the others. Idempotent. */
        public void close() {
            if (!closed) {
                closed = true;
                accounts--;
            }
        }
    }
}
