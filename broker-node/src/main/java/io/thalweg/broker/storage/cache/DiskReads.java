package io.thalweg.broker.storage.cache;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Loads ranges of files into the page cache for all readers of a store, in parallel and within one {@link ReadBudget}.
 * Thread-safe.
 *
 * <p>A read takes along the nearby ranges of all requests. The batches of a topic's partitions lie between each other,
 * so a replay or a rebuild of the topic becomes a sequential scan. A request can be offered early for that purpose,
 * and causes reads of its own only once it is started. Started requests are served in order, but one overtakes those
 * that are slightly ahead of it in the files, so that readers stay together. All of them get as many turns as one
 * thread in {@link #await}.
 */
public final class DiskReads {
    /** The largest operation of a cloud volume. */
    static final int MAX_READ_BYTES = 256 << 10;

    private static final int PIECE_BYTES = MAX_READ_BYTES / 2;
    private static final long MAX_OVERTAKEN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PageCache cache;
    private final Executor threads;
    private final LongSupplier nanoClock;
    private final SyncPriority syncs;

    // Guarded by this.
    private final ReadBudget budget;
    private final NavigableSet<Piece> waiting =
            new TreeSet<>(Comparator.comparing(Piece::range, FileRange.ORDER).thenComparingLong(Piece::number));
    /** The queues that are not empty. They may have pieces that another read has taken along. */
    private final Deque<List<Request>> turns = new ArrayDeque<>();

    private final List<Request> background = new ArrayList<>();
    private long nextNumber;

    /** Ranges that a reader will need. */
    public final class Request {
        private final long position;
        private final long reach;
        private final Deque<Piece> pieces = new ArrayDeque<>();
        private final AtomicInteger piecesLeft = new AtomicInteger(1);
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private long startedNanos;

        private Request(long position, long reach) {
            this.position = position;
            this.reach = reach;
        }

        /** Completes on a reading thread, also if a read fails. */
        public CompletableFuture<Void> done() {
            return done;
        }

        /** Has the rest read. Call it at most once. */
        public void start() {
            enqueue(this, background);
            beginReads();
        }

        /** Drops a request that was not started. */
        public void cancel() {
            synchronized (DiskReads.this) {
                pieces.forEach(waiting::remove);
            }
        }

        private void countDown() {
            if (piecesLeft.decrementAndGet() == 0) {
                done.complete(null);
            }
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
        request.piecesLeft.addAndGet(request.pieces.size());
        request.countDown();
        return request;
    }

    /** Loads those of the ranges that are not cached. */
    public void await(List<FileRange> ranges) {
        Request request = offer(missing(ranges), 0, 0);
        if (!request.done.isDone()) {
            enqueue(request, new ArrayList<>());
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

    private synchronized void enqueue(Request request, List<Request> queue) {
        if (queue.isEmpty()) {
            turns.add(queue);
        }
        request.startedNanos = nanoClock.getAsLong();
        int place = queue.size();
        for (int index = place - 1;
                index >= 0 && request.startedNanos - queue.get(index).startedNanos < MAX_OVERTAKEN_NANOS;
                index--) {
            long lead = queue.get(index).position - request.position;
            place = lead > 0 && lead < request.reach ? index : place;
        }
        queue.add(place, request);
    }

    private void beginReads() {
        for (Read next = next(); next != null; next = next()) {
            Read read = next;
            threads.execute(() -> run(read));
        }
    }

    private synchronized @Nullable Read next() {
        while (budget.hasRoom() && !turns.isEmpty()) {
            List<Request> queue = turns.remove();
            Read read = null;
            while (read == null && !queue.isEmpty()) {
                Piece first = queue.get(0).pieces.poll();
                if (first == null) {
                    queue.remove(0);
                } else if (waiting.remove(first)) {
                    read = withNeighbors(first);
                }
            }
            if (!queue.isEmpty()) {
                turns.add(queue);
            }
            if (read != null) {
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
