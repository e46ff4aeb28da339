package io.thalweg.broker.group.transactional;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.transaction.coordinator.CoordinatorHost;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Reads of committed offsets that wait for pending offsets. Most transactions end sooner than a client would retry. */
final class StableFetches {
    static final long MAX_WAIT_MILLIS = 500;

    private record Fetch(
            GroupId group, Set<PartitionId> partitions, long deadlineMillis, Consumer<StableOffsets> response) {}

    private final GroupShard shard;
    private final CoordinatorHost host;
    private List<Fetch> waiting = new ArrayList<>();

    StableFetches(GroupShard shard, CoordinatorHost host) {
        this.shard = shard;
        this.host = host;
    }

    void fetch(GroupId group, Set<PartitionId> partitions, Consumer<StableOffsets> response) {
        respondOrWait(new Fetch(group, partitions, host.steadyMillis() + MAX_WAIT_MILLIS, response));
    }

    /** Responds to the reads whose offsets are stable, or whose time is over. */
    void respondToStable() {
        if (isWaiting()) {
            List<Fetch> due = waiting;
            waiting = new ArrayList<>();
            due.forEach(this::respondOrWait);
        }
    }

    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    private void respondOrWait(Fetch fetch) {
        Set<PartitionId> unstable = shard.pendingOffsets().among(fetch.group(), fetch.partitions());
        if (unstable.isEmpty() || fetch.deadlineMillis() <= host.steadyMillis()) {
            var offsets = new StableOffsets(shard.offsets(fetch.group(), fetch.partitions()), unstable);
            host.submit(new Decision(List.of(), () -> fetch.response().accept(offsets)));
        } else {
            waiting.add(fetch);
        }
    }
}
