package io.thalweg.broker.transaction.coordinator;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state of a shard, with the steps that all requests share: opening a transaction, deciding its outcome, and
 * removing it when its markers are stored. It holds the committed rows plus what was decided since.
 */
final class Ledger {
    final int shard;
    final TransactionLimits limits;
    final CoordinatorHost host;
    final IdTable ids = new IdTable();
    final TransactionTable transactions = new TransactionTable();
    final MarkerWaits waits;

    long recoveryEpoch;
    long firstConnection;
    BooleanSupplier memoryFull = () -> false;
    BiConsumer<TransactionRef, Set<PartitionId>> commitObserver = (transaction, participants) -> {};

    Function<Set<PartitionId>, List<Row>> commitRows = _ -> List.of();

    private final MarkerDelivery markers;
    /** The removals of finished transactions. They go with the next write, since losing them only repeats markers. */
    private List<Row> obsolete = new ArrayList<>();

    Ledger(int shard, TransactionLimits limits, CoordinatorHost host) {
        this.shard = shard;
        this.limits = limits;
        this.host = host;
        this.waits = new MarkerWaits(host);
        this.markers = new MarkerDelivery(host, this::onMarkerStored);
    }

    /** Resumes the timeouts and sends the markers of the restored transactions. */
    void start() {
        ids.start();
        var draft = new DecisionDraft();
        for (Transaction transaction : List.copyOf(transactions.all())) {
            if (transaction.state == TransactionState.OPEN) {
                resumeTimeout(transaction, draft);
            } else {
                transaction.unmarked.addAll(transaction.participants);
                sendMarkers(transaction);
            }
        }
        if (draft.hasRows()) {
            submit(draft);
        }
    }

    /**
     * Converts the stored start time to a deadline of this broker's steady clock. A start time in the future is
     * replaced in the row too, or every later coordinator would grant the full timeout again.
     */
    private void resumeTimeout(Transaction transaction, DecisionDraft draft) {
        long wallMillis = host.wallMillis();
        if (transaction.startTimeMillis > wallMillis) {
            transaction.startTimeMillis = wallMillis;
            draft.row(TransactionRows.of(transaction));
        }
        long elapsedMillis = wallMillis - transaction.startTimeMillis;
        transaction.deadlineMillis = host.steadyMillis() + transaction.owner.timeoutMillis - elapsedMillis;
    }

    void onTick() {
        markers.onTick();
        waits.onTick();
        if (!obsolete.isEmpty()) {
            var draft = new DecisionDraft();
            host.submit(draft.build(takeObsolete()));
        }
    }

    boolean needsNextTick() {
        return markers.awaitsRetry();
    }

    void submit(DecisionDraft draft) {
        host.submit(draft.build(draft.hasRows() ? takeObsolete() : List.of()));
    }

    /** Responds after a write has proved that this coordinator is current. */
    void respondProved(Runnable response) {
        var draft = new DecisionDraft();
        draft.prove();
        draft.then(response);
        submit(draft);
    }

    void refuse(Objection objection, Reply<?> reply) {
        refuse(objection, () -> objection.refuse(reply));
    }

    void refuse(Objection objection, Runnable response) {
        if (objection.isFinal()) {
            respondProved(response);
        } else {
            response.run();
        }
    }

    // ---- epochs

    boolean isExhausted(IdState state) {
        return state.current.producerEpoch() > limits.maxEpoch();
    }

    /** Whether a producer may continue with an init or an abort although the coordinator has a newer epoch. */
    boolean wasReplaced(IdState state, TransactionRef ref) {
        TransactionRef replaced = state.replaced;
        if (replaced == null || replaced.producerId() != ref.producerId()) {
            return false;
        }
        // A recovery may have lost later epochs.
        return ref.producerEpoch() == replaced.producerEpoch()
                || (isExhausted(state) && ref.producerEpoch() > replaced.producerEpoch());
    }

    /** Why a request does not belong to the current transaction of an id; null if it does. */
    @Nullable
    Objection checkCurrent(IdState state, TransactionRef ref) {
        if (state.abortedByCoordinator && wasReplaced(state, ref)) {
            return Objection.aborted(state);
        }
        if (ref.producerId() != state.current.producerId()) {
            return Objection.unknownProducer(ref.producerId());
        }
        if (state.abortedByCoordinator || ref.producerEpoch() != state.current.producerEpoch()) {
            return Objection.fenced(state.id);
        }
        if (ref.number() != TransactionNumbers.UNKNOWN && ref.number() != state.current.number()) {
            return Objection.invalid(state.id, "transaction " + ref.number() + " is not the current one");
        }
        return null;
    }

    /** Applies the rule of {@link Connections}; returns false if the request must be dropped. */
    boolean hear(IdState state, long connection) {
        if (connection == Connections.NONE) {
            return true;
        }
        if (connection < (state.connection == Connections.NONE ? firstConnection : state.connection)) {
            return false;
        }
        state.connection = connection;
        return true;
    }

    boolean needsProducerId(@Nullable IdState state) {
        return state == null || state.current.producerEpoch() >= limits.maxEpoch();
    }

    /** The first transaction of the next epoch, under a new producer id if necessary; null if none is at hand. */
    @Nullable
    TransactionRef nextEpoch(@Nullable IdState state) {
        if (state != null && !needsProducerId(state)) {
            TransactionRef current = state.current;
            return new TransactionRef(current.producerId(), current.producerEpoch() + 1, current.number() + 1);
        }
        OptionalLong fresh = host.takeProducerId();
        return fresh.isEmpty() ? null : new TransactionRef(fresh.getAsLong(), 0, TransactionNumbers.first(shard));
    }

    /** Gives an id its next transaction, and stores the id. */
    void advance(IdState state, TransactionRef next, DecisionDraft draft) {
        ids.use(state, next, host.latestMillis());
        draft.store(state);
    }

    // ---- transactions

    /** Whether a decided transaction with the epoch of {@code ref} has yet to reach one of the partitions. */
    boolean owesMarker(IdState state, TransactionRef ref, Collection<PartitionId> partitions) {
        for (Transaction earlier : state.ending) {
            if (earlier.ref.hasEpochOf(ref) && partitions.stream().anyMatch(earlier.unmarked::contains)) {
                return true;
            }
        }
        return false;
    }

    /** Adds participants to the current transaction of an id, and opens it if necessary. */
    void add(IdState state, Collection<PartitionId> partitions, boolean versionOne, DecisionDraft draft) {
        Transaction transaction = state.open;
        boolean changed = transaction == null || (versionOne && !transaction.versionOne);
        if (transaction == null) {
            transaction = new Transaction(state, state.current, host.wallMillis());
            transaction.deadlineMillis = host.steadyMillis() + state.timeoutMillis;
            transactions.add(transaction);
        }
        transaction.versionOne |= versionOne;
        if (changed) {
            draft.row(TransactionRows.of(transaction));
        }
        for (PartitionId partition : partitions) {
            if (transactions.add(transaction, partition)) {
                draft.row(TransactionRows.of(transaction, partition));
            }
        }
    }

    /** Gives the open transaction of an id its outcome, if there is one. The caller advances the id. */
    void decide(IdState state, boolean commit, DecisionDraft draft) {
        Transaction transaction = state.open;
        if (transaction == null) {
            return;
        }
        state.open = null;
        state.ending.add(transaction);
        state.uses = Math.min(2, state.uses + 1);
        transaction.state = commit ? TransactionState.COMMITTING : TransactionState.ABORTING;
        transaction.unmarked.addAll(transaction.participants);
        draft.row(TransactionRows.of(transaction));
        if (commit) {
            commitObserver.accept(transaction.ref, transaction.participants);
            commitRows.apply(transaction.participants).forEach(draft::row);
        }
        draft.then(() -> host.onDecided(commit));
        draft.then(() -> sendMarkers(transaction));
    }

    /**
     * Aborts without a request of the producer, and takes its epoch. This needs no new producer id, because the next
     * epoch is given to nobody, and may therefore exceed the limit.
     *
     * @param retire whether the producer id must not be used again
     */
    void abort(IdState state, boolean retire, DecisionDraft draft) {
        TransactionRef current = state.current;
        if (state.open != null) {
            state.outcome = TransactionState.ABORTED;
        }
        decide(state, false, draft);
        if (!state.abortedByCoordinator) {
            state.replaced = current;
        }
        state.abortedByCoordinator = true;
        int epoch = retire ? limits.maxEpoch() + 1 : Math.min(current.producerEpoch(), limits.maxEpoch()) + 1;
        advance(state, new TransactionRef(current.producerId(), epoch, current.number() + 1), draft);
    }

    void forget(IdState state, DecisionDraft draft) {
        ids.remove(state);
        draft.row(TransactionRows.removal(state));
    }

    private void sendMarkers(Transaction transaction) {
        if (transaction.participants.isEmpty()) {
            finish(transaction);
            waits.onMarker(transaction.owner);
        } else {
            markers.send(transaction);
        }
    }

    private void onMarkerStored(Transaction transaction, PartitionId participant) {
        transaction.unmarked.remove(participant);
        if (transaction.unmarked.isEmpty()) {
            finish(transaction);
        }
        waits.onMarker(transaction.owner);
    }

    private void finish(Transaction transaction) {
        transactions.remove(transaction);
        transaction.participants.forEach(
                participant -> obsolete.add(TransactionRows.removal(transaction, participant)));
        obsolete.add(TransactionRows.removal(transaction));
    }

    private List<Row> takeObsolete() {
        List<Row> taken = obsolete;
        obsolete = new ArrayList<>();
        return taken;
    }
}
