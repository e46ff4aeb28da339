package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.record.LogId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads batches and performs index lookups. Thread-safe.
 *
 * <p>Batches are read directly from the journal or table file, because RocksDB would copy them twice more. RocksDB
 * reads only the tables that it has written itself, under 0.1.0 or in a replay. A file is closed within 30 s after its
 * last batch is deleted, which releases its space.
 *
 * <p>A read uses one snapshot of the index, so a concurrent truncation never yields a mix of old and new batches. If a
 * check fails, the reader looks up the index rows and epoch list again under the write lock. It retries if they have
 * changed, and otherwise reports damage. The read after a load uses the load's snapshot if that is still valid.
 */
final class LogReader {
    /** A single smaller batch takes one operation, so it is read at once. */
    private static final int MIN_SCHEDULED_BYTES = 128 << 10;

    private final Database database;
    private final Heads heads;
    private final DataReader data;
    private final SerialWriter writer;
    private final Replays replays;

    /** The batches that a read returns, with the head against which they are checked; null if the log has none. */
    private record Plan(@Nullable LogHead head, List<IndexEntry> batches) {
        static final Plan NOTHING = new Plan(null, List.of());

        /** Whether both plans read the batches from the start up to an offset in the same way. */
        boolean agreesUpTo(long offset, Plan other) {
            return head != null
                    && other.head != null
                    && upTo(offset).equals(other.upTo(offset))
                    && head.epochs().equals(other.head.epochs());
        }

        /** The batches whose bytes are read. */
        List<IndexEntry> stored(boolean forClients) {
            return forClients && !batches.isEmpty() && batches.get(0).withheld() ? List.of() : batches;
        }

        private List<IndexEntry> upTo(long offset) {
            return batches.stream()
                    .takeWhile(entry -> entry.baseOffset() <= offset)
                    .toList();
        }
    }

    LogReader(Database database, Heads heads, DataReader data, SerialWriter writer, Replays replays) {
        this.replays = replays;
        this.database = database;
        this.heads = heads;
        this.data = data;
        this.writer = writer;
    }

    /**
     * @param memory gives a buffer of so many bytes, for all batches together
     * @param forClients whether withheld batches are left out
     */
    LogSlice read(
            LogId log,
            long fromOffset,
            long endOffsetExclusive,
            int maxBytes,
            IntFunction<ByteBuffer> memory,
            boolean forClients) {
        Supplier<Plan> planner = () -> plan(log, fromOffset, endOffsetExclusive, maxBytes, forClients);
        Plan plan = planner.get();
        List<IndexEntry> batches = plan.stored(forClients);
        boolean large =
                batches.size() > 1 || (batches.size() == 1 && batches.get(0).length() >= MIN_SCHEDULED_BYTES);
        if (large && !data.loader().isCached(batches)) {
            data.loader().await(batches, Long.MAX_VALUE);
        }
        return read(log, plan, planner, fromOffset, endOffsetExclusive, memory, forClients);
    }

    /** As {@link #read}, but outside the budget for reads. */
    LogSlice readAtOnce(LogId log, long fromOffset, long endOffsetExclusive, int maxBytes) {
        Supplier<Plan> planner = () -> plan(log, fromOffset, endOffsetExclusive, maxBytes, false);
        return read(log, planner.get(), planner, fromOffset, endOffsetExclusive, ByteBuffer::allocate, false);
    }

    /** As {@link #read}, but throws {@link io.thalweg.broker.log.NotCached} instead of waiting for batches. */
    LogSlice readCached(
            LogId log,
            long fromOffset,
            long endOffsetExclusive,
            int maxBytes,
            IntFunction<ByteBuffer> memory,
            boolean forClients) {
        Supplier<Plan> planner = () -> plan(log, fromOffset, endOffsetExclusive, maxBytes, forClients);
        Replays.Index index = index(log, endOffsetExclusive, forClients);
        Replays.Loaded loaded = replays.loaded(log, fromOffset, maxBytes, index);
        Plan plan = loaded == null ? null : kept(log, loaded, fromOffset, endOffsetExclusive, maxBytes, forClients);
        if (plan == null) {
            plan = planner.get();
        }
        if (loaded != null) {
            plan = new Plan(plan.head(), plan.upTo(Math.max(fromOffset, loaded.endOffset() - 1)));
        } else if (!data.loader().isCached(plan.stored(forClients))) {
            throw replays.miss(log, fromOffset, maxBytes, index, plan.batches());
        }
        LogSlice slice = read(log, plan, planner, fromOffset, endOffsetExclusive, memory, forClients);
        if (loaded != null && slice.nextOffset() >= loaded.endOffset()) {
            replays.finish(log, fromOffset);
        }
        return slice;
    }

    private Replays.Index index(LogId log, long endOffsetExclusive, boolean forClients) {
        return (from, bytes) ->
                plan(log, from, endOffsetExclusive, bytes, forClients).stored(forClients);
    }

    /**
     * Plans a read from the batches of a load; returns null if the index must be read instead. A log loses batches only
     * at its start or end, and positions are never used again. So if the last batch is still where it was, the others
     * are unchanged. If the collector has moved one of them and deleted its table, the read fails and is planned again.
     */
    private @Nullable Plan kept(
            LogId log,
            Replays.Loaded loaded,
            long fromOffset,
            long endOffsetExclusive,
            int maxBytes,
            boolean forClients) {
        LogHead head = heads.head(log);
        if (head == null || fromOffset < head.state().logStart()) {
            return null;
        }
        Iterator<IndexEntry> batches = loaded.batches().stream()
                .dropWhile(batch -> batch.nextOffset() <= fromOffset)
                .iterator();
        Supplier<@Nullable IndexEntry> next = () -> batches.hasNext() ? batches.next() : null;
        List<IndexEntry> chosen = choose(log, next.get(), next, endOffsetExclusive, maxBytes, forClients);
        if (chosen.isEmpty()) {
            return null;
        }
        IndexEntry last = chosen.get(chosen.size() - 1);
        try (IndexCursor cursor = IndexCursor.below(database, log, last.nextOffset())) {
            return last.equals(cursor.floor(log, last.baseOffset())) ? new Plan(head, chosen) : null;
        }
    }

    private LogSlice read(
            LogId log,
            Plan first,
            Supplier<Plan> planner,
            long fromOffset,
            long endOffsetExclusive,
            IntFunction<ByteBuffer> memory,
            boolean forClients) {
        Plan plan = first;
        while (true) {
            if (forClients && !plan.batches().isEmpty() && plan.batches().get(0).withheld()) {
                return withheldFrom(log, plan.batches().get(0), endOffsetExclusive);
            }
            try {
                return load(log, plan, fromOffset, memory);
            } catch (LogDamage damage) {
                // A write may have come between the head and the index, or the batch may have been trimmed or moved.
                Plan again = writer.betweenWrites(planner);
                if (again.agreesUpTo(damage.offset(), plan)) {
                    throw damage;
                }
                plan = again;
            }
        }
    }

    @Nullable
    BatchFiles openFiles(LogId log, long fromOffset, long endOffsetExclusive, int maxBytes) {
        Plan plan = replays.covers(log, fromOffset)
                ? Plan.NOTHING
                : plan(log, fromOffset, endOffsetExclusive, maxBytes, true);
        LogHead head = plan.head();
        if (head == null || plan.stored(true).isEmpty()) {
            return null;
        }
        BatchFiles files = data.loader().hasCachedIndexes(plan.batches()) ? data.openFiles(head, plan.batches()) : null;
        if (files == null && !data.loader().isCached(plan.batches())) {
            // The caller's next read waits for this load, and needs no plan of its own.
            replays.miss(log, fromOffset, maxBytes, index(log, endOffsetExclusive, true), plan.batches());
        }
        return files;
    }

    /**
     * Reads batches again that have failed a check, this time guarded against concurrent changes of their logs.
     *
     * @throws LogDamage of the first that fails again, with those of the others suppressed
     */
    void confirm(Collection<LogDamage> suspects) {
        LogDamage first = null;
        for (LogDamage suspect : suspects) {
            LogHead head = heads.head(suspect.log());
            long offset =
                    Math.max(suspect.offset(), head == null ? 0 : head.state().logStart());
            try {
                read(suspect.log(), offset, Long.MAX_VALUE, 1, ByteBuffer::allocate, false);
            } catch (LogDamage damage) {
                if (first == null) {
                    first = damage;
                } else {
                    first.addSuppressed(damage);
                }
            }
        }
        if (first != null) {
            throw first;
        }
    }

    private Plan plan(LogId log, long fromOffset, long endOffsetExclusive, int maxBytes, boolean forClients) {
        LogHead head = heads.head(log);
        if (head == null || fromOffset < head.state().logStart() || fromOffset >= endOffsetExclusive) {
            return Plan.NOTHING;
        }
        return new Plan(head, choose(log, fromOffset, endOffsetExclusive, maxBytes, forClients));
    }

    private LogSlice withheldFrom(LogId log, IndexEntry first, long endOffsetExclusive) {
        long[] end = {first.nextOffset()};
        outline(log, first.nextOffset(), endOffsetExclusive, batch -> {
            boolean follows = batch.withheld() && batch.baseOffset() == end[0];
            end[0] = follows ? batch.nextOffset() : end[0];
            return follows;
        });
        return LogSlice.withheld(first.baseOffset(), end[0]);
    }

    void outline(LogId log, long fromOffset, long endOffsetExclusive, Predicate<BatchOutline> visitor) {
        LogHead head = heads.head(log);
        if (head == null || fromOffset >= endOffsetExclusive) {
            return;
        }
        try (IndexCursor cursor = IndexCursor.below(database, log, endOffsetExclusive)) {
            IndexEntry entry =
                    cursor.from(log, Math.max(fromOffset, head.state().logStart()));
            while (entry != null && entry.nextOffset() <= endOffsetExclusive && visitor.test(entry.outline())) {
                entry = cursor.next(log);
            }
        }
    }

    private LogSlice load(LogId log, Plan plan, long fromOffset, IntFunction<ByteBuffer> memory) {
        LogHead head = plan.head();
        List<IndexEntry> chosen = plan.batches();
        if (head == null || chosen.isEmpty()) {
            return LogSlice.empty(fromOffset);
        }
        int bytes = 0;
        for (IndexEntry entry : chosen) {
            bytes += entry.length();
        }
        ByteBuffer target = memory.apply(bytes);
        data.readAll(log, head, chosen, target);
        return new LogSlice(
                chosen.get(0).baseOffset(), chosen.get(chosen.size() - 1).nextOffset(), target.flip());
    }

    private List<IndexEntry> choose(
            LogId log, long fromOffset, long endOffsetExclusive, int maxBytes, boolean forClients) {
        try (IndexCursor cursor = IndexCursor.below(database, log, endOffsetExclusive)) {
            IndexEntry first = cursor.floor(log, fromOffset);
            return first != null && first.nextOffset() <= fromOffset
                    ? List.of()
                    : choose(log, first, () -> cursor.next(log), endOffsetExclusive, maxBytes, forClients);
        }
    }

    private static List<IndexEntry> choose(
            LogId log,
            @Nullable IndexEntry first,
            Supplier<@Nullable IndexEntry> next,
            long endOffsetExclusive,
            int maxBytes,
            boolean forClients) {
        List<IndexEntry> chosen = new ArrayList<>();
        long bytes = 0;
        long expected = -1;
        for (IndexEntry entry = first; entry != null && entry.nextOffset() <= endOffsetExclusive; entry = next.get()) {
            bytes += entry.length();
            boolean apart = forClients
                    && !chosen.isEmpty()
                    && (entry.withheld() || chosen.get(0).withheld());
            if (apart || (!chosen.isEmpty() && bytes > maxBytes)) {
                break;
            }
            if (expected >= 0 && entry.baseOffset() != expected) {
                throw new LogDamage(log, expected, "the index has a gap up to " + entry.baseOffset());
            }
            expected = entry.nextOffset();
            chosen.add(entry);
        }
        return chosen;
    }

    long bytesBelow(LogId log, long offset) {
        LogHead head = heads.head(log);
        if (head == null || offset <= head.state().logStart()) {
            return 0;
        }
        if (offset >= head.end().offset()) {
            return head.sizeBytes();
        }
        try (IndexCursor cursor = IndexCursor.below(database, log, offset)) {
            return Math.max(0, Heads.floor(cursor, log, head.base(), offset).bytes() - head.startBytes());
        }
    }

    OptionalLong chainAt(LogId log, long offset) {
        LogHead head = heads.head(log);
        if (head == null
                || offset < head.state().logStart()
                || offset > head.end().offset()) {
            return OptionalLong.empty();
        }
        LogHead.Boundary floor = heads.floor(log, offset);
        return floor.offset() == offset ? OptionalLong.of(floor.chain()) : OptionalLong.empty();
    }

    long offsetForTime(LogId log, long timeMillis, long fromOffset, long endOffsetExclusive) {
        LogHead head = heads.head(log);
        if (head == null) {
            return endOffsetExclusive;
        }
        long start = Math.max(fromOffset, head.state().logStart());
        long end = Math.min(endOffsetExclusive, head.end().offset());
        return Math.max(start, TimeMarks.find(database, log, start, end, timeMillis));
    }

    long retentionStart(LogId log, RetentionLimits limits, long endOffsetExclusive) {
        LogHead head = heads.head(log);
        if (head == null) {
            return endOffsetExclusive;
        }
        long stop = Math.min(endOffsetExclusive, head.end().offset());
        long start = head.state().logStart();
        try (IndexCursor cursor = IndexCursor.below(database, log, stop)) {
            IndexEntry entry = cursor.from(log, start);
            while (entry != null && entry.nextOffset() <= stop) {
                long bytesAfter = head.end().bytes() - entry.sums().bytesAfter();
                if (limits.passes(entry.appendTimeMillis(), bytesAfter)) {
                    start = entry.nextOffset();
                } else if (!limits.isFromTheFuture(entry.appendTimeMillis())) {
                    return start;
                }
                entry = cursor.next(log);
            }
        }
        return start;
    }
}
