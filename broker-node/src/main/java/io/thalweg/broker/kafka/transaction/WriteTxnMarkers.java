package io.thalweg.broker.kafka.transaction;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.security.audit.Actor;
import io.thalweg.broker.security.audit.AuditEvent;
import io.thalweg.broker.security.audit.AuditLog;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.OpenTransaction;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import thalweg.shaded.kafka.common.message.WriteTxnMarkersRequestData;
import thalweg.shaded.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import thalweg.shaded.kafka.common.message.WriteTxnMarkersResponseData;
import thalweg.shaded.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import thalweg.shaded.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import thalweg.shaded.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * Handles the WriteTxnMarkers request of {@code kafka-transactions abort}. A marker in one partition alone would tear
 * the transaction, so the leader asks the coordinator to abort all of it. Commit markers are refused. Thread-safe.
 */
final class WriteTxnMarkers implements ApiTable.Handler<WriteTxnMarkersRequestData> {
    private final KafkaParts parts;

    private final AuditLog audit;

    WriteTxnMarkers(KafkaParts parts, AuditLog audit) {
        this.parts = parts;

        this.audit = audit;
    }

    /** The partitions are handled one after the other, so that one request cannot fill the coordinators' mailboxes. */
    @Override
    public CompletableFuture<WriteTxnMarkersResponseData> answer(WriteTxnMarkersRequestData request, KafkaCall call)
            throws RejectedException {
        call.caller().require(Right.cluster(Operation.ALTER));
        var response = new WriteTxnMarkersResponseData();
        CompletableFuture<Void> done = CompletableFuture.allOf();
        for (WritableTxnMarker marker : request.markers()) {
            var ofMarker = new WritableTxnMarkerResult().setProducerId(marker.producerId());
            response.markers().add(ofMarker);
            for (var topic : marker.topics()) {
                var ofTopic = new WritableTxnMarkerTopicResult().setName(topic.name());
                ofMarker.topics().add(ofTopic);
                for (int index : topic.partitionIndexes()) {
                    var result = new WritableTxnMarkerPartitionResult().setPartitionIndex(index);
                    ofTopic.partitions().add(result);
                    done = done.thenComposeAsync(previous -> abort(marker, topic.name(), index), parts.handlers())
                            .thenAccept(error -> {
                                result.setErrorCode(error.code());
                                record(call.caller().actor(), marker, topic.name(), index, error);
                            });
                }
            }
        }
        return done.thenApply(all -> response);
    }

    private CompletableFuture<Errors> abort(WritableTxnMarker marker, String topicName, int index) {
        if (marker.transactionResult()) {
            return CompletableFuture.completedFuture(Errors.INVALID_REQUEST);
        }
        Topic topic = parts.view().image().topic(topicName);
        if (topic == null
                || topic.hidden()
                || index < 0
                || index >= topic.partitions().size()) {
            return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        var partition = new PartitionId(topic.id(), index);
        // A new leader may not see the transaction below its high watermark yet.
        if (!(parts.partitions().positions(partition) instanceof Outcome.Found<PartitionPositions> found
                && found.value().epochCommitted())) {
            return CompletableFuture.completedFuture(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        List<OpenTransaction> ofProducer = parts.partitions().openTransactions(partition).stream()
                .filter(open -> open.producerId() == marker.producerId())
                .toList();
        return ofProducer.stream()
                .filter(open -> open.producerEpoch() == marker.producerEpoch())
                .findFirst()
                .map(open -> abort(partition, open))
                .orElseGet(() -> CompletableFuture.completedFuture(
                        ofProducer.isEmpty() ? Errors.NONE : Errors.INVALID_PRODUCER_EPOCH));
    }

    private CompletableFuture<Errors> abort(PartitionId partition, OpenTransaction open) {
        var result = new CompletableFuture<Errors>();
        var request = new Enlistment(
                Enlistment.Kind.ABORT,
                TransactionNumbers.shard(open.number()),
                partition,
                open.producerId(),
                open.producerEpoch(),
                open.number(),
                "");
        parts.data().coordinators().enlist(request, response -> {
            switch (response) {
                case EnlistResponse.Ended ended ->
                    result.complete(ended.committed() ? Errors.INVALID_TXN_STATE : Errors.NONE);
                // Kafka's admin client retries after this error, but not after those that name a coordinator.
                case EnlistResponse.Added _, EnlistResponse.Refused _ -> result.complete(Errors.BROKER_NOT_AVAILABLE);
                case EnlistResponse.Accepted _ -> {}
            }
        });
        return result;
    }

    private void record(Actor actor, WritableTxnMarker marker, String topic, int index, Errors error) {
        String action = ApiTable.methodName(ApiKeys.WRITE_TXN_MARKERS);
        String detail = "partition=" + index + " producer=" + marker.producerId() + " epoch=" + marker.producerEpoch();
        audit.record(
                error == Errors.NONE
                        ? AuditEvent.done(actor, action, "topic:" + topic, detail, 0)
                        : AuditEvent.failed(actor, action, "topic:" + topic, error.name() + " " + detail));
    }
}
