package io.thalweg.client.internal.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.OffsetRun;
import io.thalweg.client.api.copy.QueueState;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import io.thalweg.client.internal.runtime.port.CopyCalls;
import io.thalweg.proto.v1.AccessChangeResponse;
import io.thalweg.proto.v1.AccessServiceGrpc;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.AwaitMirrorFenceRequest;
import io.thalweg.proto.v1.AwaitMirrorFenceResponse;
import io.thalweg.proto.v1.ChangeRulesRequest;
import io.thalweg.proto.v1.ChangeRulesResponse;
import io.thalweg.proto.v1.CopyBatchesRequest;
import io.thalweg.proto.v1.CopyBatchesResponse;
import io.thalweg.proto.v1.CreateTokenRequest;
import io.thalweg.proto.v1.ExportAccessRequest;
import io.thalweg.proto.v1.ExportAccessResponse;
import io.thalweg.proto.v1.ExportQueueStateRequest;
import io.thalweg.proto.v1.FetchRequest;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.ImportQueueStateRequest;
import io.thalweg.proto.v1.ImportQueueStateResponse;
import io.thalweg.proto.v1.Permission;
import io.thalweg.proto.v1.ProduceServiceGrpc;
import io.thalweg.proto.v1.QueueAdminServiceGrpc;
import io.thalweg.proto.v1.SetQuotaRequest;
import io.thalweg.proto.v1.UserQuota;
import io.thalweg.proto.v1.WhoAmIRequest;
import io.thalweg.proto.v1.WhoAmIResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The calls of a copy on gRPC. */
final class GrpcCopyCalls implements CopyCalls {

    static final int RULES_IN_A_CALL = 500;

    private final Channels channels;
    private final long attemptMillis;

    GrpcCopyCalls(Channels channels, long attemptMillis) {
        this.channels = channels;
        this.attemptMillis = attemptMillis;
    }

    private <Q, A, T> CompletableFuture<T> call(
            BrokerAddress broker, MethodDescriptor<Q, A> method, Q request, Function<A, T> mapping) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(attemptMillis, TimeUnit.MILLISECONDS);
        return UnaryCall.<A, T>start(
                answer -> ClientCalls.asyncUnaryCall(channels.to(broker).newCall(method, options), request, answer),
                mapping);
    }

    @Override
    public CompletableFuture<ClusterCut> cut(BrokerAddress broker, Map<String, UUID> topics, CutScope scope) {
        return new CutCall(channels.to(broker), attemptMillis, topics).start(scope);
    }

    @Override
    public CompletableFuture<Fetched> read(
            BrokerAddress leader, LogName log, long offset, long epochBefore, int maxBytes, boolean withOpen) {
        var request = fetch(log, offset).setMaxBytes(maxBytes).setForCut(true).setReadUncommitted(withOpen);
        if (epochBefore >= 0) {
            request.setPositionEpoch(epochBefore);
        }
        return call(
                leader,
                FetchMarshaller.UNARY,
                request.build(),
                answer -> new Fetched(
                        FetchMarshaller.batchesOf(answer),
                        answer.getTransactionNumbersList(),
                        answer.getCompactedEnd(),
                        answer.getExpiredEnd(),
                        answer.getUndecidedOffsetsList()));
    }

    @Override
    public CompletableFuture<Boolean> awaitCommit(BrokerAddress leader, LogName log, long offset, long waitMillis) {
        var request = fetch(log, offset)
                .setMaxBytes(1)
                .setMaxWaitMillis((int) Math.min(waitMillis, attemptMillis / 2))
                .build();
        return call(
                leader,
                FetchServiceGrpc.getFetchMethod(),
                request,
                answer -> !answer.getBatches().isEmpty());
    }

    private static FetchRequest.Builder fetch(LogName log, long offset) {
        return FetchRequest.newBuilder()
                .setTopicId(Ids.toBytes(log.topicId()))
                .setPartition(log.partition().partition())
                .setOffset(offset)
                .setAsStored(true);
    }

    @Override
    public CompletableFuture<StoredLogs.Appended> append(
            BrokerAddress leader,
            LogName log,
            long logEnd,
            UUID sourceTopicId,
            List<StoredBatch> batches,
            long fillTo,
            long fillTimeMillis) {
        var bytes = ByteBuffer.allocate(
                batches.stream().mapToInt(StoredBatch::length).sum());
        batches.forEach(batch -> bytes.put(batch.bytes()));
        var request = copyTo(log, logEnd)
                .setSourceTopicId(Ids.toBytes(sourceTopicId))
                .setFillTo(fillTo)
                .setFillTimeMillis(fillTimeMillis)
                .setFromOffset(batches.isEmpty() ? 0 : batches.get(0).offset())
                .setBatches(UnsafeByteOperations.unsafeWrap(bytes.flip()))
                .build();
        return call(
                leader,
                ProduceServiceGrpc.getCopyBatchesMethod(),
                request,
                answer -> new StoredLogs.Appended(answer.getBatches(), answer.getLogEnd()));
    }

    @Override
    public CompletableFuture<Long> startAtEnd(BrokerAddress leader, LogName log, long logEnd) {
        var request = copyTo(log, logEnd).setStartLog(true).build();
        return call(leader, ProduceServiceGrpc.getCopyBatchesMethod(), request, CopyBatchesResponse::getLogEnd);
    }

    @Override
    public CompletableFuture<Boolean> compact(BrokerAddress leader, LogName log, long logEnd) {
        var request = copyTo(log, logEnd)
                .setSourceTopicId(Ids.toBytes(log.topicId()))
                .setCompact(true)
                .build();
        return call(leader, ProduceServiceGrpc.getCopyBatchesMethod(), request, CopyBatchesResponse::getCompacting);
    }

    @Override
    public CompletableFuture<Optional<StoredLogs.Copied>> lastCopied(BrokerAddress leader, LogName log) {
        var request = copyTo(log, 0)
                .setSourceTopicId(Ids.toBytes(log.topicId()))
                .setDescribe(true)
                .build();
        return call(leader, ProduceServiceGrpc.getCopyBatchesMethod(), request, response -> {
            var last = response.getLastCopied();
            return response.hasLastCopied()
                    ? Optional.of(new StoredLogs.Copied(
                            last.getOffset(), last.getSourceOffset(), last.getCount(), last.getAppendTimeMillis()))
                    : Optional.empty();
        });
    }

    @Override
    public CompletableFuture<QueueState> exportQueue(BrokerAddress broker, String group, LogName log) {
        var request = ExportQueueStateRequest.newBuilder()
                .setGroup(group)
                .setTopic(log.partition().topic())
                .setPartition(log.partition().partition())
                .setTopicId(Ids.toBytes(log.topicId()))
                .build();
        return call(
                broker,
                QueueAdminServiceGrpc.getExportQueueStateMethod(),
                request,
                found -> new QueueState(
                        found.getStartOffset(),
                        found.getReadPosition(),
                        found.getEpoch(),
                        Base64.getEncoder().encodeToString(found.getState().toByteArray())));
    }

    @Override
    public CompletableFuture<Boolean> importQueue(
            BrokerAddress broker,
            String group,
            LogName log,
            QueueState state,
            List<OffsetRun> runs,
            long readPosition,
            boolean replace) {
        var request = ImportQueueStateRequest.newBuilder()
                .setState(ByteString.copyFrom(Base64.getDecoder().decode(state.encoded())))
                .setReadPosition(readPosition)
                .setReplace(replace);
        runs.forEach(run ->
                request.addRunsBuilder().setStart(run.start()).setEnd(run.end()).setShift(run.shift()));
        return sendImport(broker, group, log, request);
    }

    @Override
    public CompletableFuture<Boolean> holdQueue(BrokerAddress broker, String group, LogName log) {
        return sendImport(
                broker, group, log, ImportQueueStateRequest.newBuilder().setHold(true));
    }

    private CompletableFuture<Boolean> sendImport(
            BrokerAddress broker, String group, LogName log, ImportQueueStateRequest.Builder request) {
        request.setGroup(group)
                .setTopic(log.partition().topic())
                .setPartition(log.partition().partition())
                .setTopicId(Ids.toBytes(log.topicId()));
        return call(
                broker,
                QueueAdminServiceGrpc.getImportQueueStateMethod(),
                request.build(),
                ImportQueueStateResponse::getAhead);
    }

    private static CopyBatchesRequest.Builder copyTo(LogName log, long logEnd) {
        return CopyBatchesRequest.newBuilder()
                .setTopicId(Ids.toBytes(log.topicId()))
                .setPartition(log.partition().partition())
                .setExpectedLogEnd(logEnd);
    }

    @Override
    public CompletableFuture<ExportedAccess> exportAccess(BrokerAddress broker) {
        var request = WhoAmIRequest.getDefaultInstance();
        return call(broker, AccessServiceGrpc.getWhoAmIMethod(), request, WhoAmIResponse::getNothingToExport)
                .thenCompose(nothing -> nothing
                        ? CompletableFuture.completedFuture(ExportedAccess.NONE)
                        : exportFrom(broker, 0, ExportAccessResponse.newBuilder()));
    }

    private CompletableFuture<ExportedAccess> exportFrom(
            BrokerAddress broker, int page, ExportAccessResponse.Builder all) {
        var request = ExportAccessRequest.newBuilder().setPage(page).build();
        return call(broker, AccessServiceGrpc.getExportAccessMethod(), request, answer -> answer)
                .thenCompose(answer -> {
                    if (page > 0 && answer.getAccessIndex() != all.getAccessIndex()) {
                        throw ThalwegException.of(ErrorReason.STALE_VERSION, "users or ACLs changed during the export");
                    }
                    all.mergeFrom(answer);
                    return answer.getMore()
                            ? exportFrom(broker, page + 1, all)
                            : CompletableFuture.completedFuture(exported(all));
                });
    }

    private static ExportedAccess exported(ExportAccessResponse.Builder all) {
        AccessMode mode = switch (all.getMode()) {
            case ACCESS_MODE_OPEN -> AccessMode.OPEN;
            case ACCESS_MODE_OBSERVE -> AccessMode.OBSERVE;
            default -> AccessMode.ENFORCE;
        };
        byte[] entries = all.clearAccessIndex().clearMode().clearMore().build().toByteArray();
        return new ExportedAccess(mode, Base64.getEncoder().encodeToString(entries));
    }

    @Override
    public List<ImportStep> importSteps(ExportedAccess access) {
        ExportAccessResponse all = decode(access);
        List<ImportStep> steps = new ArrayList<>();
        var rules = AccessDifference.acls(all).stream()
                .filter(rule -> isMatchable(AccessMapping.toRule(rule)))
                .sorted(Comparator.comparing(rule -> rule.getPermission() != Permission.PERMISSION_DENY))
                .toList();
        // Users first: a certificate proves a name without an entry, and it is the entry that disables it.
        all.getUsersList()
                .forEach(user -> steps.add(step(user.getName(), 0, AccessServiceGrpc.getCreateUserMethod(), user)));
        for (UserQuota quota : all.getQuotasList()) {
            var request = SetQuotaRequest.newBuilder()
                    .setQuota(quota)
                    .setAllowIneffective(true)
                    .build();
            steps.add(step("", 0, AccessServiceGrpc.getSetQuotaMethod(), request));
        }
        for (int from = 0; from < rules.size(); from += RULES_IN_A_CALL) {
            var request = ChangeRulesRequest.newBuilder()
                    .setAllowIneffective(true)
                    .addAllRules(rules.subList(from, Math.min(rules.size(), from + RULES_IN_A_CALL)))
                    .build();
            steps.add(new ImportStep(
                    "",
                    0,
                    broker -> call(
                            broker,
                            AccessServiceGrpc.getAddRulesMethod(),
                            request,
                            ChangeRulesResponse::getMetadataIndex)));
        }
        for (CreateTokenRequest token : all.getTokensList()) {
            steps.add(step(token.getUser(), token.getExpiresMillis(), AccessServiceGrpc.getCreateTokenMethod(), token));
        }
        return steps;
    }

    @Override
    public List<ImportStep> replaceSteps(ExportedAccess current, ExportedAccess wanted) {
        return AccessDifference.between(decode(current), decode(wanted)).stream()
                .map(change -> step(change))
                .toList();
    }

    private <Q, A> ImportStep step(AccessDifference.Change<Q, A> change) {
        long expiresMillis = change.request() instanceof CreateTokenRequest token ? token.getExpiresMillis() : 0;
        return new ImportStep(
                "", expiresMillis, broker -> call(broker, change.method(), change.request(), change.index()));
    }

    @Override
    public CompletableFuture<List<Integer>> awaitMirrorFence(BrokerAddress broker) {
        return call(
                broker,
                AdminServiceGrpc.getAwaitMirrorFenceMethod(),
                AwaitMirrorFenceRequest.getDefaultInstance(),
                AwaitMirrorFenceResponse::getBrokersList);
    }

    @Override
    public List<AccessRule> skippedRules(ExportedAccess access) {
        return decode(access).getRulesList().stream()
                .map(AccessMapping::toRule)
                .filter(rule -> rule instanceof AccessRule && !isMatchable(rule))
                .map(AccessRule.class::cast)
                .toList();
    }

    static boolean isMatchable(AclEntry rule) {
        return rule.resource().whyUnmatchable().isEmpty();
    }

    private <Q> ImportStep step(
            String user, long expiresMillis, MethodDescriptor<Q, AccessChangeResponse> method, Q request) {
        return new ImportStep(
                user, expiresMillis, broker -> call(broker, method, request, AccessChangeResponse::getMetadataIndex));
    }

    private static ExportAccessResponse decode(ExportedAccess access) {
        try {
            return ExportAccessResponse.parseFrom(Base64.getDecoder().decode(access.encoded()));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("the data is not a valid export of users and ACLs", e);
        }
    }
}
