package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.RemovedMember;
import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.group.transactional.OffsetParticipant;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.runtime.coordinator.Shard;
import io.thalweg.broker.runtime.coordinator.Term;
import io.thalweg.broker.runtime.group.memory.CoordinatorMemory;
import io.thalweg.broker.runtime.group.memory.StateKind;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.coordinator.CoordinatorHost;
import io.thalweg.broker.transaction.coordinator.ShardFigures;
import io.thalweg.broker.transaction.coordinator.TransactionLimits;
import io.thalweg.broker.transaction.coordinator.TransactionShard;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.metadata.model.PartitionId;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of one term: runs the pure shard and the offset participant, and brings the responses of other
 * partitions back to the loop.
 */
final class TransactionDriver implements Shard, CoordinatorHost {
    /** As of the last tick; read by any thread. */
    volatile ShardFigures figures = ShardFigures.NONE;

    volatile int pendingOffsets;

    private final Term term;
    private final TransactionContext context;
    private final GroupShard groups;
    private final TransactionShard shard;
    private final OffsetParticipant offsets;
    private final long firstConnection;
    private OptionalLong spareProducerId = OptionalLong.empty();

    TransactionDriver(Term term, TransactionContext context, ClassicShard groups, CoordinatorMemory memory) {
        this.term = term;
        this.context = context;
        this.groups = groups.shard();
        this.firstConnection = context.nextConnection();
        TransactionLimits limits = context.ports().limits();
        this.shard = new TransactionShard(term.partition().index(), limits, this);
        this.offsets = new OffsetParticipant(term.partition(), groups, limits, this, firstConnection);
        shard.limitIds(memory.pool(StateKind.TRANSACTIONAL_IDS)::isFull);
    }

    TransactionShard shard() {
        return shard;
    }

    OffsetParticipant offsets() {
        return offsets;
    }

    GroupShard groups() {
        return groups;
    }

    @Override
    public boolean owns(byte[] key) {
        return TransactionShard.owns(key);
    }

    @Override
    public void restore(byte[] key, byte[] value) {
        shard.restore(key, value);
    }

    /** The last coordinator may have removed a member without ending its transaction. */
    @Override
    public void start() {
        shard.start(context.recoveryEpoch(term.partition()), firstConnection);
        for (TransactionalId id : shard.memberIds()) {
            if (checkOwner(id) != null) {
                shard.onMemberRemoved(id);
            }
        }
        offsets.onTick();
    }

    @Override
    public void onTick() {
        // The image that names a recovery may arrive after the leadership that the recovery gave.
        shard.onRecovery(context.recoveryEpoch(term.partition()));
        shard.onTick();
        offsets.onTick();
        figures = shard.figures();
        pendingOffsets = groups.pendingOffsets().size();
    }

    @Override
    public boolean needsNextTick() {
        return shard.needsNextTick() || offsets.needsNextTick();
    }

    @Override
    public boolean needsReserve() {
        return shard.hasTransactions() || groups.pendingOffsets().size() > 0;
    }

    /** Aborts the member's transaction. */
    void onMemberRemoved(RemovedMember removed) {
        String member = removed.member().value();
        if (TransactionalId.allowsMember(member)) {
            shard.onMemberRemoved(TransactionalId.ofMember(removed.group().value(), member));
        }
    }

    /** Why the owner of an id is not a member of its group; null if it is, or if the id has a name. */
    @Nullable
    GroupRejection checkOwner(TransactionalId id) {
        TransactionalId.Member owner = id.member();
        return owner == null
                ? null
                : groups.checkCommit(new GroupId(owner.group()), new MemberId(owner.memberId()), 0, Set.of());
    }

    /** Runs an init or an end, after fetching a producer id if it may need one. */
    void withProducerId(TransactionalId id, ListenerReply<?> call, Runnable request) {
        if (spareProducerId.isPresent() || !shard.needsProducerId(id)) {
            request.run();
            return;
        }
        context.ports()
                .producerIds()
                .get()
                .whenComplete((fresh, failure) -> term.post(() -> {
                    if (failure == null) {
                        spareProducerId = OptionalLong.of(fresh);
                        request.run();
                    } else {
                        call.refused(
                                TransactionError.COORDINATOR_UNAVAILABLE,
                                "The coordinator got no producer id from the metadata leader: " + failure);
                    }
                }));
    }

    // ---- for the shard and the participant

    @Override
    public long steadyMillis() {
        return term.nowMillis();
    }

    @Override
    public long wallMillis() {
        return context.ports().wallMillis().getAsLong();
    }

    @Override
    public long earliestMillis() {
        return context.ports().earliestMillis().getAsLong();
    }

    @Override
    public long latestMillis() {
        return context.ports().latestMillis().getAsLong();
    }

    @Override
    public void submit(Decision decision) {
        term.submit(decision);
    }

    @Override
    public void writeMarker(PartitionId participant, TransactionMarker marker, Consumer<Boolean> result) {
        context.ports()
                .participants()
                .writeMarker(participant, marker)
                .whenComplete((stored, failure) -> term.post(() -> result.accept(failure == null && stored)));
    }

    @Override
    public void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses) {
        context.ports().coordinators().enlist(enlistment, response -> term.post(() -> responses.accept(response)));
    }

    @Override
    public OptionalLong takeProducerId() {
        OptionalLong taken = spareProducerId;
        spareProducerId = OptionalLong.empty();
        return taken;
    }

    @Override
    public boolean acceptsNewTransactions() {
        return !term.isDraining();
    }

    @Override
    public void onDecided(boolean committed) {
        (committed ? context.committed : context.aborted).increment();
    }

    @Override
    public void onTimedOut(TransactionalId id, int timeoutMillis) {
        context.timedOut.increment();
        note("Aborted the transaction of " + id + " after its timeout of " + timeoutMillis + " ms");
    }

    @Override
    public void note(String line) {
        term.note(line);
    }
}
