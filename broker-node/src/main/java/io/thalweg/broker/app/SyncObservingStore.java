package io.thalweg.broker.app;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.DoubtedClock;
import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.ReclaimControl;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.record.LogId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A store that tracks how far it is synced and which writes and syncs are running, for the heartbeats. */
final class SyncObservingStore implements LogStore {

    private final LogStore store;
    private final AtomicLong operations = new AtomicLong();
    private final Set<Long> running = ConcurrentHashMap.newKeySet();
    private volatile long syncedSequence;

    SyncObservingStore(LogStore store) {
        this.store = store;
    }

    /** Returns the highest sequence that is known to be durable. */
    long syncedSequence() {
        return syncedSequence;
    }

    /** Returns the number of the oldest running write or sync, or 0 if none is running. */
    long oldestOperation() {
        return running.stream().min(Long::compare).orElse(0L);
    }

    private Long begin() {
        Long operation = operations.incrementAndGet();
        running.add(operation);
        return operation;
    }

    @Override
    public List<StoredLog> recover() {
        List<StoredLog> recovered = store.recover();
        syncedSequence = store.writtenSequence();
        return recovered;
    }

    @Override
    public void write(LogChanges changes) {
        Long operation = begin();
        try {
            store.write(changes);
        } finally {
            running.remove(operation);
        }
    }

    @Override
    public long writtenSequence() {
        return store.writtenSequence();
    }

    @Override
    public long sync() {
        Long operation = begin();
        try {
            long synced = store.sync();
            syncedSequence = synced;
            return synced;
        } finally {
            running.remove(operation);
        }
    }

    @Override
    public LogSlice read(LogId log, long fromOffset, long endOffsetExclusive, int maxBytes) {
        return store.read(log, fromOffset, endOffsetExclusive, maxBytes);
    }

    @Override
    public LogSlice read(
            LogId log, long fromOffset, long endOffsetExclusive, int maxBytes, IntFunction<ByteBuffer> memory) {
        return store.read(log, fromOffset, endOffsetExclusive, maxBytes, memory);
    }

    @Override
    public LogSlice readForClients(
            LogId log, long fromOffset, long endOffsetExclusive, int maxBytes, IntFunction<ByteBuffer> memory) {
        return store.readForClients(log, fromOffset, endOffsetExclusive, maxBytes, memory);
    }

    @Override
    public @Nullable BatchFiles openFiles(LogId log, long fromOffset, long endOffsetExclusive, int maxBytes) {
        return store.openFiles(log, fromOffset, endOffsetExclusive, maxBytes);
    }

    @Override
    public LogSlice readCached(
            LogId log,
            long fromOffset,
            long endOffsetExclusive,
            int maxBytes,
            IntFunction<ByteBuffer> memory,
            boolean forClients) {
        return store.readCached(log, fromOffset, endOffsetExclusive, maxBytes, memory, forClients);
    }

    @Override
    public void outline(LogId log, long fromOffset, long endOffsetExclusive, Predicate<BatchOutline> visitor) {
        store.outline(log, fromOffset, endOffsetExclusive, visitor);
    }

    @Override
    public long bytesBelow(LogId log, long offset) {
        return store.bytesBelow(log, offset);
    }

    @Override
    public OptionalLong chainAt(LogId log, long offset) {
        return store.chainAt(log, offset);
    }

    @Override
    public long offsetForTime(LogId log, long timeMillis, long fromOffset, long endOffsetExclusive) {
        return store.offsetForTime(log, timeMillis, fromOffset, endOffsetExclusive);
    }

    @Override
    public long retentionStart(LogId log, RetentionLimits limits, long endOffsetExclusive) {
        return store.retentionStart(log, limits, endOffsetExclusive);
    }

    @Override
    public long knownTimeMillis() {
        return store.knownTimeMillis();
    }

    @Override
    public void noteTime(long millis) {
        store.noteTime(millis);
    }

    @Override
    public DoubtedClock doubtedClock() {
        return store.doubtedClock();
    }

    @Override
    public void noteDoubt(DoubtedClock clock) {
        store.noteDoubt(clock);
    }

    @Override
    public long sizeBytes(LogId log) {
        return store.sizeBytes(log);
    }

    @Override
    public byte @Nullable [] value(LogId log, byte table, byte[] key) {
        return store.value(log, table, key);
    }

    @Override
    public void scan(LogId log, byte table, byte[] keyPrefix, byte[] firstKey, RowVisitor visitor) {
        store.scan(log, table, keyPrefix, firstKey, visitor);
    }

    @Override
    public long reclaim(ReclaimControl control) {
        return store.reclaim(control);
    }

    @Override
    public void separate(ReclaimControl control) {
        store.separate(control);
    }

    @Override
    public void close() {
        store.close();
    }
}
