package io.thalweg.broker.rpc.fetch;

import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.NativeConversion;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.metadata.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Stands between the log and native readers, which must never get Kafka records unasked: the client of the first
 * release would take them for protobuf. For reader threads, whose number bounds how much is converted at once.
 */
final class NativeBatches {

    private NativeBatches() {}

    static ReadMode mode(boolean readUncommitted) {
        return readUncommitted ? ReadMode.UNCOMMITTED : ReadMode.COMMITTED;
    }

    static boolean needConversion(CommittedBatches stored) {
        for (ByteBuffer buffer : stored.batches()) {
            if (RecordBatches.anyWithKafkaRecords(buffer)) {
                return true;
            }
        }
        return false;
    }

    /** Replaces the erasure marks of other partitions' keys with gaps, in new memory. Null if there is none. */
    static @Nullable CommittedBatches withoutMarks(CommittedBatches stored, PartitionId partition) {
        boolean found = false;
        for (ByteBuffer buffer : stored.batches()) {
            found |= RecordBatches.anyInheritedMark(buffer);
        }
        if (!found) {
            return null;
        }
        List<ByteBuffer> visible = new ArrayList<>();
        for (ByteBuffer buffer : stored.batches()) {
            for (RecordBatch batch : RecordBatches.of(buffer)) {
                boolean hidden = batch.isInheritedMark();
                visible.add(
                        (hidden ? CopiedBatches.gapFor(batch, batch.baseOffset(), seed(partition)) : batch).bytes());
            }
        }
        var bytes = ByteBuffer.allocate(
                visible.stream().mapToInt(ByteBuffer::remaining).sum());
        visible.forEach(bytes::put);
        return stored.with(List.of(bytes.flip()), stored.nextOffset());
    }

    private static BatchSeed seed(PartitionId partition) {
        UUID topic = partition.topic().value();
        return new BatchSeed(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), partition.index());
    }

    /**
     * What was read, or the begin of it, as protobuf batches in new memory.
     *
     * @param offset and {@code maxBytes} as they were asked for
     */
    static CommittedBatches convert(
            CommittedBatches stored, PartitionId partition, long offset, int maxBytes, RequestListener listener) {
        var conversion = new NativeConversion(seed(partition), offset, maxBytes, stored.bytes());
        addAll(stored, conversion);
        listener.onConverted(conversion.convertedRecords(), false);
        return stored.with(List.of(conversion.batches()), conversion.nextOffset());
    }

    private static void addAll(CommittedBatches stored, NativeConversion conversion) {
        for (ByteBuffer buffer : stored.batches()) {
            for (RecordBatch batch : RecordBatches.of(buffer)) {
                if (!conversion.add(batch)) {
                    return;
                }
            }
        }
    }
}
