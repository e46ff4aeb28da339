package io.thalweg.broker.transaction.coordinator;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One transactional id at its coordinator. The fields up to {@link #recoveryEpoch} are stored in its row. */
final class IdState {
    /** An end that a producer requested, and its response. */
    record End(TransactionRef transaction, boolean committed, TransactionRef next) {}

    final TransactionalId id;
    /** The open transaction, or the next one. An epoch above the limit is never given to a producer. */
    TransactionRef current;

    int timeoutMillis;
    String user = "";
    /** EMPTY, COMMITTED or ABORTED: how the last transaction since the last init ended. */
    TransactionState outcome = TransactionState.EMPTY;
    /** The pair that its producer's own init or an abort by the coordinator replaced. That producer may continue. */
    @Nullable
    TransactionRef replaced;
    /** Whether the coordinator aborted since the producer last received an epoch. */
    boolean abortedByCoordinator;
    /** Null after an init. */
    @Nullable
    End lastEnd;
    /** Whether the member that owned the id has left its group. */
    boolean disowned;
    /** How many transactions have ended, counted up to 2. */
    int uses;

    long lastUsedMillis;
    /** The last recovery of the coordinator partition before the producer id was assigned. */
    long recoveryEpoch;

    @Nullable
    Transaction open;
    /** The decided transactions that still owe markers, oldest first. */
    final List<Transaction> ending = new ArrayList<>(0);
    /** The newest connection on which the producer was heard in this term. */
    long connection = Connections.NONE;
    /** How many changes of the row are not committed yet. */
    int uncommitted;

    IdState(TransactionalId id, TransactionRef current) {
        this.id = id;
        this.current = current;
    }

    boolean isIdle() {
        return open == null && ending.isEmpty();
    }

    TransactionState state() {
        if (open != null) {
            return TransactionState.OPEN;
        }
        return ending.isEmpty() ? outcome : ending.get(ending.size() - 1).state;
    }
}
