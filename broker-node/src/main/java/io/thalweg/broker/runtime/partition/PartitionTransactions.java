package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.view.ReplicaPositions;
import io.thalweg.broker.runtime.access.AppendListener;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.link.TransactionCoordinators;
import io.thalweg.broker.runtime.loop.Turn;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.OpenTransaction;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.broker.transaction.partition.TransactionGate;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects a hosted partition to its {@link TransactionGate}. A gate exists for one leader epoch, from the first
 * transaction on. Only for the partition's loop.
 */
final class PartitionTransactions implements TransactionGate.Host {
    private static final int MARKER_TIMEOUT_MILLIS = 5_000;

    /** If such a marker fails, the transaction stays open and the gate asks again. */
    private static final AppendListener IGNORED = new AppendListener() {
        @Override
        public void appended(Appended outcome) {}

        @Override
        public void refused(Refusal refusal) {}
    };

    private final HostedPartition partition;
    private final PartitionResources resources;
    private final TransactionCoordinators coordinators;

    private @Nullable TransactionGate gate;
    private long gateEpoch;
    private @Nullable Turn turn;
    private boolean pruning;

    PartitionTransactions(
            HostedPartition partition, PartitionResources resources, TransactionCoordinators coordinators) {
        this.partition = partition;
        this.resources = resources;
        this.coordinators = coordinators;
    }

    /** Appends a client's batch, through the gate if it is transactional. */
    void onAppend(Turn current, AppendRequest request, AppendListener listener) {
        TransactionalWrite context = request.transaction();
        RecordBatch batch = request.batch();
        if (batch.isTransactional() != (context != null)) {
            AppendListeners.refuse(
                    listener,
                    refusal(
                            TransactionError.INVALID_STATE,
                            "Only a transactional batch can be part of a transaction."));
        } else if (context != null) {
            TransactionGate open = openGate(current);
            if (open == null) {
                AppendListeners.refuse(listener, notLeading());
            } else {
                long deadlineMillis = current.monotonicMillis() + request.timeoutMillis();
                open.onWrite(new HeldWrite(request, context, listener, deadlineMillis), current.monotonicMillis());
                current.touch(partition);
            }
        } else if (gate != null && gate.isInTransaction(batch.producerId(), batch.producerEpoch())) {
            String message = "The producer has an open transaction, so its batches must be transactional.";
            AppendListeners.refuse(listener, refusal(TransactionError.INVALID_STATE, message));
        } else {
            partition.onOwnAppend(current, request, listener);
        }
    }

    /** As {@code PartitionAccess.endTransaction}. */
    void onMarker(Turn current, TransactionMarker marker, AppendListener listener) {
        turn = current;
        if (gate != null) {
            gate.onMarker(marker, current.monotonicMillis());
        }
        RecordBatch batch = ControlRecords.transactionMarker(partition.name().seed(), marker);
        var request =
                new AppendRequest(partition.name().id(), batch, Acks.ALL, OptionalLong.empty(), MARKER_TIMEOUT_MILLIS);
        partition.onOwnAppend(current, request, listener);
    }

    /** Runs the gate's timers, and removes the rows of markers that the log start has passed. */
    void onTick(Turn current) {
        Published published = resources.published();
        List<OpenTransaction> open = published.transactions().open();
        TransactionGate watching = gate == null && open.isEmpty() ? null : openGate(current);
        if (watching != null) {
            watching.onTick(open, current.monotonicMillis());
        }
        pruning = resources.pruneMarkers(current.changes());
    }

    boolean needsNextTick() {
        return pruning || (gate != null && gate.needsNextTick());
    }

    /** Closes the gate if its leader epoch has ended. */
    void review() {
        if (gate != null && ledEpoch() != gateEpoch) {
            close();
        }
    }

    /** Responds to all batches that wait for a coordinator. */
    void close() {
        TransactionGate closing = gate;
        gate = null;
        pruning = false;
        if (closing != null) {
            closing.close();
        }
    }

    /** The gate of the current leader epoch; null if this replica does not lead. */
    private @Nullable TransactionGate openGate(Turn current) {
        turn = current;
        review();
        if (gate == null) {
            gateEpoch = ledEpoch();
            gate = gateEpoch < 0 ? null : new TransactionGate(partition.name().id(), this);
        }
        return gate;
    }

    /** The epoch in which this replica leads, or -1. */
    private long ledEpoch() {
        ReplicaPositions now = partition.replica().positions();
        boolean leads = now.role().leads() && !partition.isGone() && !resources.isStopped();
        return leads ? now.leaderEpoch().value() : -1;
    }

    private Refusal notLeading() {
        ReplicaPositions now = partition.replica().positions();
        return resources.isStopped()
                ? resources.refusalOfStopped()
                : new Refusal.ByReplica(new Rejection.NotLeader(now.leader(), now.leaderEpoch()));
    }

    @Override
    public void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses) {
        coordinators.enlist(
                enlistment,
                response -> partition.loop().post(later -> {
                    turn = later;
                    review();
                    responses.accept(response);
                }));
    }

    @Override
    public long lastEndedNumber(long producerId) {
        return partition.replica().lastEndedNumber(producerId);
    }

    @Override
    public void appendMarker(TransactionMarker marker) {
        onMarker(Objects.requireNonNull(turn), marker, IGNORED);
    }

    private static Refusal refusal(TransactionError error, String message) {
        return new Refusal.ByReplica(new Rejection.ByTransaction(error, message));
    }

    /** Acknowledges a batch when it is both replicated and confirmed, and responds exactly once. */
    private final class HeldWrite implements TransactionGate.Write, AppendListener {
        private final AppendRequest request;
        private final TransactionalWrite context;
        private final AppendListener listener;
        private final long deadlineMillis;
        private @Nullable Appended replicated;
        private boolean confirmed;
        private boolean responded;

        HeldWrite(AppendRequest request, TransactionalWrite context, AppendListener listener, long deadlineMillis) {
            this.request = request;
            this.context = context;
            this.listener = listener;
            this.deadlineMillis = deadlineMillis;
        }

        @Override
        public RecordBatch batch() {
            return request.batch();
        }

        @Override
        public TransactionalWrite context() {
            return context;
        }

        @Override
        public long deadlineMillis() {
            return deadlineMillis;
        }

        @Override
        public void append() {
            partition.onOwnAppend(Objects.requireNonNull(turn), request, this);
        }

        @Override
        public void confirm() {
            confirmed = true;
            acknowledgeIfDue();
        }

        @Override
        public void appended(Appended outcome) {
            replicated = outcome;
            acknowledgeIfDue();
        }

        private void acknowledgeIfDue() {
            if (confirmed && replicated != null && !responded) {
                responded = true;
                AppendListeners.complete(listener, replicated);
            }
        }

        @Override
        public void refuse(TransactionError error, String message) {
            refused(refusal(error, message));
        }

        @Override
        public void abandon() {
            refused(new Refusal.ByReplica(new Rejection.TimedOut()));
        }

        @Override
        public void refused(Refusal refusal) {
            if (!responded) {
                responded = true;
                AppendListeners.refuse(listener, refusal);
            }
        }
    }
}
