package io.thalweg.broker.rpc.authorization;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.thalweg.broker.group.ResolvedGroups;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.security.audit.AuditEvent;
import io.thalweg.broker.security.audit.AuditLog;
import io.thalweg.broker.security.authorization.Authorizer;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.CommitOffsetsRequest;
import io.thalweg.proto.v1.CreateQueueResponse;
import io.thalweg.proto.v1.OffsetCommit;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request that changes topics, brokers, groups or transactions, as the audit log tells it. The access service audits
 * its own changes, since their requests hold secrets.
 *
 * @param frequent whether applications make this change too; see {@link AuditLog#recordFrequent}
 */
record AdminChange(String resource, String detail, boolean frequent) {
    private static final int MAX_LISTED = 50;

    static final AdminChange CLUSTER = of("cluster");

    static AdminChange of(String resource) {
        return new AdminChange(resource, "", false);
    }

    static AdminChange topic(String name) {
        return of("topic:" + name);
    }

    static AdminChange group(String name) {
        return of("group:" + name);
    }

    static AdminChange broker(int id) {
        return of("broker:" + id);
    }

    /** A commit without a member has the effect of a reset, and one of {@code TOPIC.resolved} resolves letters. */
    static @Nullable AdminChange commit(CommitOffsetsRequest request, Authorizer names) {
        return request.getMemberId().isEmpty() || request.getGroup().endsWith(ResolvedGroups.SUFFIX)
                ? group(request.getGroup())
                        .withOffsets(request.getOffsetsList(), names)
                        .asFrequent()
                : null;
    }

    AdminChange with(String name, Object value) {
        return new AdminChange(resource, (detail.isEmpty() ? "" : detail + " ") + name + "=" + text(value), frequent);
    }

    <T> AdminChange with(String name, List<T> values, Function<T, String> format) {
        return with(name, values.stream().limit(MAX_LISTED).map(format).toList());
    }

    AdminChange withIf(boolean present, String name, Object value) {
        return present ? with(name, value) : this;
    }

    AdminChange withOffsets(List<OffsetCommit> offsets, Authorizer names) {
        Function<OffsetCommit, String> format =
                each -> topicName(each.getTopicId(), names) + "-" + each.getPartition() + "=" + each.getOffset();
        return with("partitions", offsets.size()).with("offsets", offsets, format);
    }

    AdminChange asFrequent() {
        return new AdminChange(resource, detail, true);
    }

    @Nullable
    AdminChange unless(boolean dryRun) {
        return dryRun ? null : this;
    }

    static String topicName(ByteString topicId, Authorizer names) {
        try {
            TopicId id = Objects.requireNonNull(PartitionLookup.id(topicId, ""));
            return Objects.requireNonNullElse(names.topicName(id), id.toString());
        } catch (RejectedException malformed) {
            return "?";
        }
    }

    /** Truncates collections and maps. */
    static String text(Object value) {
        Object shown = value instanceof Map<?, ?> map ? map.entrySet() : value;
        return String.valueOf(
                shown instanceof Collection<?> all
                        ? all.stream().limit(MAX_LISTED).toList()
                        : shown);
    }

    void recordDone(AuditLog audit, Caller caller, Object answer, long metadataIndex) {
        if (caller.method().equals("CreateQueue") && !((CreateQueueResponse) answer).getCreated()) {
            return;
        }
        String done = UndoRules.withEntry(this, answer).detail();
        AuditEvent.done(caller.actor(), caller.method(), resource, done, metadataIndex)
                .withPrevious(caller.previous())
                .forEach(event -> write(audit, event));
    }

    private void write(AuditLog audit, AuditEvent event) {
        if (frequent) {
            audit.recordFrequent(event);
        } else {
            audit.record(event);
        }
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
