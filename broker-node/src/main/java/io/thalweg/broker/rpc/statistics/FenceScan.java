package io.thalweg.broker.rpc.statistics;

import io.thalweg.broker.coordinator.SplitGate.Fence;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.group.GroupAccess;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.proto.v1.CountRecordsRequest;
import io.thalweg.proto.v1.CountRecordsResponse;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a record between a group's position and a fence. Counts of records are estimates in places, so it reads the
 * log. A scan through a large aborted transaction takes several calls. For one thread, which may wait for the disk.
 */
final class FenceScan {
    private static final int FIRST_READ_BYTES = 4 << 10;
    private static final int READ_BYTES = 1 << 20;
    private static final int MAX_READS = 32;
    private static final int MAX_UNFINISHED = 1_024;

    private record Start(PartitionId partition, long leaderEpoch, long offset) {}

    private final PartitionAccess partitions;

    /** Up to where the scans that were interrupted have found no record. */
    private final Map<Start, Long> unfinished = new LinkedHashMap<>();

    FenceScan(PartitionAccess partitions) {
        this.partitions = partitions;
    }

    CountRecordsResponse.Fence answer(
            @Nullable Partition partition, long position, CountRecordsRequest.Fence fence, GroupAccess groups) {
        var answer = CountRecordsResponse.Fence.newBuilder().setEnd(-1);
        if (partition != null && fence.hasClientId() && fence.getOffset() < 0) {
            groups.handOvers().expect(partition.id(), fence.getClientId(), position);
        }
        if (partition == null
                || !(partitions.positions(partition.id()) instanceof Outcome.Found<PartitionPositions> found)
                || !found.value().leading()
                || !found.value().knowsEnd()) {
            return answer.build();
        }
        return answer.setStart(found.value().earliest())
                .setEnd(Math.min(found.value().recordsEnd(), found.value().lastStableOffset()))
                .setReadsBelow(fence.hasClientId()
                        && groups.fetches()
                                .readsBelow(new Fence(partition.id(), fence.getOffset()), fence.getClientId()))
                .setDrained(fence.getOffset() >= 0 && isDrained(found.value(), position, fence.getOffset()))
                .build();
    }

    /** False also if this broker must load data first. Open transactions count. */
    private boolean isDrained(PartitionPositions positions, long position, long fence) {
        PartitionId partition = positions.partition();
        var start = new Start(partition, positions.leaderEpoch(), Math.max(position, positions.earliest()));
        long offset = unfinished.getOrDefault(start, start.offset());
        for (int reads = 0; offset < fence && reads < MAX_READS; reads++) {
            int bytes = reads == 0 ? FIRST_READ_BYTES : READ_BYTES;
            Outcome<CommittedBatches> read = partitions.read(
                    partition, offset, OptionalLong.empty(), bytes, ByteBuffer::allocate, ReadMode.UNABORTED);
            if (!(read instanceof Outcome.Found<CommittedBatches> data)
                    || data.value().nextOffset() <= offset
                    || hasRecord(data.value(), offset, fence)) {
                break;
            }
            offset = data.value().nextOffset();
        }
        if (offset > start.offset() && offset < fence) {
            if (unfinished.size() >= MAX_UNFINISHED) {
                unfinished.remove(unfinished.keySet().iterator().next());
            }
            unfinished.put(start, offset);
        }
        return offset >= fence;
    }

    private static boolean hasRecord(CommittedBatches read, long from, long fence) {
        for (ByteBuffer buffer : read.batches()) {
            for (RecordBatch batch : RecordBatches.of(buffer)) {
                boolean overlaps = batch.nextOffset() > from && batch.baseOffset() < fence;
                if (overlaps
                        && !batch.isControl()
                        && !batch.isInheritedMark()
                        && (!batch.isSparse() || hasRecord(batch, from, fence))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean hasRecord(RecordBatch sparse, long from, long fence) {
        try (RecordWalk walk = RecordWalk.of(sparse)) {
            while (walk.next()) {
                if (walk.offset() >= from) {
                    return walk.offset() < fence;
                }
            }
            return false;
        } catch (MalformedBatchException e) {
            return true;
        }
    }
}
