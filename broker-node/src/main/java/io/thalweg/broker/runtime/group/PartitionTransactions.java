package io.thalweg.broker.runtime.group;

import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.group.TransactionTerm.Call;
import io.thalweg.broker.runtime.group.memory.StateKind;
import io.thalweg.broker.share.coordinator.ShareShard;
import io.thalweg.broker.transaction.coordinator.ShardFigures;
import io.thalweg.broker.transaction.coordinator.TransactionShard;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of one coordinator partition across its terms, on its loop.
 *
 * <p>A refused append ends the term, so on a nearly full disk a single offset commit could keep all transactions from
 * ending. While a transaction is unfinished, all appends of the partition may therefore use the disk's reserve. The
 * partition is then <em>draining</em>: it refuses new transactions and offset commits before it decides anything.
 */
final class PartitionTransactions {
    /** How long the reserve stays available to a partition that is expected to need it. */
    private static final long RESERVE_MILLIS = 10_000;

    private final GroupPartition partition;
    private final PartitionAccess partitions;
    private final TransactionContext context;

    private @Nullable TransactionTerm term;
    /** Whether the last term ended with unfinished transactions. */
    private boolean leftUnfinished;

    private long reserveUntilMillis = Long.MIN_VALUE;
    private volatile ShardFigures figures = ShardFigures.NONE;
    private volatile int pendingOffsets;

    PartitionTransactions(GroupPartition partition, PartitionAccess partitions, TransactionContext context) {
        this.partition = partition;
        this.partitions = partitions;
        this.context = context;
    }

    /** Restores the groups and the transactions of a new term, which the caller starts. */
    TransactionTerm restore(CommittedRows rows, ClassicShard groups) {
        var restored = new TransactionTerm(partition, context, groups);
        restored.shard().limitIds(partition.budget(StateKind.TRANSACTIONAL_IDS)::isFull);
        long nowMillis = partition.now();
        rows.forEach((key, value) -> {
            if (TransactionShard.owns(key)) {
                restored.shard().restore(key, value);
            } else if (!ShareShard.owns(key)) {
                groups.restore(key, value, nowMillis);
            }
        });
        term = restored;
        return restored;
    }

    /** Null while the partition does not serve. */
    @Nullable
    TransactionTerm term() {
        return term;
    }

    void endTerm(long leaderEpoch) {
        TransactionTerm ending = term;
        term = null;
        figures = ShardFigures.NONE;
        pendingOffsets = 0;
        if (ending != null) {
            leftUnfinished = ending.isBusy();
            // Whichever append failed, the rows of any open request may still be committed.
            var unknown = new Rejection.LeadershipLost(null, new LeaderEpoch(leaderEpoch));
            ending.end(new GroupRefusal.ByPartition(partition.id(), new Refusal.ByReplica(unknown)));
        }
    }

    /**
     * The disk has refused the oldest open decision, and with it all later ones. Unless a transaction is unfinished, no
     * open request has stored anything, so the refusal is definite.
     */
    void onNothingStored(Refusal.DiskFull full) {
        if (term != null && !term.isBusy()) {
            term.end(new GroupRefusal.ByPartition(partition.id(), full));
        }
    }

    void onTick() {
        TransactionTerm serving = term;
        if (serving != null) {
            serving.onTick();
            if (serving.equals(term)) {
                figures = serving.shard().figures();
                pendingOffsets = serving.groups().pendingOffsets().size();
            }
        }
    }

    boolean needsNextTick() {
        return term != null && term.needsNextTick();
    }

    int openCalls() {
        return term == null ? 0 : term.openCalls();
    }

    /** Starts a request, if the partition serves. */
    <T> void run(GroupListener<T> listener, BiConsumer<TransactionTerm, Call<T>> request) {
        TransactionTerm serving = term;
        if (serving == null) {
            listener.refused(waitsForSpace() ? diskFull() : new GroupRefusal.NotCoordinator(partition.id()));
        } else {
            Call<T> call = serving.open(listener);
            serving.run(() -> request.accept(serving, call));
        }
    }

    /** As {@link #run}, if this broker also holds its lease. */
    <T> void runLeased(GroupListener<T> listener, BiConsumer<TransactionTerm, Call<T>> request) {
        if (term != null && !partition.leased()) {
            listener.refused(new GroupRefusal.ByPartition(partition.id(), GroupPartition.LEASE_EXPIRED));
        } else {
            run(listener, request);
        }
    }

    /** A coordinator wants a marker written here, and will try again if the partition does not serve. */
    void expectMarker() {
        reserveUntilMillis = partition.now() + RESERVE_MILLIS;
    }

    boolean needsReserve() {
        return (term == null ? leftUnfinished : term.isBusy()) || partition.now() < reserveUntilMillis;
    }

    boolean isDraining() {
        return needsReserve() && partitions.disk().nearlyFull();
    }

    /** Whether this broker leads the partition, but cannot serve because its disk refuses the first append. */
    private boolean waitsForSpace() {
        return term == null
                && partition.isLeading()
                && !needsReserve()
                && partitions.disk().nearlyFull();
    }

    private GroupRefusal diskFull() {
        return new GroupRefusal.ByPartition(
                partition.id(), new Refusal.DiskFull(partitions.disk().freeBytes()));
    }

    /** Runs an offset commit, unless the partition is draining or waits for disk space. */
    void unlessDraining(Runnable commit, Consumer<GroupRefusal> refused) {
        if ((term != null && isDraining()) || waitsForSpace()) {
            refused.accept(diskFull());
        } else {
            commit.run();
        }
    }

    /**
     * Runs a change, unless the disk would refuse its rows. That refusal would end the term. It would also move the
     * leadership to a broker with space, so this method requests the move.
     */
    void unlessDiskFull(Runnable change, Consumer<GroupRefusal> refused) {
        if (partition.isLeading() && partitions.disk().nearlyFull()) {
            partitions.handOffFromFullDisk(partition.id());
            refused.accept(diskFull());
        } else {
            change.run();
        }
    }

    /** As of the last tick; from any thread. */
    ShardFigures figures() {
        return figures;
    }

    /** As of the last tick; from any thread. */
    int pendingOffsets() {
        return pendingOffsets;
    }
}
