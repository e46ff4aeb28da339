package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.RemovedMember;
import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.group.transactional.OffsetParticipant;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.coordinator.CoordinatorHost;
import io.thalweg.broker.transaction.coordinator.CoordinatorRules;
import io.thalweg.broker.transaction.coordinator.Reply;
import io.thalweg.broker.transaction.coordinator.TransactionLimits;
import io.thalweg.broker.transaction.coordinator.TransactionShard;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.metadata.model.PartitionId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transactions of a coordinator partition while it serves: runs the pure shard and offset participant on the
 * partition's loop, brings the responses of other partitions back to that loop, and fails the open requests when the
 * term ends.
 */
final class TransactionTerm implements CoordinatorHost {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionTerm.class);

    private final GroupPartition partition;
    private final TransactionContext context;
    private final GroupShard groups;
    private final TransactionShard shard;
    private final OffsetParticipant offsets;
    private final long firstConnection;
    private final Set<Call<?>> calls = new LinkedHashSet<>();
    /** Responses from other threads. It is bounded by the markers and enlistments in flight. */
    private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();

    private OptionalLong spareProducerId = OptionalLong.empty();
    private boolean ended;

    TransactionTerm(GroupPartition partition, TransactionContext context, ClassicShard groups) {
        this.partition = partition;
        this.context = context;
        this.groups = groups.shard();
        this.firstConnection = context.nextConnection();
        TransactionLimits limits = context.ports().limits();
        this.shard = new TransactionShard(partition.id().index(), limits, CoordinatorRules.ALL, this);
        this.offsets =
                new OffsetParticipant(partition.id(), groups, limits, CoordinatorRules.ALL, this, firstConnection);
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

    /** After the rows are restored. The last coordinator may have removed a member without ending its transaction. */
    void start() {
        shard.start(context.recoveryEpoch(partition.id()), firstConnection);
        for (TransactionalId id : shard.memberIds()) {
            if (checkOwner(id) != null) {
                shard.onMemberRemoved(id);
            }
        }
        offsets.onTick();
    }

    void onTick() {
        drainInbox();
        run(() -> {
            // The image that names a recovery may arrive after the leadership that the recovery gave.
            shard.onRecovery(context.recoveryEpoch(partition.id()));
            shard.onTick();
            offsets.onTick();
        });
    }

    boolean needsNextTick() {
        return shard.needsNextTick() || offsets.needsNextTick();
    }

    /** Whether further writes are needed to finish a transaction. */
    boolean isBusy() {
        return shard.hasTransactions() || groups.pendingOffsets().size() > 0;
    }

    /** Aborts the transactions of the members that a submitted decision removes. */
    void onSubmitted(GroupDecision decision) {
        for (RemovedMember removed : decision.removedMembers()) {
            String member = removed.member().value();
            if (TransactionalId.allowsMember(member)) {
                shard.onMemberRemoved(TransactionalId.ofMember(removed.group().value(), member));
            }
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

    /** The requests that are still open may or may not have taken effect. */
    void end(GroupRefusal unknownOutcome) {
        ended = true;
        List.copyOf(calls).forEach(call -> call.fail(unknownOutcome));
    }

    int openCalls() {
        return calls.size();
    }

    /** Runs a step of this term. If it throws, something may be half done, so the term ends. */
    void run(Runnable step) {
        if (ended) {
            return;
        }
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.error("a transaction request failed in {}; restarting its coordinator", partition.id(), e);
            if (!ended) {
                partition.restart();
            }
        }
    }

    /** Runs an init or an end, after fetching a producer id if it may need one. */
    void withProducerId(TransactionalId id, Call<?> call, Runnable request) {
        if (spareProducerId.isPresent() || !shard.needsProducerId(id)) {
            request.run();
            return;
        }
        context.ports()
                .producerIds()
                .get()
                .whenComplete((fresh, failure) -> post(() -> {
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
        return partition.now();
    }

    @Override
    public long wallMillis() {
        return context.ports().wallMillis().getAsLong();
    }

    @Override
    public void submit(Decision decision) {
        if (!ended) {
            List<Row> rows = decision.rows().stream()
                    .map(row -> new Row(row.key(), row.value()))
                    .toList();
            partition.append(rows, decision.mayUseReserve(), () -> run(decision.effects()), refusal -> {});
        }
    }

    @Override
    public void writeMarker(PartitionId participant, TransactionMarker marker, Consumer<Boolean> result) {
        context.ports()
                .participants()
                .writeMarker(participant, marker)
                .whenComplete((stored, failure) -> post(() -> result.accept(failure == null && stored)));
    }

    @Override
    public void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses) {
        context.ports().coordinators().enlist(enlistment, response -> post(() -> responses.accept(response)));
    }

    @Override
    public OptionalLong takeProducerId() {
        OptionalLong taken = spareProducerId;
        spareProducerId = OptionalLong.empty();
        return taken;
    }

    @Override
    public boolean acceptsNewTransactions() {
        return !partition.transactions().isDraining();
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
        partition.note(line);
    }

    /** From any thread. If the mailbox is full, the next response or tick runs the step. */
    private void post(Runnable step) {
        inbox.add(step);
        partition.mailbox().offer(this::drainInbox);
    }

    private void drainInbox() {
        for (Runnable step = inbox.poll(); step != null; step = inbox.poll()) {
            run(step);
        }
    }

    <T> Call<T> open(GroupListener<T> listener) {
        var call = new Call<>(listener);
        calls.add(call);
        return call;
    }

    /** A request without a response. Its listener hears exactly one outcome. */
    final class Call<T> implements Reply<T> {
        private final GroupListener<T> listener;

        private Call(GroupListener<T> listener) {
            this.listener = listener;
        }

        @Override
        public void done(T result) {
            if (calls.remove(this)) {
                listener.done(result);
            }
        }

        @Override
        public void refused(TransactionError error, String message) {
            fail(new GroupRefusal.ByTransaction(error, message));
        }

        /** Responds with what was read from the shard, when the decisions that it reflects are committed. */
        void doneWhenCommitted(T result) {
            submit(new Decision(List.of(), false, () -> done(result)));
        }

        /** Refuses for the group, after a write has proved that no other coordinator could have taken the request. */
        void reject(GroupRejection rejection) {
            submit(new Decision(List.of(Row.proof()), true, () -> fail(new GroupRefusal.ByGroup(rejection))));
        }

        void fail(GroupRefusal refusal) {
            if (calls.remove(this)) {
                listener.refused(refusal);
            }
        }

        boolean isOpen() {
            return calls.contains(this);
        }
    }
}
