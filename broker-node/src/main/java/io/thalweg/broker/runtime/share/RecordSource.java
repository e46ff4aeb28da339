package io.thalweg.broker.runtime.share;

import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.SharePartition;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Topic;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log as one state sees it. Reads spans into the cache, one at a time, and adds their records to the state when
 * workers want them. Used only on the share thread.
 */
final class RecordSource {
    /** How long to wait after a read that found nothing, for example above a new leader's high watermark. */
    static final long RETRY_MILLIS = 50;

    private static final Logger LOG = LoggerFactory.getLogger(RecordSource.class);

    /** Records that come again are often far apart. */
    private static final int MAX_REREAD_BYTES = 128 << 10;

    /** How many records of an unpacked batch are added before the demand is checked again. */
    private static final int ADD_STEP = 64;

    private final LeaderContext context;
    private final ShareKey key;
    private final SharePartition partition;
    private final SpanReader reader;
    private final IndexBuilder index;
    private final CompactionCheck compaction;
    private final Runnable changed;
    private final SpanCache.Section spans;

    private ReadMode mode;
    private long retentionMillis = Long.MAX_VALUE;
    private long logStart;
    private long cleanedEnd;
    private long end;
    private long added;
    private long accountedBytes;
    private long finishedReads;
    private boolean unpacksAll;
    private long wantedOffset = Long.MAX_VALUE;
    private boolean wantsUnpacked;
    private boolean reading;
    private boolean closed;
    private long retryAtMillis = Long.MIN_VALUE;
    private @Nullable ShareException failure;

    RecordSource(LeaderContext context, ShareKey key, SharePartition partition, long leaderEpoch, Runnable changed) {
        this.context = context;
        this.key = key;
        this.partition = partition;
        this.reader = new SpanReader(context.ports.partitions(), key.partition(), leaderEpoch);
        this.index = new IndexBuilder(context, partition, reader, changed);
        this.compaction = new CompactionCheck(context, partition, reader, changed);
        this.changed = changed;
        this.spans = context.cache.newSection();
        this.mode = modeOf(partition.settings());
    }

    /** Both modes return transactional batches as they are stored, without a copy. */
    static ReadMode modeOf(ShareSettings settings) {
        return settings.readCommitted() ? ReadMode.KAFKA_COMMITTED : ReadMode.KAFKA_UNCOMMITTED;
    }

    /**
     * Follows the ends of the log and the group's isolation level.
     *
     * @throws ShareException if a read has failed
     */
    void update(PartitionPositions positions) {
        if (failure != null) {
            throw failure;
        }
        if (mode != modeOf(partition.settings())) {
            mode = modeOf(partition.settings());
            spans.clear();
        }
        if (positions.logEnd() < partition.readPosition() && positions.epochCommitted() && positions.leased()) {
            LOG.warn(
                    "The read position {} of {} is beyond the end of the log, so the group continues at offset {}.",
                    partition.readPosition(),
                    context.describe(key),
                    positions.logEnd());
            partition.rewindTo(positions.logEnd());
        }
        logStart = positions.earliest();
        end = mode.committed() ? positions.lastStableOffset() : positions.highWatermark();
        partition.removeBelow(logStart);
        followCompaction();
        followMetadata();
        promote(0);
    }

    private void followCompaction() {
        long current = context.ports.partitions().cleanedEnd(key.partition());
        if (current != cleanedEnd) {
            // A removed record must not be added from the cache after the check has passed it.
            cleanedEnd = current;
            spans.clear();
        }
        compaction.step(cleanedEnd);
    }

    private void followMetadata() {
        ClusterImage image = context.ports.image().get();
        Topic topic = image.topic(key.partition().topic());
        long millis = topic != null && topic.config().cleanupPolicy().deletes()
                ? topic.config().retentionMillis()
                : -1;
        retentionMillis = millis < 0 ? Long.MAX_VALUE : millis;
        partition.schedule().setRetentionMillis(retentionMillis);
        partition
                .schedule()
                .setExpiredEnd(topic == null || topic.config().cleanupPolicy().compacts() ? 0 : cleanedEnd);
    }

    private void promote(int wanted) {
        if (mayGrow()) {
            partition.promote(wanted, context.now());
        }
    }

    IndexBuilder index() {
        return index;
    }

    /** Why records cannot be read or indexed; empty if they can. */
    String problem() {
        return reader.problem().isEmpty() ? index.problem() : reader.problem();
    }

    long logStart() {
        return logStart;
    }

    /** Where the records end that the group may read. */
    long end() {
        return end;
    }

    /** How many records have been added to the state. */
    long added() {
        return added;
    }

    long finishedReads() {
        return finishedReads + index.finishedReads();
    }

    /** Whether a read has recently found nothing, so that nobody should wait for the next one. */
    boolean isPaused() {
        return context.millis() < retryAtMillis;
    }

    long deadlineMillis() {
        return Math.min(isPaused() ? retryAtMillis : Long.MAX_VALUE, index.deadlineMillis());
    }

    /** Sets whether the workers take single records, so that every batch is unpacked as it is read. */
    void unpackAll(boolean all) {
        unpacksAll = all;
    }

    @Nullable
    Span spanAt(long offset) {
        return spans.at(offset);
    }

    /**
     * Adds records until {@code wanted} are available, as far as they are cached, and asks for a read of the rest.
     *
     * @return whether a read is needed to continue
     */
    boolean supply(int wanted) {
        promote(wanted);
        boolean needsRead = false;
        while (!needsRead && partition.readPosition() < end && partition.wantsRecords(wanted) && mayAdd()) {
            needsRead = !addNext();
        }
        // A record that was just deferred may be due after the end of its retention.
        promote(wanted);
        return needsRead;
    }

    private boolean mayAdd() {
        return mayGrow() && !partition.schedule().awaitsKeys();
    }

    /** As {@link #supply}, but adds the records up to an offset, whether or not workers want them. */
    boolean supplyThrough(long offset) {
        while (partition.readPosition() <= Math.min(offset, end - 1) && partition.room() > 0 && mayGrow()) {
            if (partition.schedule().awaitsKeys()) {
                return index.step(1);
            }
            if (!addNext()) {
                return true;
            }
        }
        return false;
    }

    private boolean mayGrow() {
        return partition.unfinished() == 0 || !context.isMemoryExhausted(key);
    }

    boolean isStalled() {
        return partition.readPosition() < end && (partition.room() == 0 || !mayGrow());
    }

    private boolean addNext() {
        long position = partition.readPosition();
        Span span = spans.at(position);
        if (span == null) {
            want(position, false);
            return false;
        }
        Piece piece = span.pieceFrom(position);
        if (piece == null) {
            partition.skipTo(span.end());
            return true;
        }
        partition.skipTo(piece.first());
        long first = partition.readPosition();
        RecordBatch batch = piece.batch();
        if (!partition.mustUnpack(batch.maxCreateTimeMillis(), context.now())) {
            partition.addRange(
                    first, context.isMemoryExhausted(key) ? first : piece.end() - 1, batch.appendTimeMillis());
        } else if (piece.isUnpacked()) {
            addRecords(piece, first, Math.min(piece.end(), first + (context.isMemoryExhausted(key) ? 1 : ADD_STEP)));
        } else {
            want(first, true);
            return false;
        }
        added += partition.readPosition() - first;
        account();
        return true;
    }

    /** Updates the broker's total with the size of this state, and tells the state whether memory is full. */
    void account() {
        context.account(key, partition.estimatedBytes() - accountedBytes);
        accountedBytes = partition.estimatedBytes();
        partition.setMemoryFull(context.isMemoryFull(key));
    }

    private void addRecords(Piece piece, long first, long limit) {
        long appendMillis = piece.batch().appendTimeMillis();
        long retainedUntil = retainedUntil(appendMillis);
        boolean ordered = partition.settings().orderedByKey();
        for (long offset = first; offset < limit; offset++) {
            PlainRecord record = piece.damage() == null ? piece.recordAt(offset) : null;
            long hash = SharePartition.hashKey(ordered && record != null ? record.key() : null);
            long timestamp = record == null ? appendMillis : record.createTimeMillis();
            if (!partition.addRecord(offset, hash, timestamp, appendMillis, retainedUntil, context.now())) {
                return;
            }
        }
    }

    private long retainedUntil(long appendMillis) {
        return retentionMillis > Long.MAX_VALUE - Math.max(0, appendMillis)
                ? Long.MAX_VALUE
                : appendMillis + retentionMillis;
    }

    /**
     * Asks for the span at the read position or the one after it, so that the next request need not wait. Only a
     * delivery may cause this. If the end of a read did, two spans could evict each other without end.
     */
    void readAhead() {
        long next = partition.readPosition();
        if (reading || next >= end || partition.room() == 0) {
            return;
        }
        Span current = spans.at(next);
        next = current == null ? next : current.end();
        if (next < end && spans.at(next) == null) {
            want(next, false);
        }
    }

    /** Frees the spans whose records are finished. */
    void dropFinished() {
        spans.dropBelow(partition.schedule().firstNeededOffset(partition.readPosition(), context.now()));
    }

    /** Asks for a read. Of all that are asked for in a step, the one with the lowest offset is made. */
    void want(long offset, boolean unpack) {
        if (offset <= wantedOffset) {
            wantsUnpacked = unpack || (offset == wantedOffset && wantsUnpacked);
            wantedOffset = offset;
        }
    }

    /** Ends a step. If a read was asked for, another step follows when a read has finished. */
    void startRead() {
        long offset = wantedOffset;
        wantedOffset = Long.MAX_VALUE;
        if (offset == Long.MAX_VALUE || reading || isPaused()) {
            return;
        }
        reading = true;
        ReadMode readMode = mode;
        long readCleanedEnd = cleanedEnd;
        int maxBytes = Math.min(context.readBytes(), offset < partition.readPosition() ? MAX_REREAD_BYTES : 1 << 30);
        Predicate<RecordBatch> filter = unpackFilter(wantsUnpacked);
        context.read(
                () -> reader.read(offset, maxBytes, readMode, filter),
                span -> finishRead(span, readMode == mode && readCleanedEnd == cleanedEnd),
                cause -> {
                    failure = cause;
                    changed.run();
                });
    }

    private Predicate<RecordBatch> unpackFilter(boolean unpack) {
        ShareSettings settings = partition.settings();
        if (unpack || unpacksAll || settings.orderedByKey()) {
            return batch -> true;
        }
        long nowMillis = context.now().wallMillis();
        return batch -> settings.scheduled() && batch.maxCreateTimeMillis() > nowMillis;
    }

    private void finishRead(Optional<Span> span, boolean current) {
        reading = false;
        finishedReads++;
        if (span.isEmpty()) {
            retryAtMillis = context.millis() + RETRY_MILLIS;
        } else if (!closed && current) {
            spans.put(span.get());
        }
        changed.run();
    }

    void close() {
        closed = true;
        index.close();
        compaction.close();
        context.account(key, -accountedBytes);
        spans.clear();
    }
}
