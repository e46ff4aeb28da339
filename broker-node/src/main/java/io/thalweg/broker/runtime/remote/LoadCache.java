package io.thalweg.broker.runtime.remote;

import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.tier.TierDirectory;
import io.thalweg.broker.tier.TierFailure;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache that loads its misses in the background. Thread-safe; no method waits for a load.
 *
 * <p>A load reserves its memory before it starts, and its result is pinned until it has been read. Loads without room
 * wait in order. So more readers than fit into the cache take turns, instead of evicting each other's unread data.
 * Results that have been read to their end are evicted first, so that a fast reader does not displace a slow one.
 */
final class LoadCache {
    /** The longest time for which a result is protected from eviction. */
    static final long PIN_MILLIS = 5_000;
    /** The same while the disk cache takes what is evicted. */
    static final long SHORT_PIN_MILLIS = 1_000;
    /** How long a partly read result waits for its reader to return. */
    static final long PARTIAL_PIN_MILLIS = 250;
    /** After this time, requests that hold up other work stop waiting for a load. */
    static final long SLOW_MILLIS = 2_000;
    /** How long a failure is reported before the load is tried again. */
    static final long RETRY_MILLIS = 1_000;

    /** How long a directory with a hole is used before the bucket is searched again. */
    static final long SEARCH_MILLIS = 10_000;

    /** After this time without a read, a result is evicted as early as a finished one. */
    private static final long ABANDONED_MILLIS = 60_000;

    static final int MAX_QUEUED = 20_000;
    private static final int ENTRY_BYTES = 512;

    /**
     * @param bytes the estimated heap size of the result
     * @param wake makes the readers ask again; must not block
     */
    record Load(Object key, long bytes, Supplier<Object> loader, Runnable wake) {}

    /** The value is not loaded yet. */
    static final class Miss extends RuntimeException {
        final transient Refusal.Loading refusal;

        Miss(Refusal.Loading refusal) {
            super(null, null, false, false);
            this.refusal = refusal;
        }
    }

    private static final class Pending {
        final Load load;
        final long sinceMillis;
        final CompletableFuture<Void> progress = new CompletableFuture<>();
        boolean slow;
        /** Whether a reader has asked for it since {@code reviewedMillis}. */
        boolean wanted = true;

        long reviewedMillis;

        Pending(Load load, long sinceMillis) {
            this.load = load;
            this.sinceMillis = sinceMillis;
            this.reviewedMillis = sinceMillis;
        }
    }

    private static final class Loaded {
        /** The value, or a {@link TierFailure}. */
        final Object result;

        final long bytes;
        final long atMillis;
        final long lifetimeMillis;
        long pinMillis;
        long readMillis;
        boolean finished;

        Loaded(Object result, long bytes, long atMillis, long pinMillis) {
            this.pinMillis = pinMillis;
            this.result = result;
            this.bytes = bytes;
            this.atMillis = atMillis;
            this.readMillis = atMillis;
            boolean incomplete = result instanceof TierDirectory directory && directory.hasHole();
            this.lifetimeMillis =
                    result instanceof TierFailure ? RETRY_MILLIS : incomplete ? SEARCH_MILLIS : Long.MAX_VALUE;
        }
    }

    private final RemotePorts ports;
    private final long capacityBytes;
    private final int maxRunning;
    private volatile @Nullable DiskCache disk;

    // Guarded by this:
    private final Map<Object, Loaded> loaded = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Object, Pending> pending = new LinkedHashMap<>();
    private final ArrayDeque<Pending> queued = new ArrayDeque<>();
    private long usedBytes;
    private boolean ticking;

    LoadCache(RemotePorts ports, long capacityBytes, int maxRunning) {
        this.ports = ports;
        this.capacityBytes = capacityBytes;
        this.maxRunning = maxRunning;
    }

    /** Moves evicted buffers to the disk, and looks there before each load. */
    void spillTo(DiskCache cache) {
        disk = cache;
    }

    /** Whether a buffer that is evicted now is likely to reach the disk. */
    boolean spills() {
        DiskCache cache = disk;
        return cache != null && cache.isWritable();
    }

    /**
     * Returns the value, which stays pinned briefly unless the caller calls {@link #unpin}.
     *
     * @throws Miss while it is loaded
     * @throws TierFailure if its load has recently failed
     */
    Object get(Load load) {
        Miss miss;
        synchronized (this) {
            Loaded found = find(load.key());
            if (found != null) {
                found.pinMillis = Math.min(PIN_MILLIS, now() - found.atMillis + PARTIAL_PIN_MILLIS);
                found.readMillis = now();
                found.finished = false;
                if (found.result instanceof TierFailure failure) {
                    throw failure;
                }
                return found.result;
            }
            Pending known = pending.get(load.key());
            Pending awaited = known == null ? enqueue(load) : known;
            awaited.wanted = true;
            miss = new Miss(new Refusal.Loading(awaited.progress, awaited.slow));
        }
        startLoads();
        throw miss;
    }

    /** Loads a value in advance, if a quarter of the cache stays available for other loads. */
    void prefetch(Load load) {
        synchronized (this) {
            boolean busy = !queued.isEmpty() || pending.size() >= maxRunning * 5 / 6;
            if (busy
                    || find(load.key()) != null
                    || pending.containsKey(load.key())
                    || !couldFree(sizeOf(load) + capacityBytes / 4)) {
                return;
            }
            enqueue(load);
        }
        startLoads();
    }

    /** @param finished whether no reader is expected to return */
    void unpin(Object key, boolean finished) {
        synchronized (this) {
            Loaded found = loaded.get(key);
            if (found != null) {
                found.pinMillis = 0;
                found.finished = finished;
            }
        }
        startLoads();
    }

    synchronized long usedBytes() {
        return usedBytes;
    }

    private @Nullable Loaded find(Object key) {
        Loaded found = loaded.get(key);
        if (found != null && now() - found.atMillis >= found.lifetimeMillis) {
            loaded.remove(key);
            usedBytes -= found.bytes;
            return null;
        }
        return found;
    }

    private Pending enqueue(Load load) {
        if (queued.size() >= MAX_QUEUED) {
            throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "Too many reads are waiting.");
        }
        Pending added = new Pending(load, now());
        pending.put(load.key(), added);
        queued.add(added);
        return added;
    }

    private void startLoads() {
        List<Pending> started = new ArrayList<>();
        Map<Object, Loaded> evicted = new LinkedHashMap<>();
        boolean startsTimer;
        synchronized (this) {
            while (!queued.isEmpty()
                    && pending.size() - queued.size() < maxRunning
                    && reserve(sizeOf(queued.element().load), evicted)) {
                started.add(queued.remove());
            }
            startsTimer = !ticking && !pending.isEmpty();
            ticking |= startsTimer;
        }
        evicted.forEach(this::spill);
        started.forEach(next -> ports.loaders().execute(() -> run(next)));
        if (startsTimer) {
            ports.later().execute(this::tick);
        }
    }

    /** A value that is larger than the cache is admitted alone. */
    private boolean reserve(long bytes, Map<Object, Loaded> evicted) {
        long limit = Math.max(0, capacityBytes - bytes);
        long now = now();
        evict(limit, next -> next.finished || now - next.readMillis >= ABANDONED_MILLIS, evicted);
        evict(limit, next -> now - next.atMillis >= next.pinMillis, evicted);
        if (usedBytes > limit) {
            return false;
        }
        usedBytes += bytes;
        return true;
    }

    /** Evicts the least recently used of the eligible results. */
    private void evict(long limitBytes, Predicate<Loaded> eligible, Map<Object, Loaded> evicted) {
        for (var all = loaded.entrySet().iterator(); usedBytes > limitBytes && all.hasNext(); ) {
            Map.Entry<Object, Loaded> next = all.next();
            if (eligible.test(next.getValue())) {
                evicted.put(next.getKey(), next.getValue());
                usedBytes -= next.getValue().bytes;
                all.remove();
            }
        }
    }

    private void spill(Object key, Loaded evicted) {
        DiskCache cache = disk;
        if (cache != null && evicted.result instanceof ByteBuffer block) {
            cache.offer(key, block, evicted.atMillis, evicted.finished);
        }
    }

    private boolean couldFree(long bytes) {
        long free = capacityBytes - usedBytes;
        long now = now();
        for (Iterator<Loaded> all = loaded.values().iterator(); free < bytes && all.hasNext(); ) {
            Loaded next = all.next();
            free += now - next.atMillis >= next.pinMillis ? next.bytes : 0;
        }
        return free >= bytes;
    }

    private void run(Pending running) {
        Load load = running.load;
        DiskCache cache = disk;
        Object result;
        try {
            ByteBuffer spilled = cache == null ? null : cache.read(load.key());
            result = spilled == null ? load.loader().get() : spilled;
        } catch (TierFailure failure) {
            result = failure;
        } catch (RuntimeException | LinkageError | OutOfMemoryError e) {
            result = new TierFailure(TierFailure.Kind.UNAVAILABLE, e.toString(), e);
        }
        long pinMillis = result instanceof ByteBuffer && spills() ? SHORT_PIN_MILLIS : PIN_MILLIS;
        synchronized (this) {
            long bytes = result instanceof TierFailure ? Math.min(sizeOf(load), 16 * ENTRY_BYTES) : sizeOf(load);
            usedBytes += bytes - sizeOf(load);
            pending.remove(load.key());
            loaded.put(load.key(), new Loaded(result, bytes, now(), pinMillis));
        }
        running.progress.complete(null);
        load.wake().run();
        startLoads();
    }

    /** Marks slow loads, and uses the room of expired pins. */
    private void tick() {
        List<Pending> late = new ArrayList<>();
        List<Pending> reviewed;
        synchronized (this) {
            ticking = false;
            long now = now();
            for (Pending next : pending.values()) {
                if (!next.slow && now - next.sinceMillis >= SLOW_MILLIS) {
                    next.slow = true;
                    late.add(next);
                }
            }
            reviewed = reviewQueue(now);
        }
        late.forEach(next -> next.progress.complete(null));
        late.forEach(next -> next.load.wake().run());
        reviewed.forEach(next -> next.load.wake().run());
        startLoads();
    }

    /**
     * Drops the queued loads whose readers did not ask again when they were woken. Otherwise a consumer that opens many
     * partitions and leaves would occupy the cache for minutes.
     *
     * @return the loads whose readers must be woken
     */
    private List<Pending> reviewQueue(long now) {
        List<Pending> due = queued.stream()
                .filter(next -> now - next.reviewedMillis >= SLOW_MILLIS)
                .toList();
        for (Pending next : due) {
            if (!next.wanted) {
                pending.remove(next.load.key());
            }
            next.wanted = false;
            next.reviewedMillis = now;
        }
        queued.removeIf(next -> !pending.containsKey(next.load.key()));
        return due;
    }

    private static long sizeOf(Load load) {
        return load.bytes() + ENTRY_BYTES;
    }

    private long now() {
        return ports.millis().getAsLong();
    }
}
