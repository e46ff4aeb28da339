package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.runtime.coordinator.OpenRequest;
import io.thalweg.broker.runtime.coordinator.Shard;
import io.thalweg.broker.runtime.coordinator.Term;
import io.thalweg.broker.runtime.group.memory.CoordinatorMemory;
import io.thalweg.broker.runtime.group.memory.StateKind;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.coordinator.ShareDecision;
import io.thalweg.broker.share.coordinator.ShareShard;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * The share groups of one term.
 *
 * @param recoveryEpoch returns the epoch of the partition's last forced recovery, or 0
 */
record ShareDriver(Term term, ShareShard shard, CoordinatorMemory memory, LongSupplier recoveryEpoch) implements Shard {
    @Override
    public boolean owns(byte[] key) {
        return ShareShard.owns(key);
    }

    @Override
    public void restore(byte[] key, byte[] value) {
        shard.restore(key, value);
    }

    @Override
    public void start() {
        shard.limitBy(memory.pool(StateKind.QUEUES), memory.pool(StateKind.MEMBERS));
        submit(shard.start());
    }

    @Override
    public void onTopics(List<TopicShape> topics, Set<TopicId> deleted) {
        submit(shard.onTopics(topics, deleted));
    }

    @Override
    public void onTick() {
        submit(shard.onTick(term.nowMillis()));
    }

    <T> void run(OpenRequest request, ShareCoordinators.Operation<T> operation, CompletableFuture<T> result) {
        // The image that names a recovery may arrive after the leadership that the recovery gave.
        shard.onRecovery(recoveryEpoch.getAsLong());
        try {
            ShareDecision<T> decision = operation.on(shard, term.nowMillis());
            request.respond(changeOf(decision), () -> result.complete(decision.result()));
        } catch (ShareException rejection) {
            request.respond(Decision.NONE, () -> result.completeExceptionally(rejection));
        }
    }

    private void submit(ShareDecision<?> decision) {
        if (!decision.rows().isEmpty()) {
            term.submit(changeOf(decision));
        }
    }

    private Decision changeOf(ShareDecision<?> decision) {
        return new Decision(decision.rows(), () -> decision.notes().forEach(term::note));
    }
}
