package io.thalweg.broker.rpc.produce;

import com.google.protobuf.ByteString;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.authorization.TopicCheck;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TierSource;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.ProduceRequest;
import io.thalweg.proto.v1.ProduceResponse;
import io.thalweg.proto.v1.Record;
import io.thalweg.proto.v1.RecordSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Serves a unary {@code Produce} with plain records on any broker: chooses partitions if the client leaves that to the
 * broker, builds the batches for each, and forwards them. All are validated before any is sent. Thread-safe.
 */
final class RoutedProduce {
    private static final int ANY_PARTITION = -1;
    private static final int MAX_RECORDS = 10_000;

    private final ProduceParts parts;
    private final BatchIntake intake;
    private final Forwarder forwarder;
    private final LongSupplier wallMillis;
    private final Batching batching;
    private final PartitionChoice partitions = new PartitionChoice();

    RoutedProduce(ProduceParts parts, Forwarder forwarder, LongSupplier wallMillis, Batching batching) {
        this.batching = batching;
        this.parts = parts;
        this.intake = new BatchIntake(parts.view(), wallMillis);
        this.forwarder = forwarder;
        this.wallMillis = wallMillis;
    }

    /**
     * Whether the call is for this class. Any other client tracks the leaders, and needs {@code NOT_LEADER} to learn
     * that one has moved.
     */
    boolean serves(ProduceCall call) {
        return call.request().hasRecords()
                && !call.batch().hasRemaining()
                && (call.request().getPartition() == ANY_PARTITION
                        || call.request().getForward());
    }

    /** Fails with a {@link RejectedException}. */
    CompletableFuture<ProduceResponse> produce(
            ProduceRequest request, TopicCheck rights, long patienceNanos, BooleanSupplier abandoned) {
        try {
            rights.require(request.getTopicId(), request.getTopic());
            validate(request);
            return imageFor(request).thenCompose(image -> send(image, request, patienceNanos, abandoned));
        } catch (RejectedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void validate(ProduceRequest request) throws RejectedException {
        if (request.getPartition() != ANY_PARTITION) {
            return;
        }
        int count = request.getRecords().getRecordsCount();
        if (request.hasExpectedLogEnd()) {
            throw new RejectedException(Failure.invalid("expected_log_end needs an explicit partition."));
        } else if (count < 1 || count > MAX_RECORDS && batching == Batching.ONE_PER_PARTITION) {
            throw new RejectedException(Failure.invalid(
                    "With partition -1, a request must have 1 to " + MAX_RECORDS + " records, not " + count + "."));
        }
    }

    private CompletableFuture<ClusterImage> imageFor(ProduceRequest request) throws RejectedException {
        TopicId id = PartitionLookup.id(request.getTopicId(), request.getTopic());
        Predicate<ClusterImage> hasPartition = image -> {
            Topic topic = id == null ? image.topic(request.getTopic()) : image.topic(id);
            return topic != null && request.getPartition() < topic.partitions().size();
        };
        ClusterImage known = parts.view().image();
        if (hasPartition.test(known)) {
            return CompletableFuture.completedFuture(known);
        }
        int bytes = request.getSerializedSize();
        if (!parts.budget().take(bytes)) {
            throw new RejectedException(parts.budget().exhausted());
        }
        return forwarder
                .imageWith(hasPartition)
                .whenComplete((image, problem) -> parts.budget().giveBack(bytes));
    }

    private CompletableFuture<ProduceResponse> send(
            ClusterImage image, ProduceRequest request, long patienceNanos, BooleanSupplier abandoned) {
        try {
            if (batching == Batching.SPLIT) {
                requireRestored(PartitionLookup.topic(image, request.getTopicId(), request.getTopic()));
            }
            List<Record> records = request.getRecords().getRecordsList();
            if (request.getPartition() != ANY_PARTITION
                    && (batching == Batching.ONE_PER_PARTITION || records.size() <= 1)) {
                return forward(read(request), patienceNanos, abandoned);
            }
            Topic topic = PartitionLookup.topic(image, request.getTopicId(), request.getTopic());
            int[] chosen = request.getPartition() == ANY_PARTITION
                    ? partitions.choose(image, topic, records.size(), index -> key(records.get(index)))
                    : records.stream().mapToInt(any -> request.getPartition()).toArray();
            List<AppendRequest> batches = split(request, topic, chosen);
            return checkSchemaIds(topic, request, batches)
                    .thenCompose(valid -> checkDueTimes(topic, request, batches))
                    .thenCompose(valid -> SplitOutcome.of(chosen, append(batches, patienceNanos, abandoned)));
        } catch (RejectedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Log shippers retry until the topic exists, and their first record would make its restore fail. */
    private static void requireRestored(Topic topic) throws RejectedException {
        if (topic.config().isRestoring()) {
            throw new RejectedException(Appender.restoring(topic));
        }
        if (topic.config().retentionMillis() == TierSource.RESTORING_RETENTION_MILLIS) {
            throw new RejectedException(Failure.of(
                    ErrorReason.ERROR_REASON_BROKER_NOT_READY,
                    "Topic " + topic.name() + " is being restored. If the restore has stopped, resume it, or set the"
                            + " topic's retention.ms."));
        }
    }

    private Map<Integer, CompletableFuture<List<BatchSequence.Stored>>> append(
            List<AppendRequest> batches, long patienceNanos, BooleanSupplier abandoned) {
        Map<Integer, CompletableFuture<List<BatchSequence.Stored>>> appends = new TreeMap<>();
        batches.stream()
                .collect(Collectors.groupingBy(batch -> batch.partition().index(), TreeMap::new, Collectors.toList()))
                .forEach((partition, sequence) -> appends.put(
                        partition, BatchSequence.append(sequence, batch -> forward(batch, patienceNanos, abandoned))));
        return appends;
    }

    /** Each leader checks its own batch, but an invalid record must also keep the other batches from being stored. */
    private CompletableFuture<Void> checkSchemaIds(Topic topic, ProduceRequest request, List<AppendRequest> batches)
            throws RejectedException {
        if (batches.size() == 1 || !topic.config().schemaValidation().isEnabled()) {
            return outcome(null);
        }
        ByteBuffer records = request.getRecords().toByteString().asReadOnlyByteBuffer();
        RecordBatch all =
                BatchBuilder.ofRecordSet(BatchIntake.seed(batches.get(0).partition()), records, 0);
        SchemaIdCheck ids = parts.schemaIds();
        SchemaIdCheck.Problem problem = ids.check(topic, all);
        if (problem == null || !problem.needsRefresh()) {
            return outcome(problem);
        }
        if (!parts.budget().take(all.length())) {
            throw new RejectedException(parts.budget().exhausted());
        }
        return ids.refreshAfter(ids.refreshes()).thenCompose(refreshed -> {
            parts.budget().giveBack(all.length());
            return outcome(ids.recheck(topic, all, refreshed));
        });
    }

    /** As {@link #checkSchemaIds}, for a job that is due after its retention. */
    private CompletableFuture<Void> checkDueTimes(Topic topic, ProduceRequest request, List<AppendRequest> batches) {
        RecordBatch latest = Collections.max(
                        batches, Comparator.comparingLong(each -> each.batch().maxCreateTimeMillis()))
                .batch();
        CompletableFuture<Boolean> tooLate =
                batches.size() == 1 ? null : parts.dueTimes().check(topic, latest);
        if (tooLate == null) {
            return outcome(null);
        }
        int bytes = request.getSerializedSize();
        if (!parts.budget().take(bytes)) {
            return CompletableFuture.failedFuture(
                    new RejectedException(parts.budget().exhausted()));
        }
        return tooLate.thenCompose(rejected -> {
            parts.budget().giveBack(bytes);
            return rejected
                    ? CompletableFuture.failedFuture(
                            new RejectedException(DueTimeCheck.failure(topic.config(), latest)))
                    : outcome(null);
        });
    }

    private static CompletableFuture<Void> outcome(SchemaIdCheck.@Nullable Problem problem) {
        return problem == null
                ? CompletableFuture.allOf()
                : CompletableFuture.failedFuture(new RejectedException(problem.failure()));
    }

    private static @Nullable ByteBuffer key(Record record) {
        return record.hasKey() ? record.getKey().asReadOnlyByteBuffer() : null;
    }

    private List<AppendRequest> split(ProduceRequest request, Topic topic, int[] chosen) throws RejectedException {
        Map<Integer, List<Record>> byPartition = new TreeMap<>();
        for (int i = 0; i < chosen.length; i++) {
            byPartition
                    .computeIfAbsent(chosen[i], partition -> new ArrayList<>())
                    .add(request.getRecords().getRecords(i));
        }
        ProduceRequest.Builder part =
                request.toBuilder().setTopicId(ByteString.copyFrom(topic.id().toBytes()));
        if (!part.hasBaseCreateTimeMillis()) {
            part.setBaseCreateTimeMillis(wallMillis.getAsLong());
        }
        List<AppendRequest> batches = new ArrayList<>();
        int maxBytes = batching == Batching.SPLIT ? topic.config().maxMessageBytes() : Integer.MAX_VALUE;
        for (var partition : byPartition.entrySet()) {
            for (List<Record> records : BatchSequence.divide(partition.getValue(), maxBytes)) {
                if (request.getPartition() == ANY_PARTITION) {
                    boolean keyed = records.stream().anyMatch(Record::hasKey);
                    part.setPartitionCount(keyed ? topic.partitions().size() : 0);
                }
                batches.add(read(part.setPartition(partition.getKey())
                        .setRecords(RecordSet.newBuilder().addAllRecords(records))
                        .build()));
            }
        }
        return batches;
    }

    private AppendRequest read(ProduceRequest request) throws RejectedException {
        return intake.read(new ProduceCall(request, ByteBuffer.allocate(0)))
                .withPartitionCount(request.getPartitionCount());
    }

    private CompletableFuture<ProduceResponse> forward(
            AppendRequest batch, long patienceNanos, BooleanSupplier abandoned) {
        PartitionId partition = batch.partition();
        return forwarder
                .append(batch, patienceNanos, abandoned)
                .thenApply(response ->
                        response.toBuilder().setPartition(partition.index()).build())
                .exceptionallyCompose(problem -> CompletableFuture.failedFuture(
                        new RejectedException(withOwnHints(Replies.failure(problem), partition))));
    }

    /** The leader does not know which listener the client has used. */
    private Failure withOwnHints(Failure failure, PartitionId partition) {
        return switch (failure.reason()) {
            case ERROR_REASON_NOT_LEADER, ERROR_REASON_LEADERSHIP_LOST ->
                new Failure(failure.reason(), failure.message(), parts.hints().details(partition));
            default -> failure;
        };
    }
}
