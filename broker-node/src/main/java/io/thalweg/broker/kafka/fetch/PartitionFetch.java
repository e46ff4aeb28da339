package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.kafka.FileRecords;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.RecordBuffers;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.rpc.RefusalMapper;
import io.thalweg.broker.rpc.fetch.ReadMemory;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.stream.FilePayload;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.FetchResponseData.PartitionData;
import thalweg.shaded.kafka.common.protocol.Errors;

/** One partition of a Fetch, and its part of the answer. For one thread at a time. */
final class PartitionFetch {

    static final int DOES_NOT_FIT = -1;

    private static final int FIRST_VERSION_WITH_ZSTD = 10;
    /** kafka-python 2.0 sends the version before this one, and would return a marker as a record. */
    private static final int FIRST_VERSION_THAT_GETS_MARKERS = 5;
    /** Reads that find control batches only, after which the client is moved on and asks again. */
    private static final int MOST_EMPTY_READS = 32;

    /**
     * What the partitions of a request share.
     *
     * @param files null if the client must get verified copies
     * @param old null if the client reads batches
     */
    record Context(
            KafkaParts parts,
            LedPartitions led,
            ReadAhead ahead,
            ReadMode mode,
            ConsumerRack rack,
            TierTurns tier,
            MissedStarts missed,
            @Nullable FileFetches files,
            @Nullable OldFetch old) {}

    private final KafkaParts parts;
    private final LedPartitions led;
    private final ReadAhead ahead;
    private final ReadMode mode;
    private final ConsumerRack rack;
    private final TierTurns tier;
    private final MissedStarts missed;
    private final @Nullable FileFetches files;
    private final @Nullable OldFetch old;
    private final SessionPartition wanted;
    private final PartitionData answer;
    private @Nullable Topic topic;
    private @Nullable PartitionId id;
    private boolean onFollower;
    private long countedTo;
    private long countedBytes;
    private int firstBatchBytes;
    /** Reported only when the fetch completes for another reason, because clients repeat a fetch without a pause. */
    private Refusal.@Nullable TierUnavailable tierFailure;

    /** The load from the disk for which the last read would have had to wait. */
    private @Nullable CompletionStage<Void> diskLoad;

    /** The end of the block from object storage that the last read has finished, if it has. */
    private long blockEnd = Long.MAX_VALUE;

    /** Where reading begins: the client's offset, or for an old client the end of the {@link EmptyRanges} there. */
    private long startOffset;

    private long leaderEpoch;

    /** Where the client stands after the answer. */
    private long nextOffset;

    /** The caller must then either {@link #resolve} or {@link #fail} it. */
    PartitionFetch(Context context, SessionPartition wanted) {
        this.parts = context.parts();
        this.led = context.led();
        this.ahead = context.ahead();
        this.mode = context.mode();
        this.rack = context.rack();
        this.tier = context.tier();
        this.missed = context.missed();
        this.files = context.files();
        this.old = context.old();
        this.wanted = wanted;
        this.startOffset = wanted.fetchOffset();
        // Clients do not accept null for the records.
        this.answer = new PartitionData()
                .setPartitionIndex(wanted.key().index())
                .setHighWatermark(-1)
                .setRecords(new RecordBuffers());
        this.countedTo = wanted.fetchOffset();
        this.nextOffset = wanted.fetchOffset();
    }

    void resolve(Topic found) {
        try {
            id = LedPartitions.partition(found, wanted.key().index());
            topic = found;
            if (files != null) {
                files.onRequested(id, wanted.fetchOffset());
            }
        } catch (LedPartitions.Refused e) {
            fail(e.error());
        }
    }

    /** Whether the partition exists, and the client could read it when the request arrived. */
    boolean isResolved() {
        return id != null;
    }

    /** Only if it {@link #isResolved}. */
    PartitionId id() {
        return Objects.requireNonNull(id);
    }

    /** Only if it {@link #isResolved}. */
    Topic topic() {
        return Objects.requireNonNull(topic);
    }

    SessionPartition wanted() {
        return wanted;
    }

    PartitionData answer() {
        return answer;
    }

    boolean hasFailed() {
        return answer.errorCode() != Errors.NONE.code();
    }

    void fail(Errors error) {
        answer.setErrorCode(error.code()).setPreferredReadReplica(KafkaIds.UNKNOWN);
    }

    /** Whether the response sends the client to a follower. */
    boolean isRedirected() {
        return answer.preferredReadReplica() >= 0;
    }

    private boolean redirects(PartitionPositions positions) {
        if (!isRedirected() && positions.leading()) {
            BrokerId follower = rack.redirect(id(), wanted.fetchOffset());
            if (follower != null) {
                answer.setPreferredReadReplica(follower.value());
            }
        }
        return isRedirected();
    }

    /** After {@link #fill}: whether the response for this offset can only change with a wake-up of the partition. */
    boolean isUpToDate() {
        long offset = wanted.fetchOffset();
        return !hasFailed() && !isRedirected() && offset >= reportedEnd() && offset <= answer.highWatermark();
    }

    /** After {@link #fill}: a follower that has not learned of the commit during the whole wait gives up. */
    void failIfFollowerLags() {
        if (!hasFailed() && onFollower && wanted.fetchOffset() > answer.highWatermark()) {
            fail(Errors.OFFSET_NOT_AVAILABLE);
        }
    }

    /** How many bytes wait for the client, counted no further than that. Up to 1 it reads nothing from the disk. */
    long available(int enough) {
        try {
            PartitionPositions positions = positions();
            if (redirects(positions)) {
                return 0;
            }
            long end = Isolation.end(positions, mode);
            if (enough <= 1) {
                return startOffset < end && !awaitsTier() ? 1 : 0;
            }
            countedTo = Math.max(countedTo, startOffset);
            if (countedTo < end && countedBytes < enough) {
                CommittedBatches read = read(countedTo, enough, ByteBuffer::allocate);
                if (read == null) {
                    return countedBytes;
                }
                countedTo = read.nextOffset();
                // What did not fit into the read is more than was asked for.
                countedBytes += countedTo < end ? enough : read.bytes();
            }
            return countedBytes;
        } catch (LedPartitions.Refused e) {
            fail(e.error());
            return 0;
        }
    }

    boolean readsTier() {
        return isResolved() && !hasFailed() && isInTier(startOffset);
    }

    private boolean isInTier(long offset) {
        return offset < parts.partitions().localStart(id()).orElse(0);
    }

    private boolean awaitsTier() throws LedPartitions.Refused {
        return isInTier(startOffset) && read(startOffset, 1, ByteBuffer::allocate) == null;
    }

    /** The stored size of the batch that the client gets next; 0 if there is none. */
    int firstBatchBytes() {
        if (firstBatchBytes == 0 && !hasFailed() && available(1) > 0) {
            try {
                CommittedBatches first = read(startOffset, 1, ByteBuffer::allocate);
                firstBatchBytes = first == null ? 0 : first.bytes();
            } catch (LedPartitions.Refused e) {
                fail(e.error());
            }
        }
        return firstBatchBytes;
    }

    /**
     * Fills the answer in. If it gets {@link FileRecords}, the caller must release their payload.
     *
     * @param room what the whole answer may still take
     * @param isFirst whether the answer has no records yet; then it gets a batch of any size
     * @return the bytes of the records, or {@link #DOES_NOT_FIT}
     */
    int fill(int room, boolean isFirst, short version, ReadMemory memory) {
        diskLoad = null;
        try {
            PartitionPositions positions = positions();
            long offset = startOffset;
            long end = reportEnds(positions);
            if (redirects(positions) || offset >= end || room <= 0) {
                return 0;
            }
            int maxBytes = Math.max(1, Math.min(room, wanted.maxBytes()));
            boolean readsZstd = version >= FIRST_VERSION_WITH_ZSTD;
            var range = new EarlyRead.Range(id(), offset, maxBytes, mode);
            // A read-ahead exists only if this read is skipped, so it is rarely wasted.
            KafkaFileBatches inFiles = files == null ? null : files.open(range, readsZstd);
            if (inFiles != null) {
                return fill(inFiles, isFirst ? Integer.MAX_VALUE : room);
            }
            KafkaBatches batches = new KafkaBatches(topic().name(), offset, maxBytes, readsZstd, old);
            CommittedBatches early = ahead.take(range, positions.leaderEpoch(), memory);
            if (early != null) {
                batches.add(early);
            }
            collect(batches, end, maxBytes, version, memory);
            if (old != null) {
                // The messages are copies without headers, so the size of the response does not bound this memory.
                memory.close();
            }
            int bytes = batches.buffers().sizeInBytes();
            if (!isFirst && bytes > room) {
                return DOES_NOT_FIT;
            }
            nextOffset = batches.sentEnd();
            if (nextOffset >= blockEnd) {
                tier.endTurn(id());
            }
            if (!batches.isEmpty()) {
                // More may have been committed since the positions were looked at.
                reportEnds(positions());
            }
            if (files != null && !batches.suitSendfile()) {
                files.onUnsuitable(id());
            }
            answer.setRecords(batches.buffers());
            parts.listener().onFetched(topic().id(), batches.records(), bytes);
            if (batches.convertedRecords() > 0) {
                parts.listener().onConverted(batches.convertedRecords(), true);
            }
            return bytes;
        } catch (LedPartitions.Refused e) {
            fail(e.error());
        } catch (MalformedBatchException e) {
            parts.listener().onError(ErrorReason.ERROR_REASON_CORRUPT_BATCH);
            fail(Errors.CORRUPT_MESSAGE);
        }
        return 0;
    }

    private int fill(KafkaFileBatches batches, int room) throws LedPartitions.Refused {
        var payload =
                new FilePayload(batches, parts.data().fileMoves(), parts.data().memory());
        try {
            if (batches.length() > room) {
                return DOES_NOT_FIT;
            }
            // More may have been committed since the positions were looked at.
            reportEnds(positions());
            nextOffset = batches.nextOffset();
            parts.listener().onFetched(topic().id(), batches.records(), batches.length());
            Objects.requireNonNull(files)
                    .onSent(new SuspectRanges.Range(
                            id(), wanted.fetchOffset(), nextOffset, batches.storedBytes(), mode));
            answer.setRecords(new FileRecords(payload.retain()));
            return batches.length();
        } finally {
            payload.release();
        }
    }

    /** Puts the partition's offsets into the response, and returns the offset up to which the client may read. */
    private long reportEnds(PartitionPositions positions) {
        // Whoever stands among the control batches at the end is at the end.
        long end = Math.max(positions.recordsEnd(), Math.min(wanted.fetchOffset(), positions.highWatermark()));
        answer.setHighWatermark(end)
                .setLastStableOffset(Math.min(end, positions.lastStableOffset()))
                .setLogStartOffset(positions.logStart());
        return reportedEnd();
    }

    private long reportedEnd() {
        return mode.committed() ? answer.lastStableOffset() : answer.highWatermark();
    }

    /** Whether the answer moves the client on. */
    boolean wasServed() {
        return nextOffset > wanted.fetchOffset();
    }

    /** What to read ahead; null at the end, in the tier, for {@code sendfile}, or if the batches exceed the limit. */
    EarlyRead.@Nullable Range rest() {
        if (files != null && isResolved() && files.attemptsNext(id())) {
            return null;
        }
        boolean oversized = answer.records().sizeInBytes() > wanted.maxBytes();
        return hasFailed() || isRedirected() || oversized || nextOffset >= reportedEnd() || isInTier(nextOffset)
                ? null
                : new EarlyRead.Range(id(), nextOffset, Math.max(1, wanted.maxBytes()), mode);
    }

    private void collect(KafkaBatches batches, long end, int maxBytes, short version, IntFunction<ByteBuffer> memory)
            throws LedPartitions.Refused {
        for (int reads = 0; batches.isEmpty() && batches.nextOffset() < end && reads < MOST_EMPTY_READS; reads++) {
            CommittedBatches read = read(batches.nextOffset(), maxBytes, memory);
            if (read == null) {
                break;
            }
            batches.add(read);
            if (read.nextOffset() == blockEnd) {
                break;
            }
        }
        if (tierFailure != null && batches.nextOffset() <= startOffset) {
            throw led.refused(RefusalMapper.failure(tierFailure, id(), parts.hints()));
        }
        if (batches.isEmpty() && batches.nextOffset() > startOffset) {
            long next = Math.min(batches.nextOffset(), end);
            if (old != null) {
                old.emptyRanges().add(rangeStart(), next);
                if (next >= blockEnd) {
                    tier.endTurn(id());
                }
            } else if (mode.committed() || (next == end && version >= FIRST_VERSION_THAT_GETS_MARKERS)) {
                batches.skipByMarkerTo(next);
            } else {
                batches.skipTo(next);
            }
        }
    }

    /** After {@link #fill}: the load from the disk that kept it from returning records, or null. */
    @Nullable
    CompletionStage<Void> diskLoad() {
        return diskLoad;
    }

    /** Returns null if object storage or the disk has not supplied the batches. */
    private @Nullable CommittedBatches read(long offset, int maxBytes, IntFunction<ByteBuffer> memory)
            throws LedPartitions.Refused {
        boolean tiered = isInTier(offset);
        if (tiered && !tier.window().admits(id())) {
            return null;
        }
        Outcome<CommittedBatches> outcome =
                parts.partitions().read(id(), offset, OptionalLong.empty(), maxBytes, memory, mode);
        if (outcome instanceof Outcome.Refused<CommittedBatches> refused
                && refused.refusal() instanceof Refusal.ByTier) {
            tier.window().onRefused(id(), refused.refusal());
            if (refused.refusal() instanceof Refusal.TierUnavailable failure) {
                tierFailure = failure;
            } else if (refused.refusal() instanceof Refusal.Loading loading && !isInTier(offset)) {
                // A connection has one read-ahead, which therefore identifies the reader.
                loading.awaitedBy().accept(ahead);
                diskLoad = loading.progress();
            }
            return null;
        }
        if (outcome instanceof Outcome.Refused<CommittedBatches>(Refusal.OffsetOutOfRange range)) {
            missed.onFetch(id(), range.offset() < range.logStart());
        }
        CommittedBatches found = led.found(outcome, id());
        blockEnd = tiered && !found.midBlock() ? found.nextOffset() : Long.MAX_VALUE;
        return found;
    }

    /** Only a leader that surely leads says that an offset is beyond the log: a newer one's may be longer. */
    private PartitionPositions positions() throws LedPartitions.Refused {
        long offset = wanted.fetchOffset();
        int index = wanted.key().index();
        PartitionPositions positions = mode.allowsFollower()
                ? led.replicaPositions(topic(), index, wanted.leaderEpoch(), offset)
                : led.positions(topic(), index, wanted.leaderEpoch());
        onFollower = !positions.leading();
        missed.onFetch(positions.partition(), offset < positions.logStart());
        if (offset < positions.logStart()
                || offset > positions.logEnd() && positions.epochCommitted() && positions.leased()) {
            throw new LedPartitions.Refused(Errors.OFFSET_OUT_OF_RANGE);
        }
        if (old != null) {
            leaderEpoch = positions.leaderEpoch();
            startOffset = old.emptyRanges().end(rangeStart());
        }
        return positions;
    }

    private EmptyRanges.Start rangeStart() {
        return new EmptyRanges.Start(id(), leaderEpoch, wanted.fetchOffset());
    }
}
