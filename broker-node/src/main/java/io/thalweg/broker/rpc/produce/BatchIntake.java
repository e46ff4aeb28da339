package io.thalweg.broker.rpc.produce;

import io.thalweg.broker.keys.DefaultHash;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchCheck;
import io.thalweg.broker.record.BatchProblem;
import io.thalweg.broker.record.BatchRecords;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.BatchValidator;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.access.KeyClaim;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.ProduceRequest;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Validates a produce request and converts it to an append. Checks the topic, the partition, and every part of the
 * batch that can be validated before it reaches the partition loop. Runs on the request thread. Thread-safe.
 */
public final class BatchIntake {

    private static final int USUAL_TIMEOUT_MILLIS = 30_000;
    private static final int LONGEST_TIMEOUT_MILLIS = 600_000;

    private final ImageView view;
    private final LongSupplier wallMillis;

    BatchIntake(ImageView view, LongSupplier wallMillis) {
        this.view = view;
        this.wallMillis = wallMillis;
    }

    AppendRequest read(ProduceCall call) throws RejectedException {
        ProduceRequest request = call.request();
        ClusterImage image = view.image();
        Topic topic = PartitionLookup.topic(image, request.getTopicId(), request.getTopic());
        Partition partition = PartitionLookup.partition(image, topic, request.getPartition());
        requireWritable(topic);
        RecordBatch batch = validate(
                bytes(call, partition.id()), partition.id(), topic.config().maxMessageBytes());
        requireKeys(topic, batch);
        return new AppendRequest(
                        partition.id(),
                        batch,
                        acks(request.getAcksValue()),
                        request.hasExpectedLogEnd()
                                ? OptionalLong.of(request.getExpectedLogEnd())
                                : OptionalLong.empty(),
                        timeout(request))
                .with(claim(request));
    }

    private static KeyClaim claim(ProduceRequest request) throws RejectedException {
        if (request.getPartitionCount() < 0) {
            throw new RejectedException(Failure.invalid("partition_count is negative."));
        }
        boolean keyless = request.hasHasKeys() && !request.getHasKeys();
        int count = request.hasPartitionCount() ? request.getPartitionCount() : KeyClaim.UNSTATED;
        return new KeyClaim(
                keyless ? 0 : count, request.hasPartitionCount(), keyless, DefaultHash.MURMUR2, KeyClaim.NO_CLIENT);
    }

    /** Refuses the brokers' own topics. */
    public static void requireWritable(Topic topic) throws RejectedException {
        if (topic.hidden()) {
            throw new RejectedException(Failure.of(
                    ErrorReason.ERROR_REASON_INTERNAL_TOPIC,
                    "Topic " + topic.name() + " is internal; only brokers can write to it."));
        }
    }

    /** Refuses a record without a key if the topic is compacted: it would stay for ever. */
    public static void requireKeys(Topic topic, RecordBatch batch) throws RejectedException {
        int index = topic.config().cleanupPolicy().compacts() ? BatchRecords.firstWithoutKey(batch) : -1;
        if (index >= 0) {
            throw new RejectedException(Failure.invalid("Topic " + topic.name()
                    + " is compacted, so every record needs a key; record " + index + " of the batch has none."));
        }
    }

    private ByteBuffer bytes(ProduceCall call, PartitionId partition) throws RejectedException {
        boolean plain = call.request().hasRecords();
        if (plain == call.batch().hasRemaining()) {
            throw new RejectedException(Failure.invalid("Exactly one of batch and records must be set."));
        }
        long baseMillis = baseCreateTimeMillis(call.request());
        if (!plain) {
            return call.batch();
        }
        try {
            ByteBuffer records = call.request().getRecords().toByteString().asReadOnlyByteBuffer();
            return BatchBuilder.ofRecordSet(seed(partition), records, baseMillis)
                    .bytes();
        } catch (MalformedBatchException e) {
            throw new RejectedException(Failure.invalid("records: " + e.getMessage()));
        }
    }

    private long baseCreateTimeMillis(ProduceRequest request) throws RejectedException {
        if (!request.hasBaseCreateTimeMillis()) {
            return request.hasRecords() ? wallMillis.getAsLong() : 0;
        }
        if (!request.hasRecords() || request.getBaseCreateTimeMillis() < 0) {
            throw new RejectedException(
                    Failure.invalid("base_create_time_millis needs plain records, and must not be negative."));
        }
        return request.getBaseCreateTimeMillis();
    }

    /** Checks a batch that has come over the network. */
    public static RecordBatch validate(ByteBuffer bytes, PartitionId partition, int maxBytes) throws RejectedException {
        BatchCheck check = BatchValidator.validate(bytes, seed(partition), maxBytes);
        if (check instanceof BatchCheck.Sound sound) {
            return sound.batch();
        }
        BatchProblem problem = (BatchProblem) check;
        if (problem.cause() == BatchProblem.Cause.TOO_LARGE) {
            throw new RejectedException(new Failure(
                    ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                    problem.message(),
                    Map.of("limit", Integer.toString(maxBytes), "size", Integer.toString(bytes.remaining()))));
        }
        throw new RejectedException(new Failure(
                ErrorReason.ERROR_REASON_CORRUPT_BATCH,
                problem.message(),
                Map.of("cause", problem.cause().name())));
    }

    /** What the checksums of a partition's batches begin with. */
    public static BatchSeed seed(PartitionId partition) {
        return new BatchSeed(
                partition.topic().value().getMostSignificantBits(),
                partition.topic().value().getLeastSignificantBits(),
                partition.index());
    }

    /** Converts the value of an {@code acks} field. */
    public static Acks acks(int value) throws RejectedException {
        var known = io.thalweg.proto.v1.Acks.forNumber(value);
        return switch (known == null ? io.thalweg.proto.v1.Acks.UNRECOGNIZED : known) {
            case ACKS_ALL -> Acks.ALL;
            case ACKS_LEADER -> Acks.LEADER;
            case ACKS_NONE -> Acks.NONE;
            case UNRECOGNIZED ->
                throw new RejectedException(Failure.invalid("acks has the unknown value " + value + "."));
        };
    }

    private static int timeout(ProduceRequest request) throws RejectedException {
        int wanted = request.getTimeoutMillis();
        if (wanted < 0) {
            throw new RejectedException(Failure.invalid("timeout_millis is negative."));
        }
        return timeoutMillis(wanted);
    }

    /** How long an append waits for its outcome if a client asks for that. */
    public static int timeoutMillis(int wanted) {
        return wanted <= 0 ? USUAL_TIMEOUT_MILLIS : Math.min(wanted, LONGEST_TIMEOUT_MILLIS);
    }
}
