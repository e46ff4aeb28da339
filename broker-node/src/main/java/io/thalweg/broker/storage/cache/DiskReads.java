package io.thalweg.broker.storage.cache;

import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Loads ranges of files into the page cache for all readers of a store, in parallel and within one {@link ReadBudget}.
 * Thread-safe.
 *
 * <p>A read takes along the nearby ranges of all requests. The batches of a topic's partitions lie between each other,
 * so a replay or a rebuild of the topic becomes a sequential scan. A request can be offered early for that purpose,
 * and causes reads of its own only once it is started.
 *
 * <p>Readers take turns, one read each, however many requests they have started. All of them together get as many turns
 * as one thread in {@link #await}. The requests of a reader are served in order. Two rules keep the parts of a scan
 * together: a request overtakes those of its reader that are slightly ahead of it in the files, and a read-ahead gives
 * most of its turns to another reader that is slightly behind.
 */
public final class DiskReads {
    /** The largest operation of a cloud volume. */
    static final int MAX_READ_BYTES = 256 << 10;

    private static final int PIECE_BYTES = MAX_READ_BYTES / 2;
    private static final long MAX_OVERTAKEN_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A read-ahead keeps one of so many turns, so that it never stops for another reader. */
    private static final int TURNS_PER_KEPT_TURN = 4;

    private final PageCache cache;
    private final Executor threads;
    private final LongSupplier nanoClock;
    private final SyncPriority syncs;

    // Guarded by this.
    private final ReadBudget budget;
    private final NavigableSet<Piece> waiting =
            new TreeSet<>(Comparator.comparing(Piece::range, FileRange.ORDER).thenComparingLong(Piece::number));
    /** One for each thread in {@link #await}, and one for all readers if there are any. Each ends with null. */
    private final Deque<Supplier<@Nullable Piece>> turns = new ArrayDeque<>();
    /** In the order of their next turns. */
    private final Map<Object, Reader> readers = new LinkedHashMap<>();

    private long nextNumber;

    /** Ranges that a reader will need. */
    public final class Request {
        private final long position;
        private final long reach;
        private final Deque<Piece> pieces = new ArrayDeque<>();
        private final AtomicInteger piecesLeft = new AtomicInteger(1);
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private long startedNanos;
        private boolean readsAhead;
        /** The other pieces in the queue were taken along by other reads. */
        private int waitingPieces;

        private Request(long position, long reach) {
            this.position = position;
            this.reach = reach;
        }

        /** Completes on a reading thread, also if a read fails. */
        public CompletableFuture<Void> done() {
            return done;
        }

        /**
         * Has the rest read in the turns of a reader. Call it at most once for each reader.
         *
         * @param reader equal for all requests of one reader
         * @param ahead whether the request continues a replay, instead of serving a miss
         */
        public void start(Object reader, boolean ahead) {
            enqueue(this, reader, ahead);
            beginReads();
        }

        /** Drops a request that was not started. */
        public void cancel() {
            synchronized (DiskReads.this) {
                pieces.forEach(waiting::remove);
                waitingPieces = 0;
            }
        }

        private @Nullable Piece take() {
            Piece first = pieces.poll();
            while (first != null && !waiting.remove(first)) {
                first = pieces.poll();
            }
            return first;
        }

        private boolean canCatchUpWith(Request other) {
            long lead = other.position - position;
            return lead > 0 && lead < reach;
        }

        private void countDown() {
            if (piecesLeft.decrementAndGet() == 0) {
                done.complete(null);
            }
        }
    }

    /** The started requests of one reader. */
    private static final class Reader {
        private final List<Request> queue = new ArrayList<>();
        private long turnsTaken;

        void add(Request request) {
            int place = queue.size();
            for (int index = place - 1;
                    index >= 0 && request.startedNanos - queue.get(index).startedNanos < MAX_OVERTAKEN_NANOS;
                    index--) {
                place = request.canCatchUpWith(queue.get(index)) ? index : place;
            }
            queue.add(place, request);
        }

        /** Returns the first request that has a waiting piece. */
        @Nullable
        Request first() {
            while (!queue.isEmpty() && queue.get(0).waitingPieces == 0) {
                queue.remove(0);
            }
            return queue.isEmpty() ? null : queue.get(0);
        }
    }

    private record Piece(FileRange range, long number, Request request) {}

    private record Read(FileRange range, List<Piece> pieces, boolean yieldsToSyncs) {}

    /** @param threads runs up to {@code maxReads} tasks at once */
    public DiskReads(PageCache cache, Executor threads, int maxReads, LongSupplier nanoClock) {
        this.cache = cache;
        this.threads = threads;
        this.nanoClock = nanoClock;
        this.budget = new ReadBudget(maxReads);
        this.syncs = new SyncPriority(nanoClock.getAsLong());
    }

    /** Runs a sync for which producers wait, and keeps the volume's queue short. For one thread at a time. */
    public void sync(Runnable sync) {
        syncs.begin(nanoClock.getAsLong());
        try {
            sync.run();
        } finally {
            syncs.end(nanoClock.getAsLong());
        }
    }

    /** {@link PageCache#missing}. */
    public List<FileRange> missing(List<FileRange> ranges) {
        return cache.missing(ranges);
    }

    /** {@link PageCache#probe}. */
    public PageCache.Probe probe(Path file, FileChannel channel) {
        return cache.probe(file, channel);
    }

    /**
     * Lets other reads take the ranges along. The caller must start or cancel the result.
     *
     * @param position of the first range, in any unit that grows along the files
     * @param reach the distance in that unit up to which other readers wait for this one
     */
    public synchronized Request offer(List<FileRange> ranges, long position, long reach) {
        Request request = new Request(position, reach);
        for (FileRange range : ranges) {
            for (long from = range.from(); from < range.to(); from += PIECE_BYTES) {
                request.pieces.add(new Piece(
                        new FileRange(range.file(), from, Math.min(range.to(), from + PIECE_BYTES)),
                        nextNumber++,
                        request));
            }
        }
        waiting.addAll(request.pieces);
        request.waitingPieces = request.pieces.size();
        request.piecesLeft.addAndGet(request.pieces.size());
        request.countDown();
        return request;
    }

    /** Loads those of the ranges that are not cached. */
    public void await(List<FileRange> ranges) {
        Request request = offer(missing(ranges), 0, 0);
        if (!request.done.isDone()) {
            synchronized (this) {
                turns.add(request::take);
            }
            beginReads();
            request.done.join();
        }
    }

    /** Adds a range to a list, or to its last range if one read should cover both. */
    public static void add(List<FileRange> ranges, FileRange next) {
        FileRange last = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
        if (last != null && last.isNear(next) && last.with(next).bytes() <= PIECE_BYTES) {
            ranges.set(ranges.size() - 1, last.with(next));
        } else if (next.bytes() > 0) {
            ranges.add(next);
        }
    }

    private synchronized void enqueue(Request request, Object reader, boolean ahead) {
        if (readers.isEmpty()) {
            turns.add(this::takeForReaders);
        }
        request.startedNanos = nanoClock.getAsLong();
        request.readsAhead = ahead;
        readers.computeIfAbsent(reader, unused -> new Reader()).add(request);
    }

    /** Leaves no reader if it returns null, and otherwise at least one. */
    private @Nullable Piece takeForReaders() {
        while (!readers.isEmpty()) {
            Object key = readers.keySet().iterator().next();
            Reader reader = Objects.requireNonNull(readers.remove(key));
            Request own = reader.first();
            if (own != null) {
                boolean yields = own.readsAhead && ++reader.turnsTaken % TURNS_PER_KEPT_TURN != 0;
                Request served = yields ? lastOfScan(own) : own;
                readers.put(key, reader);
                return Objects.requireNonNull(served.take());
            }
        }
        return null;
    }

    /** Of the requests that are next for their readers, returns the one furthest behind that can still catch up. */
    private Request lastOfScan(Request own) {
        Request last = own;
        for (Reader reader : readers.values()) {
            Request other = reader.first();
            last = other != null && other.position < last.position && other.canCatchUpWith(own) ? other : last;
        }
        return last;
    }

    private void beginReads() {
        for (Read next = next(); next != null; next = next()) {
            Read read = next;
            threads.execute(() -> run(read));
        }
    }

    private synchronized @Nullable Read next() {
        while (budget.hasRoom() && !turns.isEmpty()) {
            Supplier<@Nullable Piece> turn = turns.remove();
            Piece first = turn.get();
            if (first != null) {
                turns.add(turn);
                Read read = withNeighbors(first);
                read.pieces().forEach(piece -> piece.request().waitingPieces--);
                budget.begin(read.range());
                return read;
            }
        }
        return null;
    }

    private Read withNeighbors(Piece first) {
        List<Piece> taken = new ArrayList<>(List.of(first));
        FileRange range = extend(first.range(), waiting.tailSet(first, false).iterator(), taken);
        return new Read(
                extend(range, waiting.headSet(first, false).descendingIterator(), taken), taken, budget.isTight());
    }

    private FileRange extend(FileRange start, Iterator<Piece> neighbors, List<Piece> taken) {
        long maxBytes = Math.min(MAX_READ_BYTES, budget.maxReadBytes());
        FileRange range = start;
        while (neighbors.hasNext()) {
            Piece next = neighbors.next();
            if (!range.isNear(next.range()) || range.with(next.range()).bytes() > maxBytes) {
                break;
            }
            neighbors.remove();
            taken.add(next);
            range = range.with(next.range());
        }
        return range;
    }

    private void run(Read read) {
        if (read.yieldsToSyncs()) {
            syncs.awaitTurn(nanoClock.getAsLong());
        }
        long beganNanos = nanoClock.getAsLong();
        try {
            cache.load(read.range());
        } finally {
            long nowNanos = nanoClock.getAsLong();
            synchronized (this) {
                budget.end(read.range(), nowNanos - beganNanos, syncs.sinceSyncNanos(nowNanos));
            }
            beginReads();
            read.pieces().forEach(piece -> piece.request().countDown());
        }
    }
}
