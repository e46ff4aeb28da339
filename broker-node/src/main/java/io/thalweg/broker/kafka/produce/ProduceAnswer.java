package io.thalweg.broker.kafka.produce;

import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.produce.Appender;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import thalweg.shaded.kafka.common.message.ProduceResponseData;
import thalweg.shaded.kafka.common.message.ProduceResponseData.NodeEndpoint;
import thalweg.shaded.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import thalweg.shaded.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * Gathers the outcomes of one request's batches. The event loop opens a slot for each; any thread fills a slot, and the
 * last one completes the answer.
 */
final class ProduceAnswer {

    private static final int FIRST_VERSION_WITH_STORAGE_ERROR = 4;
    private static final int FIRST_VERSION_WITH_LEADERS = 10;
    private static final int MOST_MESSAGE_CHARS = 400;
    private static final long NO_OFFSET = -1;

    private final KafkaParts parts;
    private final KafkaCall call;
    private final boolean unheard;
    private final RefusedPartitions refused;
    private final ProduceResponseData response = new ProduceResponseData();
    private final CompletableFuture<ProduceResponseData> done = new CompletableFuture<>();

    /** The open slots, and one until all are opened. */
    private final AtomicInteger open = new AtomicInteger(1);

    private TopicProduceResponse topic = new TopicProduceResponse();

    /** @param unheard whether the client reads no answer */
    ProduceAnswer(KafkaParts parts, KafkaCall call, boolean unheard, RefusedPartitions refused) {
        this.parts = parts;
        this.call = call;
        this.unheard = unheard;
        this.refused = refused;
    }

    void beginTopic(String name) {
        topic = new TopicProduceResponse().setName(name);
        response.responses().add(topic);
    }

    /**
     * Opens the slot for a partition of the topic that was begun last.
     *
     * @param first whether the batch begins a producer's sequence
     */
    Slot expect(int partition, boolean first) {
        open.incrementAndGet();
        PartitionProduceResponse result = new PartitionProduceResponse().setIndex(partition);
        topic.partitionResponses().add(result);
        return new Slot(topic.name(), result, first);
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
        Endpoint endpoint = KafkaIds.endpoint(image.broker(leader));
        if (endpoint == null) {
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
                            .setPort(endpoint.port()));
        }
    }

    /** The place of one batch's outcome; filled once. */
    final class Slot {
        private final String topicName;
        private final PartitionProduceResponse result;
        private final boolean first;

        private Slot(String topicName, PartitionProduceResponse result, boolean first) {
            this.topicName = topicName;
            this.result = result;
            this.first = first;
        }

        void answer(PartitionId partition, Appender.Outcome outcome) {
            // Without the log start, Java's producer repeats a batch of an unknown producer for ever.
            parts.partitions()
                    .positions(partition)
                    .dispatch(positions -> result.setLogStartOffset(positions.logStart()), refusal -> {});
            Failure failure = outcome.failure();
            if (failure != null) {
                refuse(error(failure), failure.message());
                return;
            }
            refused.onTaken(topicName, result.index());
            long offset = outcome.response().getBaseOffset();
            if (offset == Appended.UNKNOWN_OFFSET) {
                // Clients take it for a success without an offset.
                result.setErrorCode(Errors.DUPLICATE_SEQUENCE_NUMBER.code()).setBaseOffset(NO_OFFSET);
            } else {
                result.setBaseOffset(offset);
                if (outcome.response().getLogAppendTime()) {
                    result.setLogAppendTimeMs(outcome.response().getAppendTimeMillis());
                }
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
                    && !refused.contains(topicName, result.index());
            return forgotten ? Errors.UNKNOWN_PRODUCER_ID : error;
        }

        void refuse(Errors error, String message) {
            if (first) {
                refused.onRefused(topicName, result.index());
            }
            if (unheard) {
                // As in Kafka: it is the only way to make such a client look for the leader again.
                call.closeAfterAnswer();
            }
            result.setErrorCode(error.code())
                    .setErrorMessage(message.substring(0, Math.min(message.length(), MOST_MESSAGE_CHARS)))
                    .setBaseOffset(NO_OFFSET);
            closeOne();
        }
    }
}
