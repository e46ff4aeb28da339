package io.thalweg.broker.storage.rocksdb;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.thalweg.broker.log.NotCached;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.storage.cache.DiskReads;
import io.thalweg.broker.storage.cache.FileRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads batches for readers that must not wait for the disk. Thread-safe.
 *
 * <p>A read that misses the cache begins a <i>load</i>, and is repeated when that has ended. The repeated read returns
 * the batches of the load without asking the cache again, so a failed or evicted load cannot hold a reader back. It
 * also starts the next load, which keeps the disk busy, and offers a few more to the reads of neighboring logs.
 *
 * <p>Loads shrink as their number grows, so that a reader of many logs does not evict what it has yet to read.
 * Readers take turns both for the planning of their loads and for the disk.
 */
final class Replays {
    private static final Logger LOG = LoggerFactory.getLogger(Replays.class);

    private static final int LOADS_AHEAD = 4;
    /** No neighbor takes runs along, so with one load the disk would idle until the reader has asked again. */
    private static final int WANTED_LOADS_OF_RUNS = 2;
    /** Readers wait for one that needs at most this many loads to join their scan. */
    private static final int LOADS_TO_CATCH_UP = 64;
    /** A smaller read is a lookup, and is not followed by loads. */
    private static final int MIN_LOAD_BYTES = 64 << 10;

    private static final int MIN_AHEAD_BYTES = 512 << 10;
    /** About 256 operations. */
    private static final long MAX_LOAD_COST = 8 << 20;
    /** Scattered small batches may cost this many times the bytes that a load was given. */
    private static final int COST_PER_BYTE = 8;

    /** Of all loads; about 7 MB of heap. Further loads have their batches looked up again. */
    private static final int MAX_KEPT_BATCHES = 1 << 16;

    private static final int MIN_SHARES = 8;
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Owns the loads for which no reader has named itself. */
    private static final Object OTHER_READERS = new Object();

    private final BatchLoader loader;
    private final DiskReads disk;
    private final Executor planners;
    private final LongSupplier nanoClock;
    private final long limitBytes;

    // Guarded by this, as are the fields of the loads.
    private final NavigableMap<Key, Load> loads =
            new TreeMap<>(Comparator.comparingInt(Key::log).thenComparingLong(Key::offset));
    /** By reader, in the order of their next turns. No set is empty. */
    private final Map<Object, Set<Load>> unplanned = new LinkedHashMap<>();

    private long bytes;
    private int keptBatches;
    private long sweptNanos;

    /** Returns the batches that a read of one log would return. */
    @FunctionalInterface
    interface Index {
        List<IndexEntry> batches(long fromOffset, int maxBytes);
    }

    /**
     * A load that has ended.
     *
     * @param batches as the index had them when the load began; empty if they were not kept
     */
    record Loaded(long endOffset, List<IndexEntry> batches) {}

    private record Key(int log, long offset) {}

    private final class Load {
        private final Key key;
        private final int maxBytes;
        private final Index index;
        private final int loadsAhead;
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private final NotCached miss = new NotCached(action -> done.thenRun(action), this::awaitedBy);
        /** The last one owns the loads that follow. */
        private final List<Object> readers = new ArrayList<>(1);
        /** The first offset until the batches are known. */
        private long endOffset;

        private List<IndexEntry> batches = List.of();
        private boolean readsDisk;
        private boolean sorted;
        /** How many of the following loads are wanted once its end is known. */
        private int wantedAfter;

        private boolean wanted;
        /** False if a miss has begun it. */
        private boolean readsAhead = true;

        private DiskReads.@Nullable Request request;
        /** When it began or ended. */
        private long changedNanos;

        Load(Key key, int maxBytes, Index index, int loadsAhead) {
            this.key = key;
            this.maxBytes = maxBytes;
            this.index = index;
            this.loadsAhead = loadsAhead;
            this.endOffset = key.offset();
        }

        Object reader() {
            return readers.get(readers.size() - 1);
        }

        void keep(List<IndexEntry> found) {
            keptBatches -= batches.size();
            batches = keptBatches + found.size() <= MAX_KEPT_BATCHES ? List.copyOf(found) : List.of();
            keptBatches += batches.size();
        }

        void want() {
            if (!wanted) {
                wanted = true;
                readers.forEach(this::start);
            }
        }

        void start(Object reader) {
            if (wanted && request != null) {
                request.start(reader, readsAhead);
            }
        }

        void awaitedBy(Object reader) {
            synchronized (Replays.this) {
                if (done.isDone() || readers.contains(reader)) {
                    return;
                }
                boolean awaitsPlanner = unqueue(this);
                readers.remove(OTHER_READERS);
                readers.add(reader);
                if (awaitsPlanner) {
                    queue(this);
                }
                start(reader);
            }
        }
    }

    /**
     * @param planners threads that may wait for indexes
     * @param limitBytes of the loads that have not been read, above which only small ones begin
     */
    Replays(BatchLoader loader, DiskReads disk, Executor planners, LongSupplier nanoClock, long limitBytes) {
        this.loader = loader;
        this.disk = disk;
        this.planners = planners;
        this.nanoClock = nanoClock;
        this.limitBytes = limitBytes;
        this.sweptNanos = nanoClock.getAsLong();
    }

    /** Whether a load has the offset. */
    boolean covers(LogId log, long offset) {
        return find(new Key(log.partitionUid(), offset)) != null;
    }

    /**
     * Returns the ended load that has an offset, and begins the loads after it.
     *
     * @return null if there is no such load
     * @throws NotCached if the load is still running
     */
    synchronized @Nullable Loaded loaded(LogId log, long offset, int maxBytes, Index index) {
        Load load = find(new Key(log.partitionUid(), offset));
        if (load == null) {
            return null;
        }
        if (!load.done.isDone()) {
            load.want();
            throw load.miss;
        }
        if (load.readsDisk && maxBytes >= MIN_LOAD_BYTES) {
            loadAfter(load, Math.max(MIN_AHEAD_BYTES, maxBytes), index, LOADS_AHEAD);
            wantAfter(load, load.sorted ? WANTED_LOADS_OF_RUNS : 1);
        }
        return new Loaded(load.endOffset, load.batches);
    }

    /** Forgets the load that has an offset, because it has been read to its end. */
    synchronized void finish(LogId log, long offset) {
        Load load = find(new Key(log.partitionUid(), offset));
        if (load != null && load.done.isDone()) {
            remove(load);
        }
    }

    /**
     * Begins a load unless one has the offset, and returns the exception for the reader.
     *
     * @param batches what the read would have returned
     */
    @CanIgnoreReturnValue
    synchronized NotCached miss(LogId log, long offset, int maxBytes, Index index, List<IndexEntry> batches) {
        Key key = new Key(log.partitionUid(), offset);
        Load load = find(key);
        if (load == null) {
            load = begin(key, maxBytes, index, 0, OTHER_READERS);
            load.readsAhead = false;
            load.keep(first(batches, load.maxBytes));
        }
        load.want();
        return load.miss;
    }

    /** Returns as many batches as fit, and at least one. */
    private static List<IndexEntry> first(List<IndexEntry> batches, int maxBytes) {
        int count = 0;
        long total = 0;
        for (IndexEntry batch : batches) {
            total += batch.length();
            if (count > 0 && total > maxBytes) {
                break;
            }
            count++;
        }
        return batches.subList(0, count);
    }

    private synchronized @Nullable Load find(Key key) {
        if (loads.isEmpty()) {
            return null;
        }
        long nowNanos = nanoClock.getAsLong();
        if (nowNanos - sweptNanos > KEPT_NANOS / 2) {
            sweptNanos = nowNanos;
            loads.values().stream()
                    .filter(load -> (load.done.isDone() || (!load.wanted && load.request != null))
                            && nowNanos - load.changedNanos > KEPT_NANOS)
                    .toList()
                    .forEach(this::remove);
        }
        Map.Entry<Key, Load> floor = loads.floorEntry(key);
        return floor != null
                        && floor.getKey().log() == key.log()
                        && (floor.getKey().equals(key) || key.offset() < floor.getValue().endOffset)
                ? floor.getValue()
                : null;
    }

    private void remove(Load load) {
        if (!load.wanted && load.request != null) {
            load.request.cancel();
        }
        load.keep(List.of());
        loads.remove(load.key);
        bytes -= load.maxBytes;
    }

    private void wantAfter(Load load, int count) {
        load.wantedAfter = Math.max(load.wantedAfter, count);
        Load next = count == 0 || load.endOffset == load.key.offset()
                ? null
                : find(new Key(load.key.log(), load.endOffset));
        if (next != null) {
            next.want();
            wantAfter(next, count - 1);
        }
    }

    private void loadAfter(Load load, int maxBytes, Index index, int count) {
        if (count == 0 || load.endOffset == load.key.offset()) {
            return;
        }
        Key key = new Key(load.key.log(), load.endOffset);
        Load next = find(key);
        if (next != null) {
            loadAfter(next, maxBytes, index, count - 1);
        } else if (bytes < limitBytes) {
            begin(key, maxBytes, index, count - 1, load.reader());
        }
    }

    @CanIgnoreReturnValue
    private Load begin(Key key, int maxBytes, Index index, int loadsAhead, Object reader) {
        long share = bytes < limitBytes ? limitBytes / (loads.size() + MIN_SHARES) : 0;
        int loadBytes = (int) Math.max(1, Math.min(maxBytes, Math.max(MIN_LOAD_BYTES, share)));
        Load load = new Load(key, loadBytes, index, loadsAhead);
        load.changedNanos = nanoClock.getAsLong();
        load.readers.add(reader);
        queue(load);
        planners.execute(() -> run(nextUnplanned()));
        loads.put(key, load);
        bytes += load.maxBytes;
        return load;
    }

    private void queue(Load load) {
        unplanned
                .computeIfAbsent(load.reader(), reader -> new LinkedHashSet<>())
                .add(load);
    }

    /** Returns whether the load was waiting for a planner. */
    private boolean unqueue(Load load) {
        Set<Load> queue = unplanned.get(load.reader());
        boolean queued = queue != null && queue.remove(load);
        if (queue != null && queue.isEmpty()) {
            unplanned.remove(load.reader());
        }
        return queued;
    }

    /** Called once for each load. */
    private synchronized Load nextUnplanned() {
        Object reader = unplanned.keySet().iterator().next();
        Set<Load> queue = Objects.requireNonNull(unplanned.remove(reader));
        Load load = queue.iterator().next();
        queue.remove(load);
        if (!queue.isEmpty()) {
            unplanned.put(reader, queue);
        }
        return load;
    }

    private void run(Load load) {
        CompletableFuture<Void> loaded = CompletableFuture.completedFuture(null);
        try {
            List<IndexEntry> batches =
                    load.batches.isEmpty() ? load.index.batches(load.key.offset(), load.maxBytes) : load.batches;
            if (!batches.isEmpty()) {
                BatchLoader.Located located =
                        loader.locate(batches, Math.min(MAX_LOAD_COST, COST_PER_BYTE * (long) load.maxBytes));
                List<FileRange> missing = disk.missing(located.ranges());
                long first = batches.get(0).position();
                IndexEntry last = batches.get(located.batches() - 1);
                boolean sorted = DataTable.isInRun(first) || DataTable.isInRun(last.position());
                DiskReads.Request request =
                        disk.offer(missing, first, sorted ? 0 : LOADS_TO_CATCH_UP * (last.position() - first));
                loaded = request.done();
                synchronized (this) {
                    load.request = request;
                    load.readers.forEach(load::start);
                    load.keep(batches.subList(0, located.batches()));
                    load.endOffset = last.nextOffset();
                    load.sorted = sorted;
                    load.readsDisk = !missing.isEmpty();
                    loadAfter(load, load.maxBytes, load.index, load.loadsAhead);
                    wantAfter(load, load.wantedAfter);
                }
            }
        } catch (RuntimeException e) {
            LOG.debug("Loading {} failed; the reader will find the cause", load.key, e);
        } finally {
            loaded.thenRun(() -> end(load));
        }
    }

    private void end(Load load) {
        synchronized (this) {
            load.changedNanos = nanoClock.getAsLong();
        }
        load.done.complete(null);
    }
}
