package io.thalweg.broker.kafka.produce;

import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.record.KafkaHeader;
import io.thalweg.broker.record.MessageSets;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.produce.Appender;
import io.thalweg.broker.rpc.produce.SchemaIdCheck;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.ProduceResponseData;
import thalweg.shaded.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import thalweg.shaded.kafka.common.message.ProduceResponseData.NodeEndpoint;
import thalweg.shaded.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import thalweg.shaded.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * Gathers the outcomes of one request's batches. The event loop opens a slot for each; any thread fills a slot, and the
 * last one completes the answer.
 */
final class ProduceAnswer {

    /** The number of records that one response names as invalid. */
    static final int MAX_RECORD_ERRORS = 10_000;

    /** The heap size of an entry of the response, without its text. */
    private static final int ENTRY_BYTES = 128;

    private static final String NO_KEY = "A record of a compacted topic must have a key.";
    private static final int LAST_VERSION_OF_KAFKAJS = 7;
    private static final int FIRST_VERSION_WITH_STORAGE_ERROR = 4;
    private static final int FIRST_VERSION_WITH_LEADERS = 10;
    private static final int MAX_MESSAGE_CHARS = 400;
    private static final long NO_OFFSET = -1;

    private final KafkaParts parts;
    private final KafkaCall call;
    private final boolean unheard;
    private final RejectedSequences rejected;
    private final InvalidRecords invalidRecords;
    private final ProduceResponseData response = new ProduceResponseData();
    private final CompletableFuture<ProduceResponseData> done = new CompletableFuture<>();

    /** The open slots, and one until all are opened. */
    private final AtomicInteger open = new AtomicInteger(1);

    private final AtomicLong heldBytes = new AtomicLong();
    private TopicProduceResponse topic = new TopicProduceResponse();
    private int recordErrors;

    /** @param unheard whether the client reads no answer */
    ProduceAnswer(KafkaParts parts, KafkaCall call, boolean unheard, InvalidRecords invalidRecords) {
        this.invalidRecords = invalidRecords;
        this.parts = parts;
        this.call = call;
        this.unheard = unheard;
        this.rejected = call.connection().state(RejectedSequences.class, () -> new RejectedSequences(parts.nanos()));
    }

    /** The approximate heap size of the response so far. */
    long heldBytes() {
        return heldBytes.get();
    }

    /** Whether the client may be one that cannot renumber its batches after {@code UNKNOWN_PRODUCER_ID}. */
    private boolean keepsSequences() {
        return call.version() <= LAST_VERSION_OF_KAFKAJS && !call.connection().namesSoftware();
    }

    void beginTopic(String name) {
        heldBytes.addAndGet(ENTRY_BYTES + name.length());
        topic = new TopicProduceResponse().setName(name);
        response.responses().add(topic);
    }

    /**
     * Opens the slot for a partition of the topic that was begun last.
     *
     * @param sent the batch, or at least its header
     */
    Slot expect(int partition, ByteBuffer sent) {
        heldBytes.addAndGet(ENTRY_BYTES);
        open.incrementAndGet();
        PartitionProduceResponse result = new PartitionProduceResponse().setIndex(partition);
        topic.partitionResponses().add(result);
        return new Slot(topic.name(), result, MessageSets.isSet(sent) ? null : KafkaHeader.sequence(sent));
    }

    /** No further slot is opened. */
    CompletableFuture<ProduceResponseData> complete(int throttleMillis) {
        response.setThrottleTimeMs(throttleMillis);
        closeOne();
        return done;
    }

    private void closeOne() {
        if (open.decrementAndGet() > 0) {
            return;
        }
        for (TopicProduceResponse each : response.responses()) {
            for (PartitionProduceResponse result : each.partitionResponses()) {
                if (result.errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code()
                        && call.version() >= FIRST_VERSION_WITH_LEADERS) {
                    nameLeader(each.name(), result);
                }
            }
        }
        done.complete(response);
    }

    /** Spares the client a request for metadata. */
    private void nameLeader(String topicName, PartitionProduceResponse result) {
        ClusterImage image = parts.view().image();
        Topic known = image.topic(topicName);
        Partition partition = known == null ? null : image.partition(new PartitionId(known.id(), result.index()));
        BrokerId leader = partition == null ? null : partition.leader();
        if (partition == null || leader == null || leader.equals(parts.self())) {
            return;
        }
        Broker broker = image.broker(leader);
        Endpoint endpoint = KafkaIds.endpoint(broker, call.listenerName());
        if (broker == null || endpoint == null) {
            return;
        }
        result.currentLeader()
                .setLeaderId(leader.value())
                .setLeaderEpoch(KafkaIds.leaderEpoch(partition.leaderEpoch().value()));
        if (response.nodeEndpoints().find(leader.value()) == null) {
            response.nodeEndpoints()
                    .add(new NodeEndpoint()
                            .setNodeId(leader.value())
                            .setHost(endpoint.host())
                            .setPort(endpoint.port())
                            .setRack(broker.rack().isEmpty() ? null : broker.rack()));
        }
    }

    /** The place of one batch's outcome; filled once. */
    final class Slot {
        private final String topicName;
        private final PartitionProduceResponse result;
        private final KafkaHeader.@Nullable Sequence sequence;
        private boolean resumes;

        private Slot(String topicName, PartitionProduceResponse result, KafkaHeader.@Nullable Sequence sequence) {
            this.topicName = topicName;
            this.result = result;
            this.sequence = sequence;
        }

        KafkaCall call() {
            return call;
        }

        /**
         * Whether the batch may continue the sequence of a producer that the leader does not know. A client retries its
         * oldest pending batch first, so no batch precedes the retry of the lowest rejected one.
         */
        boolean tryResume(StableLeaders leaders, PartitionId partition) {
            resumes = sequence != null
                    && keepsSequences()
                    && rejected.retriesLowest(topicName, result.index(), sequence)
                    && leaders.isStable(partition);
            return resumes;
        }

        void answer(PartitionId partition, Appender.Outcome outcome) {
            // Without the log start, Java's producer repeats a batch of an unknown producer for ever.
            parts.partitions()
                    .positions(partition)
                    .dispatch(positions -> result.setLogStartOffset(positions.logStart()), refusal -> {});
            Failure failure = outcome.failure();
            if (failure != null) {
                String index = failure.details().get(SchemaIdCheck.RECORD_INDEX);
                if (index != null) {
                    heldBytes.addAndGet(ENTRY_BYTES);
                    result.recordErrors().add(new BatchIndexAndErrorMessage().setBatchIndex(Integer.parseInt(index)));
                }
                refuse(error(failure), failure.message());
                return;
            }
            if (sequence != null) {
                rejected.onAccepted(topicName, result.index(), sequence);
            }
            result.setBaseOffset(outcome.response().getBaseOffset());
            if (outcome.response().getLogAppendTime()) {
                result.setLogAppendTimeMs(outcome.response().getAppendTimeMillis());
            }
            closeOne();
        }

        private Errors error(Failure failure) {
            Errors error = ProduceErrors.of(failure);
            if (error == Errors.KAFKA_STORAGE_ERROR && call.version() < FIRST_VERSION_WITH_STORAGE_ERROR) {
                return Errors.NOT_LEADER_OR_FOLLOWER;
            }
            boolean forgotten = error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER
                    && "0".equals(failure.details().get("expected"))
                    && sequence != null
                    && !rejected.followsRejectedStart(topicName, result.index(), sequence);
            if (!forgotten) {
                return error;
            }
            // The first error is definite and makes the client retry, which is when the batch can resume the sequence.
            return keepsSequences() && !resumes ? Errors.NOT_ENOUGH_REPLICAS : Errors.UNKNOWN_PRODUCER_ID;
        }

        /** Names the records that caused a rejection; before {@link #refuse}, and for one slot at a time. */
        void nameKeyless(List<Integer> indexes) {
            for (int index : indexes.subList(0, Math.min(indexes.size(), MAX_RECORD_ERRORS - recordErrors))) {
                recordErrors++;
                heldBytes.addAndGet(ENTRY_BYTES);
                result.recordErrors()
                        .add(new BatchIndexAndErrorMessage()
                                .setBatchIndex(index)
                                .setBatchIndexErrorMessage(NO_KEY));
            }
        }

        void refuse(Errors error, String message) {
            heldBytes.addAndGet(Math.min(message.length(), MAX_MESSAGE_CHARS));
            if (sequence != null) {
                rejected.onRejected(topicName, result.index(), sequence);
            }
            if (unheard) {
                // As in Kafka: it is the only way to make such a client look for the leader again.
                call.closeAfterAnswer();
            }
            result.setErrorCode(error.code())
                    .setErrorMessage(message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS)))
                    .setBaseOffset(NO_OFFSET);
            if (error == Errors.INVALID_RECORD) {
                invalidRecords.report(call, topicName, result.errorMessage());
            }
            closeOne();
        }
    }
}
