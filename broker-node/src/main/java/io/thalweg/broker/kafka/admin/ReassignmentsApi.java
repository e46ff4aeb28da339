package io.thalweg.broker.kafka.admin;

import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.admin.ElectLeadersApi.NamedPartition;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Reassignment;
import io.thalweg.metadata.model.TopicNames;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.CancelReassignmentRequest;
import io.thalweg.proto.v1.ListReassignmentsRequest;
import io.thalweg.proto.v1.PartitionMove;
import io.thalweg.proto.v1.ReassignPartitionRequest;
import io.thalweg.proto.v1.ReassignPartitionResponse;
import io.thalweg.proto.v1.ReassignmentInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.AlterPartitionReassignmentsRequestData;
import thalweg.shaded.kafka.common.message.AlterPartitionReassignmentsResponseData;
import thalweg.shaded.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import thalweg.shaded.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import thalweg.shaded.kafka.common.message.ListPartitionReassignmentsRequestData;
import thalweg.shaded.kafka.common.message.ListPartitionReassignmentsResponseData;
import thalweg.shaded.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import thalweg.shaded.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import thalweg.shaded.kafka.common.protocol.Errors;

/** AlterPartitionReassignments and ListPartitionReassignments. */
final class ReassignmentsApi {

    /** @param replicas null turns a move back */
    private record Move(
            String topic, int partition, @Nullable List<Integer> replicas) {}

    private record Moved(Move move, ItemError error) {}

    private final KafkaParts parts;

    ReassignmentsApi(KafkaParts parts) {
        this.parts = parts;
    }

    CompletableFuture<AlterPartitionReassignmentsResponseData> alter(
            AlterPartitionReassignmentsRequestData request, KafkaCall call) throws RejectedException {
        call.caller().require(Right.cluster(Operation.ALTER));
        List<Move> wanted = new ArrayList<>();
        request.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(each -> wanted.add(new Move(topic.name(), each.partitionIndex(), each.replicas()))));
        boolean anyNumber = request.allowReplicationFactorChange();
        Items<Move, Void, Moved> moves = Items.of(
                parts,
                move -> move.replicas() == null ? cancel(move, call) : begin(move, move.replicas(), anyNumber, call),
                (move, none, problem) -> new Moved(move, ItemError.of(problem, ItemError.ofPlacement())));
        return moves.run(wanted, move -> new NamedPartition(move.topic(), move.partition()))
                .thenApply(all -> response(all).setAllowReplicationFactorChange(anyNumber));
    }

    private CompletableFuture<Void> begin(Move move, List<Integer> replicas, boolean anyNumber, KafkaCall call) {
        ReassignPartitionRequest wanted = ReassignPartitionRequest.newBuilder()
                .setTopic(move.topic())
                .setPartition(move.partition())
                .addAllReplicas(replicas)
                .build();
        CompletableFuture<Void> checked = anyNumber
                ? CompletableFuture.completedFuture(null)
                : reassign(wanted.toBuilder().setDryRun(true).build(), call).thenAccept(plan -> {
                    int has = plan.getMove().getFromCount();
                    if (has != replicas.size()) {
                        throw Errors.INVALID_REPLICATION_FACTOR.exception("The partition has " + has
                                + " replicas, and the request does not allow changing the replication factor.");
                    }
                });
        return checked.thenCompose(none -> reassign(wanted, call)).thenAccept(begun -> {});
    }

    private CompletableFuture<ReassignPartitionResponse> reassign(ReassignPartitionRequest request, KafkaCall call) {
        return parts.nativeCalls().call(call, AdminServiceGrpc.getReassignPartitionMethod(), request);
    }

    private CompletableFuture<Void> cancel(Move move, KafkaCall call) {
        CancelReassignmentRequest request = CancelReassignmentRequest.newBuilder()
                .setTopic(move.topic())
                .setPartition(move.partition())
                .build();
        return parts.nativeCalls()
                .call(call, AdminServiceGrpc.getCancelReassignmentMethod(), request)
                .thenAccept(cancelled -> {
                    if (!cancelled.getChanged()) {
                        throw Errors.NO_REASSIGNMENT_IN_PROGRESS.exception(
                                "No reassignment is in progress, or it is already being cancelled.");
                    }
                });
    }

    private static AlterPartitionReassignmentsResponseData response(List<Moved> all) {
        Map<String, ReassignableTopicResponse> topics = new LinkedHashMap<>();
        for (Moved each : all) {
            topics.computeIfAbsent(each.move().topic(), name -> new ReassignableTopicResponse().setName(name))
                    .partitions()
                    .add(new ReassignablePartitionResponse()
                            .setPartitionIndex(each.move().partition())
                            .setErrorCode(each.error().code())
                            .setErrorMessage(each.error().message()));
        }
        return new AlterPartitionReassignmentsResponseData()
                .setErrorMessage(null)
                .setResponses(List.copyOf(topics.values()));
    }

    CompletableFuture<ListPartitionReassignmentsResponseData> list(
            ListPartitionReassignmentsRequestData request, KafkaCall call) {
        return parts.nativeCalls()
                .call(
                        call,
                        AdminServiceGrpc.getListReassignmentsMethod(),
                        ListReassignmentsRequest.getDefaultInstance())
                .thenApply(listed -> ongoing(listed.getReassignmentsList(), asked(request)));
    }

    private static Predicate<PartitionMove> asked(ListPartitionReassignmentsRequestData request) {
        if (request.topics() == null) {
            return move -> !TopicNames.isReserved(move.getTopic());
        }
        Set<NamedPartition> named = new HashSet<>();
        request.topics()
                .forEach(topic ->
                        topic.partitionIndexes().forEach(at -> named.add(new NamedPartition(topic.name(), at))));
        return move -> named.contains(new NamedPartition(move.getTopic(), move.getPartition()));
    }

    private static ListPartitionReassignmentsResponseData ongoing(
            List<ReassignmentInfo> all, Predicate<PartitionMove> asked) {
        Map<String, OngoingTopicReassignment> topics = new LinkedHashMap<>();
        for (ReassignmentInfo info : all) {
            PartitionMove move = info.getMove();
            if (asked.test(move)) {
                Reassignment present =
                        new Reassignment(brokers(move.getFromList()), brokers(move.getToList()), info.getCancelled());
                topics.computeIfAbsent(move.getTopic(), name -> new OngoingTopicReassignment().setName(name))
                        .partitions()
                        .add(new OngoingPartitionReassignment()
                                .setPartitionIndex(move.getPartition())
                                .setReplicas(ids(present.replicas()))
                                .setAddingReplicas(ids(present.adding()))
                                .setRemovingReplicas(ids(present.removing())));
            }
        }
        return new ListPartitionReassignmentsResponseData()
                .setErrorMessage(null)
                .setTopics(List.copyOf(topics.values()));
    }

    private static List<BrokerId> brokers(List<Integer> ids) {
        return ids.stream().map(BrokerId::new).toList();
    }

    private static List<Integer> ids(List<BrokerId> brokers) {
        return brokers.stream().map(BrokerId::value).toList();
    }
}
