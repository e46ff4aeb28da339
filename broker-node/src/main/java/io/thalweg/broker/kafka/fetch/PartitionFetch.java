package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.RecordBuffers;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.rpc.fetch.ReadMemory;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.ErrorReason;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.FetchRequestData.FetchPartition;
import thalweg.shaded.kafka.common.message.FetchResponseData.PartitionData;
import thalweg.shaded.kafka.common.protocol.Errors;

/** One partition of a Fetch, and its part of the answer. For one thread at a time. */
final class PartitionFetch {

    static final int DOES_NOT_FIT = -1;

    private static final int FIRST_VERSION_WITH_ZSTD = 10;
    /** Reads that find control batches only, after which the client is moved on and asks again. */
    private static final int MOST_EMPTY_READS = 32;

    private final KafkaParts parts;
    private final LedPartitions led;
    private final ReadAhead ahead;
    private final ReadMode mode;
    private final Topic topic;
    private final FetchPartition wanted;
    private final PartitionData answer;
    private long countedTo;
    private long countedBytes;

    /** Where the client stands after the answer. */
    private long nextOffset;

    PartitionFetch(
            KafkaParts parts,
            ReadAhead ahead,
            ReadMode mode,
            Topic topic,
            FetchPartition wanted,
            PartitionData answer) {
        this.parts = parts;
        this.led = new LedPartitions(parts);
        this.ahead = ahead;
        this.mode = mode;
        this.topic = topic;
        this.wanted = wanted;
        this.answer = answer;
        this.countedTo = wanted.fetchOffset();
        this.nextOffset = wanted.fetchOffset();
    }

    /** The answer of a partition without records; clients take no null there. */
    static PartitionData emptyAnswer(int index) {
        return new PartitionData().setPartitionIndex(index).setHighWatermark(-1).setRecords(new RecordBuffers());
    }

    /** Only for one that has not failed. */
    PartitionId id() {
        return new PartitionId(topic.id(), wanted.partition());
    }

    Topic topic() {
        return topic;
    }

    PartitionData answer() {
        return answer;
    }

    boolean hasFailed() {
        return answer.errorCode() != Errors.NONE.code();
    }

    void fail(Errors error) {
        answer.setErrorCode(error.code());
    }

    /** How many bytes wait for the client, counted no further than that. Up to 1 it reads nothing. */
    long available(int enough) {
        try {
            long end = Isolation.end(positions(), mode);
            if (enough <= 1) {
                return wanted.fetchOffset() < end ? 1 : 0;
            }
            if (countedTo < end && countedBytes < enough) {
                CommittedBatches read = read(countedTo, enough, ByteBuffer::allocate);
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

    /**
     * Fills the answer in.
     *
     * @param room what the whole answer may still take
     * @param isFirst whether the answer has no records yet; then it gets a batch of any size
     * @return the bytes of the records, or {@link #DOES_NOT_FIT}
     */
    int fill(int room, boolean isFirst, short version, ReadMemory memory) {
        try {
            PartitionPositions positions = positions();
            long offset = wanted.fetchOffset();
            long end = reportEnds(positions);
            if (offset >= end || room <= 0) {
                return 0;
            }
            int maxBytes = Math.max(1, Math.min(room, wanted.partitionMaxBytes()));
            KafkaBatches batches = new KafkaBatches(offset, maxBytes, version >= FIRST_VERSION_WITH_ZSTD);
            CommittedBatches early =
                    ahead.take(new EarlyRead.Range(id(), offset, maxBytes, mode), positions.leaderEpoch(), memory);
            if (early != null) {
                batches.add(early);
            }
            collect(batches, end, maxBytes, memory);
            int bytes = batches.buffers().sizeInBytes();
            if (!isFirst && bytes > room) {
                return DOES_NOT_FIT;
            }
            nextOffset = batches.sentEnd();
            if (!batches.isEmpty()) {
                // More may have been committed since the positions were looked at.
                reportEnds(positions());
            }
            answer.setRecords(batches.buffers());
            parts.listener().onFetched(topic.id(), batches.records(), bytes);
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

    /** What the client will ask for next; null at the end, or if the batches are larger than it asks for. */
    EarlyRead.@Nullable Range rest() {
        boolean oversized = answer.records().sizeInBytes() > wanted.partitionMaxBytes();
        return hasFailed() || oversized || nextOffset >= reportedEnd()
                ? null
                : new EarlyRead.Range(id(), nextOffset, Math.max(1, wanted.partitionMaxBytes()), mode);
    }

    private void collect(KafkaBatches batches, long end, int maxBytes, IntFunction<ByteBuffer> memory)
            throws LedPartitions.Refused {
        for (int reads = 0; batches.isEmpty() && batches.nextOffset() < end && reads < MOST_EMPTY_READS; reads++) {
            batches.add(read(batches.nextOffset(), maxBytes, memory));
        }
        if (batches.isEmpty() && batches.nextOffset() > wanted.fetchOffset()) {
            long next = Math.min(batches.nextOffset(), end);
            if (mode.committed()) {
                batches.skipByMarkerTo(next);
            } else {
                batches.skipTo(next);
            }
        }
    }

    private CommittedBatches read(long offset, int maxBytes, IntFunction<ByteBuffer> memory)
            throws LedPartitions.Refused {
        return led.found(parts.partitions().read(id(), offset, OptionalLong.empty(), maxBytes, memory, mode), id());
    }

    /** Only a leader that surely leads says that an offset is beyond the log: a newer one's may be longer. */
    private PartitionPositions positions() throws LedPartitions.Refused {
        PartitionPositions positions = led.positions(topic, wanted.partition(), wanted.currentLeaderEpoch());
        long offset = wanted.fetchOffset();
        if (offset < positions.logStart()
                || offset > positions.logEnd() && positions.epochCommitted() && positions.leased()) {
            throw new LedPartitions.Refused(Errors.OFFSET_OUT_OF_RANGE);
        }
        return positions;
    }
}
