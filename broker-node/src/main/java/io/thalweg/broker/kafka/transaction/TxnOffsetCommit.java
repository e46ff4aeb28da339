package io.thalweg.broker.kafka.transaction;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.classic.ClassicIdentity;
import io.thalweg.broker.group.transactional.Committer;
import io.thalweg.broker.group.transactional.OffsetsRequest;
import io.thalweg.broker.group.transactional.OffsetsResult;
import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.KafkaTransactions;
import io.thalweg.broker.kafka.classic.CoordinatorErrors;
import io.thalweg.broker.kafka.group.OffsetCommit;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.runtime.group.GroupRefusal;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.metadata.model.PartitionId;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import thalweg.shaded.kafka.common.message.OffsetCommitRequestData;
import thalweg.shaded.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import thalweg.shaded.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import thalweg.shaded.kafka.common.message.OffsetCommitResponseData;
import thalweg.shaded.kafka.common.message.TxnOffsetCommitRequestData;
import thalweg.shaded.kafka.common.message.TxnOffsetCommitResponseData;
import thalweg.shaded.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import thalweg.shaded.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Adds offsets to a transaction. Group, topics and offsets are checked exactly as in OffsetCommit. Thread-safe. */
final class TxnOffsetCommit implements ApiTable.Handler<TxnOffsetCommitRequestData> {
    private static final int FIRST_VERSION_THAT_ADDS_ITSELF = 5;

    private final ImageView view;
    private final TransactionCalls calls;
    private final OffsetCommit checks;

    TxnOffsetCommit(KafkaParts parts, TransactionCalls calls) {
        this.view = parts.view();
        this.calls = calls;
        this.checks = new OffsetCommit(parts);
    }

    @Override
    public CompletableFuture<TxnOffsetCommitResponseData> answer(TxnOffsetCommitRequestData request, KafkaCall call) {
        TransactionalId id = KafkaTransactions.writable(request.transactionalId(), call.caller());
        return checks.commit(plain(request), call, (group, offsets) -> store(id, group, offsets, request, call))
                .thenApply(TxnOffsetCommit::transactional);
    }

    private CompletableFuture<Errors> store(
            TransactionalId id,
            GroupId group,
            Map<PartitionId, CommittedOffset> offsets,
            TxnOffsetCommitRequestData request,
            KafkaCall call) {
        TransactionalWrite write = KafkaTransactions.write(
                id, call.version() >= FIRST_VERSION_THAT_ADDS_ITSELF, call.caller(), view.image());
        if (write == null) {
            return CompletableFuture.completedFuture(Errors.NOT_COORDINATOR);
        }
        var member = new ClassicIdentity(request.memberId(), Objects.requireNonNullElse(request.groupInstanceId(), ""));
        var commit = new OffsetsRequest(
                group,
                new Committer.Kafka(member, request.generationIdOrMemberEpoch()),
                offsets,
                new TransactionRef(request.producerId(), request.producerEpoch()),
                write,
                call.connection().number());
        return calls.<OffsetsResult>ask(
                        ApiKeys.TXN_OFFSET_COMMIT, call, (access, result) -> access.commitOffsets(commit, result))
                .thenApply(TxnOffsetCommit::error);
    }

    private static Errors error(OffsetsResult result) {
        return switch (result) {
            case OffsetsResult.StaleMember stale -> Errors.valueOf(stale.error().name());
            case OffsetsResult.Rejected rejected ->
                CoordinatorErrors.of(new GroupRefusal.ByGroup(rejected.rejection()));
            case OffsetsResult.Pending _ -> Errors.NONE;
        };
    }

    private static OffsetCommitRequestData plain(TxnOffsetCommitRequestData request) {
        var plain = new OffsetCommitRequestData().setGroupId(request.groupId());
        for (var topic : request.topics()) {
            var partitions = topic.partitions().stream()
                    .map(partition -> new OffsetCommitRequestPartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setCommittedOffset(partition.committedOffset())
                            .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
                            .setCommittedMetadata(partition.committedMetadata()))
                    .toList();
            plain.topics()
                    .add(new OffsetCommitRequestTopic().setName(topic.name()).setPartitions(partitions));
        }
        return plain;
    }

    private static TxnOffsetCommitResponseData transactional(OffsetCommitResponseData plain) {
        var response = new TxnOffsetCommitResponseData();
        for (var topic : plain.topics()) {
            var partitions = topic.partitions().stream()
                    .map(partition -> new TxnOffsetCommitResponsePartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setErrorCode(partition.errorCode()))
                    .toList();
            response.topics()
                    .add(new TxnOffsetCommitResponseTopic()
                            .setName(topic.name())
                            .setPartitions(partitions));
        }
        return response;
    }
}
