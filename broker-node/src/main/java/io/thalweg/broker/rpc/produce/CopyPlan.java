package io.thalweg.broker.rpc.produce;

import io.thalweg.broker.record.BatchProblem;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.BatchValidator;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.KafkaBatchValidator;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.SharedBytes;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.proto.v1.CopyBatchesRequest;
import io.thalweg.proto.v1.CopyBatchesResponse;
import io.thalweg.proto.v1.ErrorReason;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The appends that one {@code CopyBatches} request comes to. Each depends on the one before it. Pure. */
final class CopyPlan {

    /** The appends that may be uncommitted at a time, and the limit of a small request. */
    static final int MOST_APPENDS = 2_048;

    private static final int MAX_BATCH_BYTES =
            TopicConfig.MAX_MESSAGE_BYTES_LIMIT + KafkaBatchValidator.MAX_EXCESS_BYTES;
    private static final int TIMEOUT_MILLIS = 30_000;

    private final PartitionId partition;
    private final BatchSeed seed;
    private final List<AppendRequest> appends = new ArrayList<>();
    private final int maxAppends;
    private long logEnd;
    private int batches;

    private CopyPlan(PartitionId partition, long logEnd, int maxAppends) {
        this.maxAppends = maxAppends;
        this.partition = partition;
        this.seed = BatchIntake.seed(partition);
        this.logEnd = logEnd;
    }

    static CopyPlan of(PartitionId partition, CopyBatchesRequest request) throws RejectedException {
        return of(partition, request, MOST_APPENDS);
    }

    static CopyPlan of(PartitionId partition, CopyBatchesRequest request, int maxAppends) throws RejectedException {
        if (request.getExpectedLogEnd() < 0 || request.getExpectedLogEnd() > Long.MAX_VALUE / 2) {
            throw new RejectedException(Failure.invalid("expected_log_end is not a valid offset."));
        }
        if (request.getSourceTopicId().size() != 2 * Long.BYTES) {
            throw new RejectedException(Failure.invalid("source_topic_id must have 16 bytes."));
        }
        if (request.getFillTimeMillis() < 0) {
            throw new RejectedException(Failure.invalid("fill_time_millis must not be negative."));
        }
        ByteBuffer id = request.getSourceTopicId().asReadOnlyByteBuffer();
        var source = new BatchSeed(id.getLong(), id.getLong(), partition.index());
        var plan = new CopyPlan(partition, request.getExpectedLogEnd(), maxAppends);
        try {
            plan.copy(RecordBatches.of(SharedBytes.buffer(request.getBatches())), source, request.getFromOffset());
        } catch (MalformedBatchException e) {
            throw corrupt(new BatchProblem(BatchProblem.Cause.LENGTH_MISMATCH, String.valueOf(e.getMessage())));
        }
        plan.fillTo(request.getFillTo(), request.getFillTimeMillis());
        return plan;
    }

    private void copy(RecordBatches originals, BatchSeed source, long fromOffset) throws RejectedException {
        long sourceEnd = 0;
        for (RecordBatch original : originals) {
            if (BatchValidator.validateFetched(original, source, MAX_BATCH_BYTES) instanceof BatchProblem problem) {
                throw corrupt(problem);
            }
            if (original.baseOffset() < sourceEnd) {
                throw new RejectedException(Failure.invalid("The batches are not in offset order."));
            }
            if (original.nextOffset() <= fromOffset) {
                throw new RejectedException(Failure.invalid("from_offset is beyond the first batch."));
            }
            sourceEnd = original.nextOffset();
            fillTo(Math.max(fromOffset, original.baseOffset()), 0);
            if (appends.size() == maxAppends) {
                return;
            }
            add(
                    original.baseOffset() < fromOffset
                            ? CopiedBatches.copyFrom(fromOffset, original, seed)
                            : CopiedBatches.copy(original, seed));
            batches++;
        }
    }

    private void fillTo(long offset, long appendTimeMillis) {
        while (logEnd < offset && appends.size() < maxAppends) {
            add(CopiedBatches.wideGap(logEnd, offset, seed, appendTimeMillis));
        }
    }

    private void add(RecordBatch batch) {
        RecordBatch before =
                appends.isEmpty() ? null : appends.get(appends.size() - 1).batch();
        appends.add(new AppendRequest(partition, batch, Acks.ALL, OptionalLong.of(logEnd), TIMEOUT_MILLIS, before));
        logEnd += batch.lastOffsetDelta() + 1L;
    }

    private static RejectedException corrupt(BatchProblem problem) {
        return new RejectedException(new Failure(
                ErrorReason.ERROR_REASON_CORRUPT_BATCH,
                problem.message(),
                Map.of("cause", problem.cause().name())));
    }

    List<AppendRequest> appends() {
        return appends;
    }

    /** What to say when all appends are committed. */
    CopyBatchesResponse answer() {
        return CopyBatchesResponse.newBuilder()
                .setLogEnd(logEnd)
                .setBatches(batches)
                .build();
    }
}
