package io.thalweg.broker.rpc.queue.admin;

import com.google.protobuf.ByteString;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.admin.FreshImages;
import io.thalweg.broker.rpc.queue.coordinator.QueueCall;
import io.thalweg.broker.rpc.statistics.CallLimit;
import io.thalweg.broker.runtime.share.ShareGroups;
import io.thalweg.broker.share.SavedState;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.StateCopies;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.ExportQueueStateRequest;
import io.thalweg.proto.v1.ExportQueueStateResponse;
import io.thalweg.proto.v1.ImportQueueStateRequest;
import io.thalweg.proto.v1.ImportQueueStateResponse;
import io.thalweg.proto.v1.PeerShareResponse;
import java.util.concurrent.CompletableFuture;

/** Serves the authorized calls that export and import the state of a queue. Thread-safe. */
record QueueTransfers(ImageView view, FreshImages images, ShareGroups groups, QueueGuard guard, CallLimit limit) {
    CompletableFuture<ExportQueueStateResponse> export(GroupId group, ExportQueueStateRequest request) {
        return limit.run(() -> find(request.getTopic(), request.getTopicId(), request.getPartition())
                .thenCompose(partition -> groups.exportState(new ShareKey(group, partition)))
                .thenApply(state -> ExportQueueStateResponse.newBuilder()
                        .setState(ByteString.copyFrom(state.encode()))
                        .setReadPosition(state.readPosition())
                        .setStartOffset(state.startOffset())
                        .setEpoch(state.epoch())
                        .build()));
    }

    CompletableFuture<ImportQueueStateResponse> store(QueueCall call, ImportQueueStateRequest request) {
        SavedState state = stateOf(request);
        return limit.run(() -> call.once(PeerShareResponse::getAhead, () -> store(call, request, state))
                .thenApply(ahead ->
                        ImportQueueStateResponse.newBuilder().setAhead(ahead).build()));
    }

    private CompletableFuture<Boolean> store(QueueCall call, ImportQueueStateRequest request, SavedState state) {
        return find(request.getTopic(), request.getTopicId(), request.getPartition())
                .thenCompose(partition -> groups.exportState(new ShareKey(call.group(), partition))
                        .thenCompose(present -> guard.requireNoLocks(
                                call.group(), partition::equals, present.isHeld() || present.readPosition() < 0))
                        .thenCompose(idle -> call.importState(partition, state, request.getReplace())));
    }

    private static SavedState stateOf(ImportQueueStateRequest request) {
        if (request.getReadPosition() < 0
                || (request.getHold() && !request.getState().isEmpty())) {
            throw new ShareException(
                    ShareError.INVALID_REQUEST, "The read position must not be negative, and a hold has no state.");
        }
        if (request.getState().isEmpty()) {
            return request.getHold() ? SavedState.held() : SavedState.at(request.getReadPosition());
        }
        return StateCopies.relocate(
                SavedState.decode(request.getState().toByteArray()),
                request.getRunsList().stream()
                        .map(run -> new StateCopies.Run(run.getStart(), run.getEnd(), run.getShift()))
                        .toList(),
                request.getReadPosition());
    }

    private CompletableFuture<PartitionId> find(String name, ByteString id, int index) {
        return find(view.image(), name, id, index)
                .exceptionallyCompose(
                        perhapsOutdated -> images.next().thenCompose(image -> find(image, name, id, index)));
    }

    private static CompletableFuture<PartitionId> find(ClusterImage image, String name, ByteString id, int index) {
        try {
            Topic topic = image.topic(name);
            if (topic == null || topic.hidden() || !(id.isEmpty() || topic.id().equals(PartitionLookup.id(id, name)))) {
                throw new RejectedException(PartitionLookup.unknownTopic(name));
            }
            return CompletableFuture.completedFuture(
                    PartitionLookup.partition(image, topic, index).id());
        } catch (RejectedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
