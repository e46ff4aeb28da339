package io.thalweg.broker.rpc.authorization;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.security.audit.AuditEvent;
import io.thalweg.broker.security.audit.AuditLog;
import io.thalweg.broker.security.authorization.Authorizer;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.AbortTransactionRequest;
import io.thalweg.proto.v1.AddOffsetsRequest;
import io.thalweg.proto.v1.AlterQueueRequest;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.AlterTopicResponse;
import io.thalweg.proto.v1.CancelReassignmentRequest;
import io.thalweg.proto.v1.CancelReassignmentResponse;
import io.thalweg.proto.v1.ChangeVotersRequest;
import io.thalweg.proto.v1.ChangeVotersResponse;
import io.thalweg.proto.v1.CommitOffsetsRequest;
import io.thalweg.proto.v1.CopyBatchesRequest;
import io.thalweg.proto.v1.CreateQueueRequest;
import io.thalweg.proto.v1.CreateQueueResponse;
import io.thalweg.proto.v1.CreateTopicRequest;
import io.thalweg.proto.v1.CreateTopicResponse;
import io.thalweg.proto.v1.DecommissionBrokerRequest;
import io.thalweg.proto.v1.DecommissionBrokerResponse;
import io.thalweg.proto.v1.DeleteGroupRequest;
import io.thalweg.proto.v1.DeleteQueueRequest;
import io.thalweg.proto.v1.DeleteTopicRequest;
import io.thalweg.proto.v1.DeleteTopicResponse;
import io.thalweg.proto.v1.DemoteBrokerRequest;
import io.thalweg.proto.v1.DrainBrokerRequest;
import io.thalweg.proto.v1.FinaliseFeatureLevelRequest;
import io.thalweg.proto.v1.OffsetCommit;
import io.thalweg.proto.v1.ReassignPartitionRequest;
import io.thalweg.proto.v1.ReassignPartitionResponse;
import io.thalweg.proto.v1.ReassignPartitionsRequest;
import io.thalweg.proto.v1.ReassignPartitionsResponse;
import io.thalweg.proto.v1.RecoverPartitionRequest;
import io.thalweg.proto.v1.RecoverPartitionResponse;
import io.thalweg.proto.v1.ResetOffsetsRequest;
import io.thalweg.proto.v1.ResetQueueRequest;
import io.thalweg.proto.v1.TrimPartitionRequest;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request that changes topics, brokers, groups or transactions, as the audit log tells it. The access service audits
 * its own changes, since their requests hold secrets.
 *
 * @param frequent whether applications make this change too; see {@link AuditLog#recordFrequent}
 */
record AdminChange(String resource, String detail, boolean frequent) {
    private static final int MAX_LISTED = 50;

    private AdminChange(String resource, String detail) {
        this(resource, detail, false);
    }

    /** Null for a request that only reads, and for a dry run. */
    static @Nullable AdminChange of(String method, Object request, Authorizer names) {
        return switch (method) {
            case "CreateTopic" -> of((CreateTopicRequest) request);
            case "AlterTopic" -> of((AlterTopicRequest) request);
            case "DeleteTopic" -> new AdminChange("topic:" + ((DeleteTopicRequest) request).getName(), "");
            case "TrimPartition" -> of((TrimPartitionRequest) request);
            case "DrainBroker" -> of((DrainBrokerRequest) request);
            case "DemoteBroker" -> of((DemoteBrokerRequest) request);
            case "DecommissionBroker" -> of((DecommissionBrokerRequest) request);
            case "ChangeVoters" -> of((ChangeVotersRequest) request);
            case "ReassignPartition" -> of((ReassignPartitionRequest) request);
            case "ReassignPartitions" -> of((ReassignPartitionsRequest) request);
            case "CancelReassignment" -> of((CancelReassignmentRequest) request);
            case "RecoverPartition" -> of((RecoverPartitionRequest) request);
            case "FinaliseFeatureLevel" ->
                new AdminChange("cluster", "level=" + ((FinaliseFeatureLevelRequest) request).getLevel());
            case "DeleteGroup" -> new AdminChange("group:" + ((DeleteGroupRequest) request).getGroup(), "");
            case "ResetOffsets" -> of((ResetOffsetsRequest) request, names);
            case "CommitOffsets" -> of((CommitOffsetsRequest) request, names);
            case "AddOffsets" -> of(((AddOffsetsRequest) request).getOffsets(), names);
            case "AbortTransaction" -> of((AbortTransactionRequest) request);
            case "CreateQueue" -> of((CreateQueueRequest) request);
            case "AlterQueue" -> of((AlterQueueRequest) request);
            case "ResetQueue" -> of((ResetQueueRequest) request);
            case "DeleteQueue" -> of((DeleteQueueRequest) request);
            case "CopyBatches" -> of((CopyBatchesRequest) request, names);
            default -> null;
        };
    }

    private static @Nullable AdminChange of(CreateTopicRequest request) {
        return request.getValidateOnly()
                ? null
                : new AdminChange(
                        "topic:" + request.getName(),
                        "partitions=" + request.getPartitions() + " replicas=" + request.getReplicas() + " config="
                                + listed(request.getConfigMap().entrySet()));
    }

    private static @Nullable AdminChange of(AlterTopicRequest request) {
        return request.getValidateOnly()
                ? null
                : new AdminChange(
                        "topic:" + request.getName(),
                        "partitions=" + request.getPartitions() + " config="
                                + listed(request.getConfigMap().entrySet()) + " reset="
                                + listed(request.getResetConfigList()));
    }

    private static @Nullable AdminChange of(TrimPartitionRequest request) {
        return request.getDryRun()
                ? null
                : new AdminChange(
                        "topic:" + request.getTopic(),
                        "partition=" + request.getPartition() + " offset=" + request.getOffset());
    }

    private static AdminChange of(DemoteBrokerRequest request) {
        return new AdminChange("broker:" + request.getBrokerId(), "demote=" + request.getDemote());
    }

    private static AdminChange of(DrainBrokerRequest request) {
        return new AdminChange("broker:" + request.getBrokerId(), "drain=" + request.getDrain());
    }

    private static @Nullable AdminChange of(DecommissionBrokerRequest request) {
        return request.getDryRun() ? null : new AdminChange("broker:" + request.getBrokerId(), "");
    }

    private static AdminChange of(ChangeVotersRequest request) {
        return new AdminChange("cluster", "add=" + request.getAddBroker() + " remove=" + request.getRemoveBroker());
    }

    private static @Nullable AdminChange of(ReassignPartitionsRequest request) {
        return request.getDryRun()
                ? null
                : new AdminChange(
                        "cluster",
                        "moves=" + request.getMovesCount() + " throttle=" + request.getThrottle() + " replicas="
                                + request.getMovesList().stream()
                                        .limit(MAX_LISTED)
                                        .map(move -> move.getTopic() + "-" + move.getPartition() + "="
                                                + listed(move.getToList()))
                                        .toList());
    }

    private static @Nullable AdminChange of(ReassignPartitionRequest request) {
        return request.getDryRun()
                ? null
                : new AdminChange(
                        "topic:" + request.getTopic(),
                        "partition=" + request.getPartition() + " replicas=" + listed(request.getReplicasList()));
    }

    private static AdminChange of(CancelReassignmentRequest request) {
        return new AdminChange("topic:" + request.getTopic(), "partition=" + request.getPartition());
    }

    private static @Nullable AdminChange of(RecoverPartitionRequest request) {
        return request.getDryRun()
                ? null
                : new AdminChange(
                        "topic:" + request.getTopic(),
                        "partition=" + request.getPartition() + " broker=" + request.getBrokerId() + " force="
                                + request.getForce() + " reason=" + request.getReason());
    }

    private static AdminChange of(ResetOffsetsRequest request, Authorizer names) {
        return new AdminChange("group:" + request.getGroup(), offsets(request.getOffsetsList(), names));
    }

    /** A commit without a member has the effect of a reset. */
    private static @Nullable AdminChange of(CommitOffsetsRequest request, Authorizer names) {
        return request.getMemberId().isEmpty()
                ? new AdminChange("group:" + request.getGroup(), offsets(request.getOffsetsList(), names), true)
                : null;
    }

    private static AdminChange of(AbortTransactionRequest request) {
        return new AdminChange("transactional-id:" + request.getTransactionalId(), "number=" + request.getNumber());
    }

    /** Every listener of a queue repeats this request. */
    private static AdminChange of(CreateQueueRequest request) {
        return new AdminChange(
                "group:" + request.getGroup(),
                "config=" + listed(request.getSettingsMap().entrySet()),
                true);
    }

    private static AdminChange of(AlterQueueRequest request) {
        return new AdminChange(
                "group:" + request.getGroup(),
                "config=" + listed(request.getSetMap().entrySet()) + " reset=" + listed(request.getUnsetList()));
    }

    private static AdminChange of(ResetQueueRequest request) {
        return new AdminChange(
                "group:" + request.getGroup(),
                "force=" + request.getForce() + " partitions=" + request.getOffsetsCount() + " offsets="
                        + request.getOffsetsList().stream()
                                .limit(MAX_LISTED)
                                .map(each -> each.getTopic() + "-" + each.getPartition() + "=" + each.getOffset())
                                .toList());
    }

    private static AdminChange of(DeleteQueueRequest request) {
        return new AdminChange("group:" + request.getGroup(), "force=" + request.getForce());
    }

    /** Moving the log start deletes records; the other requests only append. */
    private static @Nullable AdminChange of(CopyBatchesRequest request, Authorizer names) {
        return request.getStartLog()
                ? new AdminChange(
                        "topic:" + topic(request.getTopicId(), names),
                        "partition=" + request.getPartition() + " start=" + request.getExpectedLogEnd())
                : null;
    }

    private static String offsets(List<OffsetCommit> offsets, Authorizer names) {
        return "partitions=" + offsets.size() + " offsets="
                + offsets.stream()
                        .limit(MAX_LISTED)
                        .map(each ->
                                topic(each.getTopicId(), names) + "-" + each.getPartition() + "=" + each.getOffset())
                        .toList();
    }

    private static String topic(ByteString topicId, Authorizer names) {
        try {
            TopicId id = Objects.requireNonNull(PartitionLookup.id(topicId, ""));
            return Objects.requireNonNullElse(names.topicName(id), id.toString());
        } catch (RejectedException malformed) {
            return "?";
        }
    }

    private static String listed(Collection<?> values) {
        return values.stream().limit(MAX_LISTED).toList().toString();
    }

    void recordDone(AuditLog audit, Caller caller, Object answer) {
        if (caller.method().equals("CreateQueue") && !((CreateQueueResponse) answer).getCreated()) {
            return;
        }
        write(
                audit,
                AuditEvent.done(caller.actor(), caller.method(), resource, detail, index(caller.method(), answer)));
    }

    private void write(AuditLog audit, AuditEvent event) {
        if (frequent) {
            audit.recordFrequent(event);
        } else {
            audit.record(event);
        }
    }

    /** Not by reflection: that would load the descriptors of all messages while the first topic is created. */
    private static long index(String method, Object answer) {
        return switch (method) {
            case "CreateTopic" -> ((CreateTopicResponse) answer).getMetadataIndex();
            case "AlterTopic" -> ((AlterTopicResponse) answer).getMetadataIndex();
            case "DeleteTopic" -> ((DeleteTopicResponse) answer).getMetadataIndex();
            case "DecommissionBroker" -> ((DecommissionBrokerResponse) answer).getMetadataIndex();
            case "ChangeVoters" -> ((ChangeVotersResponse) answer).getVoters().getIndex();
            case "ReassignPartition" -> ((ReassignPartitionResponse) answer).getMetadataIndex();
            case "ReassignPartitions" -> ((ReassignPartitionsResponse) answer).getMetadataIndex();
            case "CancelReassignment" -> ((CancelReassignmentResponse) answer).getMetadataIndex();
            case "RecoverPartition" -> ((RecoverPartitionResponse) answer).getMetadataIndex();
            default -> 0;
        };
    }

    void recordFailed(AuditLog audit, Caller caller, Status status) {
        write(
                audit,
                AuditEvent.failed(
                        caller.actor(),
                        caller.method(),
                        resource,
                        (status.getCode() + ": " + status.getDescription() + " " + detail).strip()));
    }
}
