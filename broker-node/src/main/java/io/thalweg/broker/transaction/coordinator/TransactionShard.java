package io.thalweg.broker.transaction.coordinator;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The transactional ids of one coordinator partition, at its leader, for one term. It is restored from the committed
 * rows, changes its state at once with each decision, and responds when the decision is committed. If an append fails
 * or the leadership moves, the host discards it. Used by one thread.
 */
public final class TransactionShard {
    private final Ledger ledger;
    private final InitProtocol inits;
    private final EnlistProtocol enlistments;
    private final EndProtocol ends;

    /**
     * The keys of rows without their id or transaction. A forced recovery leaves them if it chooses a replica that had
     * copied only part of a snapshot. The participants ask about such a transaction, and abort it.
     */
    private final List<byte[]> orphans = new ArrayList<>(0);

    /** @param index the index of the coordinator partition */
    public TransactionShard(int index, TransactionLimits limits, CoordinatorHost host) {
        this.ledger = new Ledger(index, limits, host);
        this.inits = new InitProtocol(ledger);
        this.enlistments = new EnlistProtocol(ledger);
        this.ends = new EndProtocol(ledger);
    }

    /** While the condition holds, a new id displaces an idle one, as it does at the maximum number of ids. */
    public void limitIds(BooleanSupplier memoryFull) {
        ledger.memoryFull = memoryFull;
    }

    /** Whether a row of the coordinator's table is for {@link #restore}. All others belong to groups. */
    public static boolean owns(byte[] key) {
        return TransactionRows.owns(key);
    }

    /** Restores the committed rows one by one, in the order of their keys, before {@link #start}. */
    public void restore(byte[] key, byte[] value) {
        if (!TransactionRows.restore(key, value, ledger.ids, ledger.transactions)) {
            orphans.add(key);
        }
    }

    /**
     * Begins the term: sends the markers that may be missing, and resumes the timeouts. The first tick aborts the
     * transactions that are overdue.
     *
     * @param recoveryEpoch as for {@link #onRecovery}
     * @param firstConnection the lowest number that a connection has if it is accepted from this moment on
     */
    public void start(long recoveryEpoch, long firstConnection) {
        ledger.firstConnection = firstConnection;
        removeOrphans();
        ledger.start();
        onRecovery(recoveryEpoch);
    }

    /**
     * A recovery of the coordinator partition may have lost epochs and numbers that partitions have seen. The producer
     * ids from before it are therefore retired, and their open transactions aborted.
     *
     * @param recoveryEpoch identifies the last recovery, and grows with each; 0 for none
     */
    public void onRecovery(long recoveryEpoch) {
        if (recoveryEpoch <= ledger.recoveryEpoch) {
            return;
        }
        ledger.recoveryEpoch = recoveryEpoch;
        var draft = new DecisionDraft();
        for (IdState state : List.copyOf(ledger.ids.after(""))) {
            if (state.recoveryEpoch < recoveryEpoch) {
                state.recoveryEpoch = recoveryEpoch;
                ledger.abort(state, true, draft);
            }
        }
        submitIfChanged(draft);
    }

    /** Whether the next init or end of an id may call {@link CoordinatorHost#takeProducerId}. */
    public boolean needsProducerId(TransactionalId id) {
        return ledger.needsProducerId(ledger.ids.get(id));
    }

    /** For the id of a member, the caller has checked that the member is in its group. */
    public void init(InitRequest request, Reply<TransactionRef> reply) {
        inits.init(request, reply);
    }

    public void addPartitions(AddPartitionsRequest request, Reply<Boolean> reply) {
        enlistments.addPartitions(request, reply);
    }

    /** The responses are those of {@link CoordinatorHost#enlist}, but may come during this call. */
    public void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses) {
        if (enlistment.kind() == Enlistment.Kind.ADD || enlistment.kind() == Enlistment.Kind.VERIFY) {
            enlistments.write(enlistment, responses);
        } else {
            enlistments.ask(enlistment, responses);
        }
    }

    public void end(EndRequest request, Reply<TransactionRef> reply) {
        ends.end(request, () -> Optional.of(List.of()), reply);
    }

    /**
     * Ends a transaction, with further rows in the same write as its commit.
     *
     * @param offsets called at most once, when nothing else can prevent the commit. If it returns no list, nothing
     *     changes, and the caller responds instead of the shard
     */
    public void end(EndRequest request, Supplier<Optional<List<Row>>> offsets, Reply<TransactionRef> reply) {
        ends.end(request, offsets, reply);
    }

    /**
     * Aborts the open transaction of an id for an operator; the result is false if there is none.
     *
     * @param number the transaction to abort, or 0 for any
     */
    public void abort(TransactionalId id, long number, Reply<Boolean> reply) {
        IdState state = ledger.ids.get(id);
        if (state == null) {
            ledger.refuse(Objection.unknownId(id), reply);
        } else if (state.open == null || (number != TransactionNumbers.UNKNOWN && number != state.current.number())) {
            ledger.respondProved(() -> reply.done(false));
        } else {
            var draft = new DecisionDraft();
            ledger.abort(state, false, draft);
            draft.then(() -> ledger.host.note("Aborted the transaction of " + id + " on request"));
            draft.then(() -> reply.done(true));
            ledger.submit(draft);
        }
    }

    /** The member that owns an id has left its group: aborts its transaction, and lets it begin no other. */
    public void onMemberRemoved(TransactionalId id) {
        IdState state = ledger.ids.get(id);
        if (state != null && !state.disowned) {
            state.disowned = true;
            var draft = new DecisionDraft();
            ledger.abort(state, false, draft);
            ledger.submit(draft);
        }
    }

    /** The ids whose members count as present. After {@link #start}, the caller reports those that are not. */
    public List<TransactionalId> memberIds() {
        return ledger.ids.after("").stream()
                .filter(state -> !state.disowned && state.id.member() != null)
                .map(state -> state.id)
                .toList();
    }

    /** Applies timeouts and repeats markers. Call once per second, and ten times while {@link #needsNextTick}. */
    public void onTick() {
        long now = ledger.host.steadyMillis();
        var draft = new DecisionDraft();
        for (Transaction transaction : List.copyOf(ledger.transactions.all())) {
            if (transaction.state == TransactionState.OPEN && transaction.deadlineMillis <= now) {
                IdState state = transaction.owner;
                int timeoutMillis = state.timeoutMillis;
                ledger.abort(state, false, draft);
                draft.then(() -> ledger.host.onTimedOut(state.id, timeoutMillis));
            }
        }
        for (IdState state : ledger.ids.expired(ledger.host.earliestMillis())) {
            ledger.forget(state, draft);
        }
        submitIfChanged(draft);
        ledger.onTick();
    }

    public boolean needsNextTick() {
        return ledger.needsNextTick();
    }

    /** Whether a transaction is open or owes markers. */
    public boolean hasTransactions() {
        return !ledger.transactions.all().isEmpty();
    }

    /** Reports each commit and its participants at the moment of the decision, before it is replicated. */
    public void observeCommits(BiConsumer<TransactionRef, Set<PartitionId>> observer) {
        ledger.commitObserver = observer;
    }

    /** Adds rows, given the participants, to the write of each commit. */
    public void storeWithCommits(Function<Set<PartitionId>, List<Row>> rows) {
        ledger.commitRows = rows;
    }

    /** Visits each participant that is not known to have the marker of a committed transaction. */
    public void forEachOwedCommit(BiConsumer<TransactionRef, PartitionId> visitor) {
        for (Transaction transaction : ledger.transactions.all()) {
            if (transaction.state == TransactionState.COMMITTING) {
                transaction.unmarked.forEach(participant -> visitor.accept(transaction.ref, participant));
            }
        }
    }

    /** Whether a transaction can still be committed, even if a failover has lost its participants. */
    public boolean isUndecided(long producerId, long number) {
        IdState state = ledger.ids.ofProducer(producerId);
        return state != null && number >= state.current.number();
    }

    /** Null if the id is unknown. It includes decisions that are not committed yet. */
    public @Nullable TransactionDescription describe(TransactionalId id) {
        IdState state = ledger.ids.get(id);
        return state == null ? null : description(state);
    }

    /** The first wanted ids that sort after a text, in order. */
    public List<TransactionDescription> list(String after, Predicate<TransactionDescription> wanted, int limit) {
        return ledger.ids.after(after).stream()
                .map(TransactionShard::description)
                .filter(wanted)
                .limit(limit)
                .toList();
    }

    public ShardFigures figures() {
        int open = 0;
        long oldestStartMillis = Long.MAX_VALUE;
        for (Transaction transaction : ledger.transactions.all()) {
            open += transaction.state == TransactionState.OPEN ? 1 : 0;
            oldestStartMillis = Math.min(oldestStartMillis, transaction.startTimeMillis);
        }
        return new ShardFigures(
                ledger.ids.size(), open, ledger.transactions.all().size() - open, oldestStartMillis);
    }

    private static TransactionDescription description(IdState state) {
        Transaction open = state.open;
        Set<PartitionId> partitions = new LinkedHashSet<>(open == null ? Set.of() : open.participants);
        state.ending.forEach(transaction -> partitions.addAll(transaction.unmarked));
        return new TransactionDescription(
                state.id,
                state.state(),
                state.current,
                state.timeoutMillis,
                open == null ? 0 : open.startTimeMillis,
                state.user,
                new ArrayList<>(partitions));
    }

    private void removeOrphans() {
        var draft = new DecisionDraft();
        orphans.forEach(key -> draft.row(new Row(key, null)));
        orphans.clear();
        submitIfChanged(draft);
    }

    private void submitIfChanged(DecisionDraft draft) {
        if (draft.hasRows()) {
            ledger.submit(draft);
        }
    }
}
