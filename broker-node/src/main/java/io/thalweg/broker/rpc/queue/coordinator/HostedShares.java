package io.thalweg.broker.rpc.queue.coordinator;

import com.google.protobuf.ByteString;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.runtime.group.ShareCoordinators;
import io.thalweg.broker.share.ResetFilter;
import io.thalweg.broker.share.SavedState;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareHeartbeat;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareState;
import io.thalweg.broker.share.ShareWrite;
import io.thalweg.broker.share.ShareWriteResult;
import io.thalweg.broker.share.coordinator.ShareDecision;
import io.thalweg.broker.share.coordinator.ShareShard;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.PeerShareRequest;
import io.thalweg.proto.v1.PeerShareResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Passes requests to the share groups that this broker coordinates. Never blocks. Thread-safe. */
final class HostedShares {
    private final ShareCoordinators coordinators;

    HostedShares(ShareCoordinators coordinators) {
        this.coordinators = coordinators;
    }

    CompletableFuture<ShareState> takeOver(int index, ShareKey key, long leaderEpoch) {
        return coordinators.drain(index, (shard, now) -> shard.takeOver(key, leaderEpoch));
    }

    CompletableFuture<List<ShareWriteResult>> write(int index, List<ShareWrite> writes) {
        return coordinators.drain(index, (shard, now) -> shard.write(writes));
    }

    CompletableFuture<ShareHeartbeat.Response> heartbeat(int index, ShareHeartbeat heartbeat) {
        ShareCoordinators.Operation<ShareHeartbeat.Response> beat = (shard, now) -> shard.heartbeat(heartbeat, now);
        // A join needs the reserve. Other heartbeats store nothing, so they succeed even without it.
        return coordinators
                .drain(index, beat)
                .exceptionallyCompose(
                        problem -> problem instanceof ShareException refusal && refusal.error() == ShareError.DISK_FULL
                                ? coordinators.run(index, beat)
                                : CompletableFuture.failedFuture(problem));
    }

    /**
     * Runs any request but a take-over, which has several responses. The response has no call number.
     *
     * @throws IllegalArgumentException if the request is malformed
     */
    CompletableFuture<PeerShareResponse.Builder> run(PeerShareRequest request) {
        int index = request.getShard();
        return switch (request.getRequestCase()) {
            case WRITE ->
                write(index, StateMessages.decodeWrites(request.getWrite())).thenApply(StateMessages::encodeResults);
            case CREATE -> create(index, request.getCreate());
            case ALTER -> alter(index, request.getAlter());
            case RESET -> reset(index, request.getReset());
            case EXPORT_STATE -> exportState(index, request.getExportState());
            case IMPORT_STATE -> importState(index, request.getImportState());
            case DELETE_OFFSETS -> deleteOffsets(index, request.getDeleteOffsets());
            case AWAIT_TOPICS -> {
                var group = new GroupId(request.getAwaitTopics().getGroup());
                List<String> names = request.getAwaitTopics().getNamesList();
                yield withoutResult(coordinators.run(index, (shard, now) -> shard.awaitTopics(group, names)));
            }
            case DELETE_GROUP -> {
                var group = new GroupId(request.getDeleteGroup());
                yield withoutResult(coordinators.run(index, (shard, now) -> shard.delete(group)));
            }
            case DESCRIBE_GROUP -> {
                var group = new GroupId(request.getDescribeGroup());
                yield describe(index, shard -> List.of(shard.describe(group)));
            }
            case LIST_GROUPS -> describe(index, ShareShard::list);
            case TAKE_OVER, CLUSTER_ID, REQUEST_NOT_SET ->
                throw new IllegalArgumentException("unknown kind of request");
        };
    }

    private CompletableFuture<PeerShareResponse.Builder> create(int index, PeerShareRequest.Create request) {
        var group = new GroupId(request.getGroup());
        return coordinators.drain(index, (shard, now) -> {
            ShareDecision<Boolean> decision = shard.create(group, request.getSettingsMap(), now);
            var response = PeerShareResponse.newBuilder()
                    .setCreated(decision.result())
                    .putAllStoredSettings(shard.storedSettings(group));
            return new ShareDecision<>(decision.rows(), decision.notes(), response);
        });
    }

    private CompletableFuture<PeerShareResponse.Builder> alter(int index, PeerShareRequest.Alter request) {
        var group = new GroupId(request.getGroup());
        Set<String> unset = new HashSet<>(request.getUnsetList());
        CompletableFuture<Map<String, String>> stored = coordinators.commit(
                index,
                (shard, now) -> shard.alter(
                        group, request.getInitialMap(), request.getSetMap(), unset, request.getValidateOnly(), now));
        return stored.thenApply(settings -> PeerShareResponse.newBuilder().putAllStoredSettings(settings));
    }

    private CompletableFuture<PeerShareResponse.Builder> reset(int index, PeerShareRequest.Reset request) {
        var group = new GroupId(request.getGroup());
        Map<PartitionId, Long> offsets = ShareGroupMessages.decodeOffsets(request.getOffsetsList());
        Map<PartitionId, ResetFilter> filters = new HashMap<>();
        for (PeerShareRequest.Filter filter : request.getFiltersList()) {
            filters.put(
                    StateMessages.decode(filter.getEnd()),
                    new ResetFilter(filter.getEnd().getOffset(), filter.getTimeMillis()));
        }
        return withoutResult(coordinators.commit(index, (shard, now) -> shard.reset(group, offsets, filters, now)));
    }

    private CompletableFuture<PeerShareResponse.Builder> deleteOffsets(
            int index, PeerShareRequest.DeleteOffsets request) {
        var group = new GroupId(request.getGroup());
        Set<TopicId> topics = request.getTopicIdsList().stream()
                .map(id -> TopicId.fromBytes(id.toByteArray()))
                .collect(Collectors.toSet());
        return withoutResult(coordinators.run(index, (shard, now) -> shard.deleteOffsets(group, topics)));
    }

    private CompletableFuture<PeerShareResponse.Builder> describe(
            int index, Function<ShareShard, List<ShareGroupDescription>> query) {
        CompletableFuture<List<ShareGroupDescription>> groups =
                coordinators.run(index, (shard, now) -> new ShareDecision<>(List.of(), List.of(), query.apply(shard)));
        return groups.thenApply(ShareGroupMessages::encodeGroups);
    }

    private static CompletableFuture<PeerShareResponse.Builder> withoutResult(CompletableFuture<Boolean> done) {
        return done.thenApply(ignored -> PeerShareResponse.newBuilder());
    }

    private CompletableFuture<PeerShareResponse.Builder> exportState(int index, PeerShareRequest.Transfer request) {
        ShareKey key = StateMessages.key(request.getGroup(), request.getPartition());
        CompletableFuture<SavedState> saved = coordinators.run(index, (shard, now) -> shard.exportState(key));
        return saved.thenApply(
                state -> PeerShareResponse.newBuilder().setSavedState(ByteString.copyFrom(state.encode())));
    }

    private CompletableFuture<PeerShareResponse.Builder> importState(int index, PeerShareRequest.Transfer request) {
        ShareKey key = StateMessages.key(request.getGroup(), request.getPartition());
        SavedState state = SavedState.decode(request.getState().toByteArray());
        CompletableFuture<Boolean> ahead =
                coordinators.commit(index, (shard, now) -> shard.importState(key, state, request.getReplace()));
        return ahead.thenApply(PeerShareResponse.newBuilder()::setAhead);
    }
}
