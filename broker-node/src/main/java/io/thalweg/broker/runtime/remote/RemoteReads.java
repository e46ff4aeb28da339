package io.thalweg.broker.runtime.remote;

import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.TransactionalBatches;
import io.thalweg.broker.runtime.access.EpochEnd;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.tier.DamagedSegment;
import io.thalweg.broker.tier.SegmentIndex;
import io.thalweg.broker.tier.TierBlock;
import io.thalweg.broker.tier.TierDirectory;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierLog;
import io.thalweg.broker.tier.TierParts;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a broker's reads from object storage. Thread-safe, and never waits for the bucket: a miss starts a load and
 * responds {@link Refusal.Loading}, and the caller repeats the call. Every failure is {@link Refusal.TierUnavailable}.
 *
 * <p>Directories and indexes have their own cache, so that a replay neither evicts them nor delays their loads.
 */
public final class RemoteReads {
    public static final int MAX_LOADS = 32;

    /** A batch that is due this long after its append has scheduled jobs, which a queue reads again. */
    private static final long SCHEDULED_MILLIS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(RemoteReads.class);
    private static final int MAX_INDEX_LOADS = 8;
    /** How much larger a parsed directory or index is than its stored form. */
    private static final int PARSED_FACTOR = 3;

    private static final long LOG_INTERVAL_MILLIS = 10_000;

    /** How long a recovered partition waits for its producers. */
    static final long PRODUCERS_TIMEOUT_MILLIS = 60_000;

    /** The heap of a {@link TierHistory} search: a block and the result. */
    private static final int SEARCH_BYTES = 2 << 20;

    private final RemotePorts ports;
    private final LoadCache blocks;
    private final LoadCache indexes;
    private final SequentialReaders readers = new SequentialReaders();
    private final AtomicLong damagedReads = new AtomicLong();
    private volatile @Nullable Damage lastDamage;
    private volatile long logAtMillis = Long.MIN_VALUE;

    private record Key(PartitionUid uid, long baseOffset, long version, long nonce, int position) {
        Key(RemoteLog log, TierSegment segment, int position) {
            this(log.uid(), segment.baseOffset(), segment.version(), segment.nonce(), position);
        }
    }

    private record EpochKey(PartitionUid uid, long epoch, long below) {}

    private record ProducersKey(PartitionUid uid, long tierEnd) {}

    private record Damage(String message, long atMillis) {}

    /** @param cacheBytes the heap for blocks; directories and indexes get another quarter of that */
    public RemoteReads(RemotePorts ports, long cacheBytes) {
        this.ports = ports;
        this.blocks = new LoadCache(ports, cacheBytes, MAX_LOADS - MAX_INDEX_LOADS);
        this.indexes = new LoadCache(ports, cacheBytes / 4, MAX_INDEX_LOADS);
    }

    /** Keeps the blocks that do not fit into the heap in this cache. */
    public void spillTo(DiskCache disk) {
        blocks.spillTo(disk);
    }

    /**
     * Reads at least one batch, from the one that contains an offset to the end of its block at most.
     *
     * @param end a batch boundary above the offset and at most the tier end; also limits the read-ahead
     * @param memory supplies the buffer of the result
     */
    public Outcome<LogSlice> read(
            RemoteLog log, long offset, long end, int maxBytes, ReadMode mode, IntFunction<ByteBuffer> memory) {
        return attempt(log, () -> {
            CachedParts parts = new CachedParts(log);
            TierSegment segment = new TierLog(log.root(), parts).segmentAt(offset);
            TierBlock block = parts.index(segment).blockAt(offset);
            List<RecordBatch> taken = new ArrayList<>();
            long storedBytes = 0;
            int number = 0;
            boolean scheduled = false;
            for (RecordBatch batch : RecordBatches.of(parts.block(segment, block))) {
                scheduled |= batch.maxCreateTimeMillis() > batch.appendTimeMillis() + SCHEDULED_MILLIS;
                boolean aborted = block.isAborted(number++);
                if (batch.nextOffset() > offset) {
                    storedBytes += batch.length();
                    if (!taken.isEmpty() && (storedBytes > maxBytes || batch.nextOffset() > end)) {
                        break;
                    }
                    taken.add(visible(log, batch, aborted && mode.hidesAborted()));
                }
            }
            LogSlice slice = copy(taken, mode, memory);
            // A read of one byte only tests for data, and the real read follows.
            if (slice.nextOffset() == block.nextOffset() && maxBytes > 1) {
                blocks.unpin(new Key(log, segment, block.position()), !scheduled);
                parts.readAhead(
                        block.nextOffset(),
                        end,
                        readers.onFinished(log.uid(), block, ports.millis().getAsLong()));
            } else if (maxBytes > 1 && blocks.spills()) {
                blocks.unpin(new Key(log, segment, block.position()), false);
            }
            return slice;
        });
    }

    /** Whether the block of a slice that was just read has more batches. */
    public boolean continuesBlock(RemoteLog log, LogSlice slice) {
        CachedParts parts = new CachedParts(log);
        long last = slice.nextOffset() - 1;
        try {
            return parts.index(new TierLog(log.root(), parts).segmentAt(last))
                            .blockAt(last)
                            .nextOffset()
                    > slice.nextOffset();
        } catch (LoadCache.Miss | TierFailure evicted) {
            return false;
        }
    }

    /**
     * Whether the batch before a tiered offset has another leader epoch than the reader has seen there. The offset must
     * be above the log start. An additional block is loaded only if the epoch changes at a block boundary.
     */
    public Outcome<Boolean> isOtherHistory(RemoteLog log, long offset, long positionEpoch) {
        return attempt(log, () -> {
            CachedParts parts = new CachedParts(log);
            if (offset < log.root().endOffset() && parts.batchAt(offset, offset).leaderEpoch() == positionEpoch) {
                return false;
            }
            // One Gap can replace the withheld or expired batches of several epochs.
            RecordBatch previous = parts.batchAt(offset - 1, offset);
            boolean isGap = previous.isCopy() && !CopiedBatches.isContent(previous);
            return previous.leaderEpoch() != positionEpoch && !isGap && !CompactionRecords.isWithheld(previous);
        });
    }

    /** As {@link TierHistory#endOfEpoch}. */
    public Outcome<EpochEnd> endOfEpoch(RemoteLog log, long epoch, long below) {
        return search(log, new EpochKey(log.uid(), epoch, below), tier -> TierHistory.endOfEpoch(tier, epoch, below))
                .map(EpochEnd.class::cast);
    }

    /** Passes {@link TierHistory#producers} to the listener, on any thread; fewer or no rows after a timeout. */
    public void producers(RemoteLog log, Consumer<ProducerRows> listener) {
        awaitProducers(log, ports.millis().getAsLong(), new AtomicReference<>(ProducerRows.NONE), listener);
    }

    private void awaitProducers(
            RemoteLog log, long sinceMillis, AtomicReference<ProducerRows> partial, Consumer<ProducerRows> listener) {
        var key = new ProducersKey(log.uid(), log.root().endOffset());
        if (log.root().endOffset() == 0) {
            listener.accept(ProducerRows.NONE);
        } else if (search(log, key, tier -> TierHistory.producers(tier, partial::set))
                instanceof Outcome.Found<Object> found) {
            listener.accept((ProducerRows) found.value());
        } else if (ports.millis().getAsLong() - sinceMillis < PRODUCERS_TIMEOUT_MILLIS) {
            ports.later().execute(() -> awaitProducers(log, sinceMillis, partial, listener));
        } else {
            LOG.warn(
                    "Partition {} may lack some of its producers, because reading them from object storage has timed"
                            + " out. A batch that is retried from before the recovery may be stored twice.",
                    log.name());
            listener.accept(Objects.requireNonNull(partial.get()));
        }
    }

    /** Runs as one load, because the blocks of a search might not fit into the cache together. */
    private Outcome<Object> search(RemoteLog log, Object key, Function<TierLog, Object> search) {
        Supplier<Object> loader = () -> {
            TierParts parts = ports.segments().apply(log.uid());
            return search.apply(new TierLog(log.root(), parts.searching()));
        };
        return attempt(log, () -> blocks.get(new LoadCache.Load(key, SEARCH_BYTES, loader, log.wake())));
    }

    /** As {@link TierLog#offsetForTime}. */
    public Outcome<OptionalLong> offsetForTime(RemoteLog log, long timeMillis, long fromOffset) {
        return attempt(log, () -> new TierLog(log.root(), new CachedParts(log)).offsetForTime(timeMillis, fromOffset));
    }

    /** How many reads have failed because of a missing or corrupt object. */
    public long damagedReads() {
        return damagedReads.get();
    }

    /** The error of the last such read; empty if there was none within that time. */
    public String lastDamage(long withinMillis) {
        Damage last = lastDamage;
        return last == null || ports.millis().getAsLong() - last.atMillis() > withinMillis ? "" : last.message();
    }

    /** The estimated heap of the cached data and of the loads in progress. */
    public long cachedBytes() {
        return blocks.usedBytes() + indexes.usedBytes();
    }

    /** A Gap keeps the leader epoch, because a reader sends it back with its next position. */
    private static RecordBatch visible(RemoteLog log, RecordBatch batch, boolean hidden) {
        if (!hidden && !CompactionRecords.isWithheld(batch)) {
            return batch;
        }
        RecordBatch gap = hidden
                ? CopiedBatches.abortedGap(batch.baseOffset(), batch.nextOffset(), log.seed())
                : CopiedBatches.gap(batch.baseOffset(), batch.nextOffset(), log.seed());
        gap.stamp(batch.baseOffset(), batch.leaderEpoch(), 0);
        return gap;
    }

    /** A response must not keep a whole block alive after its eviction. */
    private static LogSlice copy(List<RecordBatch> batches, ReadMode mode, IntFunction<ByteBuffer> memory) {
        ByteBuffer target =
                memory.apply(batches.stream().mapToInt(RecordBatch::length).sum());
        for (RecordBatch batch : batches) {
            target.put((mode.plain() && batch.isTransactional() ? TransactionalBatches.plain(batch) : batch).bytes());
        }
        return new LogSlice(
                batches.get(0).baseOffset(), batches.get(batches.size() - 1).nextOffset(), target.flip());
    }

    private <T> Outcome<T> attempt(RemoteLog log, Supplier<T> read) {
        try {
            return new Outcome.Found<>(read.get());
        } catch (LoadCache.Miss miss) {
            return new Outcome.Refused<>(miss.refusal);
        } catch (TierFailure failure) {
            return new Outcome.Refused<>(report(log, failure));
        }
    }

    /** A failure counts only when a reader needs the object. A load alone may have been overtaken by retention. */
    private Refusal report(RemoteLog log, TierFailure failure) {
        // A trim is no remedy for a reader: it also deletes intact records, which may even be on disk.
        String cause = failure instanceof DamagedSegment damage
                ? damage.problem() + " Restore the object, or move the consumers to offset " + damage.nextOffset() + "."
                : failure.getMessage();
        String message = "Cannot read partition " + log.name() + " from object storage. " + cause;
        long now = ports.millis().getAsLong();
        if (failure.isDamage()) {
            damagedReads.incrementAndGet();
            lastDamage = new Damage(message, now);
        }
        // Kafka's clients and older consumers retry without showing the message.
        if (now >= logAtMillis) {
            logAtMillis = now + LOG_INTERVAL_MILLIS;
            LOG.warn("{}", message);
        }
        return new Refusal.TierUnavailable(message, failure.isDamage());
    }

    /** Throws {@link LoadCache.Miss} instead of waiting. */
    private final class CachedParts implements TierParts {
        private final RemoteLog log;

        CachedParts(RemoteLog log) {
            this.log = log;
        }

        @Override
        public TierDirectory directory(TierSegment segment) {
            TierSegment.Layout layout = segment.layout();
            Key key = new Key(log, segment, layout.dataBytes() + layout.indexBytes());
            return (TierDirectory) indexes.get(load(
                    key,
                    PARSED_FACTOR * layout.directoryBytes(),
                    parts -> parts.searching().directory(segment)));
        }

        @Override
        public SegmentIndex index(TierSegment segment) {
            Key key = new Key(log, segment, segment.layout().dataBytes());
            return (SegmentIndex) indexes.get(
                    load(key, PARSED_FACTOR * segment.layout().indexBytes(), parts -> parts.index(segment)));
        }

        @Override
        public ByteBuffer block(TierSegment segment, TierBlock block) {
            return ((ByteBuffer) blocks.get(load(segment, block))).duplicate();
        }

        /** The block stays pinned only if the read from the position needs it. */
        RecordBatch batchAt(long offset, long position) {
            TierSegment segment = new TierLog(log.root(), this).segmentAt(offset);
            TierBlock block = index(segment).blockAt(offset);
            ByteBuffer batches = block(segment, block);
            if (block.nextOffset() <= position) {
                blocks.unpin(new Key(log, segment, block.position()), true);
            }
            for (RecordBatch batch : RecordBatches.of(batches)) {
                if (batch.nextOffset() > offset) {
                    return batch;
                }
            }
            throw new TierFailure(TierFailure.Kind.CORRUPT, "The block of offset " + offset + " ends before it");
        }

        void readAhead(long from, long end, int blockCount) {
            try {
                TierSegment segment = null;
                long offset = from;
                for (int count = 0; count < blockCount && offset < end; count++) {
                    if (segment == null || offset >= segment.nextOffset()) {
                        segment = new TierLog(log.root(), this).segmentAt(offset);
                    }
                    TierBlock block = index(segment).blockAt(offset);
                    blocks.prefetch(load(segment, block));
                    offset = block.nextOffset();
                }
                if (segment != null && segment.nextOffset() < end) {
                    // Otherwise the read-ahead would pause for this index at the end of the segment.
                    var unused = index(new TierLog(log.root(), this).segmentAt(segment.nextOffset()));
                }
            } catch (LoadCache.Miss | TierFailure ignored) {
                // The next read continues the read-ahead, and reports a failure when it gets there.
            }
        }

        private LoadCache.Load load(TierSegment segment, TierBlock block) {
            return load(new Key(log, segment, block.position()), block.length(), parts -> parts.block(segment, block));
        }

        private LoadCache.Load load(Key key, int bytes, Function<TierParts, Object> loader) {
            return new LoadCache.Load(
                    key, bytes, () -> loader.apply(ports.segments().apply(log.uid())), log.wake());
        }
    }
}
