package io.thalweg.broker.kafka.produce;

import com.google.protobuf.ByteString;
import io.thalweg.broker.kafka.KafkaTransactions;
import io.thalweg.broker.record.BatchCheck;
import io.thalweg.broker.record.BatchProblem;
import io.thalweg.broker.record.BatchRecords;
import io.thalweg.broker.record.KafkaBatchValidator;
import io.thalweg.broker.record.MessageSetIntake;
import io.thalweg.broker.record.MessageSets;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.authorization.TopicCheck;
import io.thalweg.broker.rpc.produce.BatchIntake;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.codec.compression.Codec;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.ErrorReason;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.errors.ApiException;
import thalweg.shaded.kafka.common.message.ProduceRequestData;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Turns the batches of one Produce request into appends, or says what is wrong with each. For one thread. */
final class KafkaIntake {

    static final int FIRST_VERSION_WITH_BATCHES = 3;
    private static final int FIRST_VERSION_WITH_ZSTD = 7;
    private static final int FIRST_VERSION_THAT_ADDS_PARTITIONS = 12;

    /** A refusal for which Kafka has a more exact error than our reasons lead to. */
    static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1;

        private final Errors error;
        private final ErrorReason reason;
        private final transient List<Integer> keyless;

        /** @param reason under which it is counted */
        RefusedException(Errors error, ErrorReason reason, String message) {
            this(error, reason, message, List.of());
        }

        private RefusedException(Errors error, ErrorReason reason, String message, List<Integer> keyless) {
            super(message, null, false, false);
            this.error = error;
            this.reason = reason;
            this.keyless = keyless;
        }

        /** The indexes of the records whose missing key caused the rejection. */
        List<Integer> keyless() {
            return keyless;
        }

        Errors error() {
            return error;
        }

        ErrorReason reason() {
            return reason;
        }
    }

    private final ClusterImage image;
    private final ProduceRequestData request;
    private final short version;
    private final Caller caller;
    private final LongSupplier wallMillis;
    private final TopicCheck rights;
    private @Nullable TransactionalId transactionalId;

    /** @param version the one that the client has sent */
    KafkaIntake(ClusterImage image, ProduceRequestData request, short version, Caller caller, LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
        this.image = image;
        this.request = request;
        this.version = version;
        this.caller = caller;
        this.rights = new TopicCheck(caller, Operation.WRITE);
    }

    /** The append has a copy of the batch, so the frame may be given back. */
    AppendRequest read(String topicName, int index, ByteBuffer bytes) throws RejectedException, RefusedException {
        Acks acks = acks();
        Topic topic = writable(topicName);
        PartitionId partition = PartitionLookup.partition(image, topic, index).id();
        RecordBatch batch = validate(bytes, partition, topic.config().maxMessageBytes());
        requireKeys(topic, batch);
        var append = new AppendRequest(
                partition, batch, acks, OptionalLong.empty(), BatchIntake.timeoutMillis(request.timeoutMs()));
        return batch.isTransactional() ? append.in(transaction(acks)) : append;
    }

    /** As in Kafka, the request's transactional id is ignored for a plain batch. */
    private TransactionalWrite transaction(Acks acks) throws RefusedException {
        TransactionalId id = transactionalId();
        if (acks != Acks.ALL) {
            throw invalid(Errors.INVALID_REQUIRED_ACKS, "A transactional batch needs acks=all.");
        }
        TransactionalWrite write =
                KafkaTransactions.write(id, version >= FIRST_VERSION_THAT_ADDS_PARTITIONS, caller, image);
        if (write == null) {
            throw new RefusedException(
                    Errors.NOT_ENOUGH_REPLICAS,
                    ErrorReason.ERROR_REASON_OVERLOADED,
                    "This broker does not know the transaction's coordinator yet.");
        }
        return write;
    }

    private TransactionalId transactionalId() throws RefusedException {
        if (transactionalId != null) {
            return transactionalId;
        }
        String name = request.transactionalId();
        if (name == null) {
            throw invalid(
                    Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, "A transactional batch needs a transactional id.");
        }
        try {
            transactionalId = KafkaTransactions.writable(name, caller);
            return transactionalId;
        } catch (ApiException e) {
            Errors error = Errors.forException(e);
            ErrorReason reason = error == Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
                    ? ErrorReason.ERROR_REASON_FORBIDDEN
                    : ErrorReason.ERROR_REASON_INVALID_REQUEST;
            throw new RefusedException(error, reason, String.valueOf(e.getMessage()));
        }
    }

    /** Checks what is known before the batch is received, so that a rejected batch needs no memory. */
    PartitionId precheck(String topicName, int index, int size) throws RejectedException, RefusedException {
        acks();
        Topic topic = writable(topicName);
        PartitionId partition = PartitionLookup.partition(image, topic, index).id();
        int maxBytes = topic.config().maxMessageBytes();
        BatchProblem problem = KafkaBatchValidator.checkSize(
                size, version < FIRST_VERSION_WITH_BATCHES ? MessageSetIntake.maxSetBytes(maxBytes) : maxBytes);
        if (problem != null) {
            throw refusal(problem);
        }
        return partition;
    }

    private Topic writable(String topicName) throws RejectedException {
        rights.require(ByteString.EMPTY, topicName);
        Topic topic = PartitionLookup.topic(image, ByteString.EMPTY, topicName);
        BatchIntake.requireWritable(topic);
        return topic;
    }

    private static void requireKeys(Topic topic, RecordBatch batch) throws RefusedException {
        try {
            BatchIntake.requireKeys(topic, batch);
        } catch (RejectedException e) {
            throw new RefusedException(
                    Errors.INVALID_RECORD,
                    e.failure().reason(),
                    e.failure().message(),
                    BatchRecords.withoutKey(batch, ProduceAnswer.MAX_RECORD_ERRORS));
        }
    }

    private Acks acks() throws RefusedException {
        return switch (request.acks()) {
            case -1 -> Acks.ALL;
            case 0 -> Acks.NONE;
            case 1 -> Acks.LEADER;
            default ->
                throw invalid(Errors.INVALID_REQUIRED_ACKS, "acks must be 0, 1 or all, not " + request.acks() + ".");
        };
    }

    private RecordBatch validate(ByteBuffer bytes, PartitionId partition, int maxBytes) throws RefusedException {
        BatchCheck check = version < FIRST_VERSION_WITH_BATCHES && MessageSets.isSet(bytes)
                ? MessageSetIntake.convert(bytes, BatchIntake.seed(partition), maxBytes, wallMillis.getAsLong())
                : KafkaBatchValidator.validate(bytes, BatchIntake.seed(partition), maxBytes);
        if (check instanceof BatchProblem problem) {
            throw refusal(problem);
        }
        RecordBatch batch = ((BatchCheck.Sound) check).batch();
        if (batch.codecId() == Codec.ZSTD.id() && version < FIRST_VERSION_WITH_ZSTD) {
            throw invalid(Errors.UNSUPPORTED_COMPRESSION_TYPE, "zstd needs a client for Kafka 2.1 or later.");
        }
        return batch;
    }

    private static RefusedException refusal(BatchProblem problem) {
        boolean large = problem.cause() == BatchProblem.Cause.TOO_LARGE;
        return new RefusedException(
                ProduceErrors.of(problem.cause()),
                large ? ErrorReason.ERROR_REASON_RECORD_TOO_LARGE : ErrorReason.ERROR_REASON_CORRUPT_BATCH,
                problem.message());
    }

    private static RefusedException invalid(Errors error, String message) {
        return new RefusedException(error, ErrorReason.ERROR_REASON_INVALID_REQUEST, message);
    }
}
