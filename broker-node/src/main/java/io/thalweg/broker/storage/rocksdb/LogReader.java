package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.record.LogId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads of batches and questions to the index. Thread-safe. */
final class LogReader {
    private static final int MAX_READ_ATTEMPTS = 3;

    private final Database database;
    private final Heads heads;
    private final DataReader data;
    private final SerialWriter writer;

    /** The batches that a read returns, with the head against which they are checked; null if the log has none. */
    private record Plan(@Nullable LogHead head, List<IndexEntry> batches) {
        static final Plan NOTHING = new Plan(null, List.of());

        boolean readsTheSameAs(Plan other) {
            return head != null
                    && other.head != null
                    && batches.equals(other.batches)
                    && head.epochs().equals(other.head.epochs());
        }
    }

    LogReader(Database database, Heads heads, DataReader data, SerialWriter writer) {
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
        for (int attempt = 1; ; attempt++) {
            if (forClients && !plan.batches().isEmpty() && plan.batches().get(0).withheld()) {
                return withheldFrom(log, plan.batches().get(0), endOffsetExclusive);
            }
            try {
                return load(log, plan, fromOffset, memory);
            } catch (LogDamage damage) {
                // A write may have come between the head and the index, or the batch may have been trimmed or moved.
                Plan again = writer.betweenWrites(planner);
                if (again.readsTheSameAs(plan)
                        || (attempt == MAX_READ_ATTEMPTS && !again.batches().isEmpty())) {
                    throw damage;
                }
                plan = again;
            }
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
                    firstLive(cursor, log, Math.max(fromOffset, head.state().logStart()));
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
        for (IndexEntry entry : chosen) {
            data.read(log, head, entry, target);
        }
        return new LogSlice(
                chosen.get(0).baseOffset(), chosen.get(chosen.size() - 1).nextOffset(), target.flip());
    }

    private List<IndexEntry> choose(
            LogId log, long fromOffset, long endOffsetExclusive, int maxBytes, boolean forClients) {
        List<IndexEntry> chosen = new ArrayList<>();
        long bytes = 0;
        long expected = -1;
        try (IndexCursor cursor = IndexCursor.below(database, log, endOffsetExclusive)) {
            IndexEntry entry = cursor.floor(log, fromOffset);
            if (entry != null && entry.nextOffset() <= fromOffset) {
                return chosen;
            }
            while (entry != null && entry.nextOffset() <= endOffsetExclusive) {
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
                entry = cursor.next(log);
            }
        }
        return chosen;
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

    long offsetForTime(LogId log, long timeMillis, long endOffsetExclusive) {
        return firstBatch(log, endOffsetExclusive, entry -> entry.maxCreateTimeMillis() >= timeMillis);
    }

    long retentionStart(LogId log, RetentionLimits limits, long endOffsetExclusive) {
        LogHead head = heads.head(log);
        if (head == null) {
            return endOffsetExclusive;
        }
        long stop = Math.min(endOffsetExclusive, head.end().offset());
        long start = head.state().logStart();
        try (IndexCursor cursor = IndexCursor.below(database, log, stop)) {
            IndexEntry entry = firstLive(cursor, log, start);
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

    /** The first batch that reaches above the log start. */
    static @Nullable IndexEntry firstLive(IndexCursor cursor, LogId log, long logStart) {
        IndexEntry first = cursor.floor(log, logStart);
        if (first == null) {
            return cursor.ceiling(log, logStart);
        }
        return first.nextOffset() > logStart ? first : cursor.next(log);
    }

    private long firstBatch(LogId log, long end, Predicate<IndexEntry> wanted) {
        LogHead head = heads.head(log);
        if (head == null) {
            return end;
        }
        long start = head.state().logStart();
        long stop = Math.min(end, head.end().offset());
        try (IndexCursor cursor = IndexCursor.below(database, log, stop)) {
            IndexEntry entry = firstLive(cursor, log, start);
            while (entry != null && entry.nextOffset() <= stop) {
                if (wanted.test(entry)) {
                    return Math.max(start, entry.baseOffset());
                }
                entry = cursor.next(log);
            }
        }
        return Math.max(start, Math.min(end, head.end().offset()));
    }
}
