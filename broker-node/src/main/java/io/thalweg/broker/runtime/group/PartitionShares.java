package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.group.memory.StateKind;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.coordinator.ShardLimits;
import io.thalweg.broker.share.coordinator.ShareDecision;
import io.thalweg.broker.share.coordinator.ShareShard;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The share groups of one coordinator partition across its terms, on its loop. */
final class PartitionShares {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionShares.class);

    private final GroupPartition partition;
    private final LongSupplier recoveryEpoch;
    /** Null while the partition does not serve. */
    private @Nullable ShareShard shard;

    /** @param recoveryEpoch returns the epoch of the partition's last forced recovery, or 0 */
    PartitionShares(GroupPartition partition, LongSupplier recoveryEpoch) {
        this.partition = partition;
        this.recoveryEpoch = recoveryEpoch;
    }

    /** Restores the shard of a new term, which the caller starts. */
    void restore(CommittedRows rows, GroupShard consumerGroups, long leaderEpoch) {
        var restored = new ShareShard(ShardLimits.DEFAULT, consumerGroups::usesName, leaderEpoch, partition.now());
        rows.forEach((key, value) -> {
            if (ShareShard.owns(key)) {
                restored.restore(key, value);
            }
        });
        restored.limitBy(partition.budget(StateKind.QUEUES), partition.budget(StateKind.MEMBERS));
        consumerGroups.excludeNames(restored::exists);
        shard = restored;
    }

    void start() {
        submit(ShareShard::start);
    }

    void endTerm() {
        shard = null;
    }

    void onTopics(List<TopicShape> topics, Set<TopicId> deleted) {
        submit(serving -> serving.onTopics(topics, deleted));
    }

    void onTick() {
        submit(serving -> serving.onTick(partition.now()));
    }

    private void submit(Function<ShareShard, ShareDecision<Boolean>> event) {
        ShareShard serving = shard;
        if (serving != null) {
            ShareDecision<Boolean> decision = event.apply(serving);
            if (!decision.rows().isEmpty()) {
                partition.append(
                        decision.rows(), false, () -> decision.notes().forEach(partition::note), refusal -> {});
            }
        }
    }

    <T> void run(ShareCoordinators.Operation<T> operation, CompletableFuture<T> result) {
        ShareShard serving = shard;
        if (serving == null) {
            result.completeExceptionally(notStarted(new GroupRefusal.NotCoordinator(partition.id())));
            return;
        }
        ShareDecision<T> decision;
        try {
            // The image that names a recovery may arrive after the leadership that the recovery gave.
            serving.onRecovery(recoveryEpoch.getAsLong());
            decision = operation.on(serving, partition.now());
        } catch (ShareException refusal) {
            respond(List.of(), result, () -> result.completeExceptionally(refusal));
            return;
        } catch (RuntimeException e) {
            LOG.error("a share group request failed in {}; restarting its coordinator", partition.id(), e);
            result.completeExceptionally(unavailable("failed and is restarting"));
            partition.restart();
            return;
        }
        respond(decision.rows(), result, () -> {
            decision.notes().forEach(partition::note);
            result.complete(decision.result());
        });
    }

    /** Responds when these rows and all earlier ones are committed. Without rows, the lease must prove leadership. */
    private void respond(List<Row> rows, CompletableFuture<?> result, Runnable response) {
        if (rows.isEmpty() && !partition.leased()) {
            result.completeExceptionally(
                    new ShareException(ShareError.NOT_COORDINATOR, "The group's coordinator has lost its lease."));
        } else {
            partition.append(rows, false, response, refusal -> result.completeExceptionally(notCommitted(refusal)));
        }
    }

    /** The failure of a request that never reached the shard. */
    static ShareException notStarted(GroupRefusal refusal) {
        if (refusal instanceof GroupRefusal.NotCoordinator) {
            return new ShareException(
                    ShareError.NOT_COORDINATOR, "The broker does not coordinate the group, or is still loading it.");
        }
        return isDiskFull(refusal) ? diskFull() : unavailable("is overloaded");
    }

    /** The failure of a request whose rows may still be committed. */
    private static ShareException notCommitted(GroupRefusal refusal) {
        return isDiskFull(refusal) ? diskFull() : unavailable("could not replicate the change, or was replaced");
    }

    private static boolean isDiskFull(GroupRefusal refusal) {
        return refusal instanceof GroupRefusal.ByPartition failed && failed.refusal() instanceof Refusal.DiskFull;
    }

    private static ShareException diskFull() {
        return new ShareException(
                ShareError.DISK_FULL,
                "The disk of the group's coordinator is nearly full. Free some space, and retry.");
    }

    private static ShareException unavailable(String cause) {
        return new ShareException(
                ShareError.COORDINATOR_UNAVAILABLE, "The group's coordinator " + cause + ". Retry the request.");
    }
}
