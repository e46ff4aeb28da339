package io.thalweg.broker.rpc.keys;

import io.thalweg.broker.compaction.LogLayout;
import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.ErasureMarks;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.runtime.hosting.HostedPartitions;
import io.thalweg.broker.runtime.keys.KeyIndexes;
import io.thalweg.broker.runtime.partition.HostedPartition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.PeerKeyRequest;
import io.thalweg.proto.v1.PeerKeyResponse;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the questions of other brokers about this broker's replicas, whether they lead or follow. Thread-safe.
 *
 * @param erasedBeforeMillis as in {@code StorageUsage}
 * @param startMillis when this broker started
 * @param readers threads that may wait for the disk
 */
public record ReplicaQuestions(
        HostedPartitions hosted,
        KeyIndexes indexes,
        LongSupplier erasedBeforeMillis,
        long startMillis,
        Executor readers) {
    static boolean serves(PeerKeyRequest request) {
        return request.hasErasureAt() || request.hasListLateIndexes() || request.hasDescribeCleaning();
    }

    CompletableFuture<PeerKeyResponse> handle(PeerKeyRequest request) {
        PeerKeyResponse.Builder response = PeerKeyResponse.newBuilder();
        if (request.hasDescribeCleaning()) {
            return CompletableFuture.supplyAsync(
                    () -> response.setCleaning(cleaning(request)).build(), readers);
        }
        return request.hasErasureAt()
                ? CompletableFuture.supplyAsync(
                        () -> response.setErasure(erasure(request)).build(), readers)
                : CompletableFuture.completedFuture(
                        response.setLateIndexes(late()).build());
    }

    /** Whether the replica may store records that clients cannot read. */
    CompletableFuture<Boolean> storesDeletedRecords(PartitionId id) {
        return CompletableFuture.supplyAsync(
                () -> {
                    HostedPartition partition = hosted.get(id);
                    return partition == null || partition.reader().log().storesDeletedRecords();
                },
                readers);
    }

    private PeerKeyResponse.LateIndexes.Builder late() {
        var late = PeerKeyResponse.LateIndexes.newBuilder().setImageIndex(indexes.imageIndex());
        indexes.readiness().forEach((uid, ready) -> {
            if (!ready) {
                late.addPartitionUids(uid.value());
            }
        });
        return late;
    }

    private static PartitionId idOf(PeerKeyRequest request) {
        return new PartitionId(TopicId.fromBytes(request.getTopicId().toByteArray()), request.getPartition());
    }

    /** Without a replica, nothing counts as cleaned. */
    private PeerKeyResponse.Cleaning.Builder cleaning(PeerKeyRequest request) {
        var report = PeerKeyResponse.Cleaning.newBuilder();
        HostedPartition partition = hosted.get(idOf(request));
        if (partition != null) {
            LogicalLog log = partition.reader().log();
            report.setLogStart(log.layout().logStart())
                    .setCleanedTo(log.cleanedTo())
                    .setStableEnd(log.stableEnd());
        }
        return report;
    }

    private PeerKeyResponse.Erasure.Builder erasure(PeerKeyRequest request) {
        var report = PeerKeyResponse.Erasure.newBuilder().setErasedBeforeMillis(erasedBeforeMillis.getAsLong());
        PartitionId id = idOf(request);
        report.setDroppedMillis(hosted.droppedMillis(id, startMillis));
        HostedPartition partition = hosted.get(id);
        if (partition != null) {
            LogLayout layout = partition.reader().layout();
            long offset = request.getErasureAt();
            layout.ledger().releasedMillis(offset).ifPresent(report::setRemovedMillis);
            // This replica was made or reset after retention or a trim had passed the mark.
            if (offset >= layout.erasures().markEnd() && offset < layout.releasedBelow()) {
                report.setRemovedMillis(partition.shortener().resetMillis());
            }
            boolean cleaned = layout.erasures().cut() > offset;
            report.setIndexed(cleaned && indexes.hasRowsBefore(partition.name().uid(), offset + 1));
            report.setMarkEnd(layout.erasures().markEnd());
            RecordBatch batch = batchAt(partition.reader().log(), offset);
            if (batch != null) {
                report.setNoMark(!batch.isControl() && !batch.isErasure());
                if (batch.isErasure()) {
                    report.putMarks(id.index(), offset).putAllMarks(ErasureMarks.othersOf(batch));
                }
            }
        }
        return report;
    }

    private static @Nullable RecordBatch batchAt(LogicalLog log, long offset) {
        if (offset < log.layout().logStart() || offset >= log.layout().highWatermark()) {
            return null;
        }
        LogSlice slice = log.read(offset, 1, ByteBuffer::allocate);
        RecordBatch batch = slice.isEmpty() ? null : RecordBatch.wrap(slice.batches());
        return batch != null && batch.baseOffset() <= offset ? batch : null;
    }
}
