package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.producer.ProducerCheck;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.broker.transaction.partition.TransactionGate;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/** One leader epoch of a partition. It connects the gate to a replica, as the runtime and {@code Admission} do. */
final class PartitionLeader implements TransactionGate.Host {
    private static final long WRITE_TIMEOUT_MILLIS = 1_500;

    private record Pending(long end, Consumer<Response<Boolean>> respond) {}

    final ModelReplica replica;

    private final World world;
    private final ModelPartition partition;
    private final long epoch;
    private final TransactionGate gate;
    private final Queue<Pending> pending = new ArrayDeque<>();
    private boolean replicating;
    private boolean closed;

    PartitionLeader(World world, ModelPartition partition, ModelReplica replica, long epoch) {
        this.world = world;
        this.partition = partition;
        this.replica = replica;
        this.epoch = epoch;
        this.gate = new TransactionGate(partition.id, this);
    }

    void onWrite(RecordBatch batch, TransactionalWrite context, Consumer<Response<Boolean>> respond) {
        gate.onWrite(new HeldWrite(batch, context, respond), world.clock.now());
    }

    void onPlainWrite(RecordBatch batch) {
        append(batch, response -> {});
    }

    void onMarker(TransactionMarker marker, Consumer<Response<Boolean>> respond) {
        gate.onMarker(marker, world.clock.now());
        append(ControlRecords.transactionMarker(partition.seed, marker), respond);
    }

    private void admit(RecordBatch batch, Consumer<Response<Boolean>> respond) {
        if (batch.transactionNumber() <= lastEndedNumber(batch.producerId())) {
            world.reach(Situation.BATCH_AFTER_MARKER_REFUSED);
            respond.accept(Response.unavailable());
            return;
        }
        ProducerCheck check = replica.producers().check(batch);
        if (check instanceof ProducerCheck.Next) {
            append(batch, respond);
        } else if (check instanceof ProducerCheck.Duplicate duplicate) {
            world.reach(Situation.DUPLICATE_BATCH);
            respondWhenCommitted(duplicate.original().nextOffset(), respond);
        } else if (check instanceof ProducerCheck.OldDuplicate) {
            respondWhenCommitted(0, respond);
        } else if (check instanceof ProducerCheck.Fenced) {
            respond.accept(Response.refused(TransactionError.FENCED));
        } else {
            respond.accept(Response.unavailable());
        }
    }

    private void append(RecordBatch batch, Consumer<Response<Boolean>> respond) {
        if (world.messages.fails()) {
            respond.accept(Response.unavailable());
            return;
        }
        batch.stamp(replica.log.size(), epoch, world.clock.now());
        replica.append(batch);
        respondWhenCommitted(batch.nextOffset(), respond);
        replicateSoon();
    }

    private void respondWhenCommitted(long end, Consumer<Response<Boolean>> respond) {
        if (pending.isEmpty() && end <= replica.highWatermark()) {
            respond.accept(Response.of(true));
        } else {
            pending.add(new Pending(end, respond));
        }
    }

    void replicateSoon() {
        if (!replicating) {
            replicating = true;
            partition.replicate(this);
        }
    }

    void onReplicated(int end) {
        replicating = false;
        replica.commit(end);
        while (!pending.isEmpty() && pending.element().end() <= end) {
            pending.remove().respond().accept(Response.of(true));
        }
        if (end < replica.log.size()) {
            replicateSoon();
        }
    }

    void onTick() {
        gate.onTick(replica.view().open(), world.clock.now());
    }

    void close() {
        closed = true;
        gate.close();
        pending.forEach(waiting -> waiting.respond().accept(Response.unavailable()));
    }

    @Override
    public void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses) {
        world.enlist(enlistment, responses);
    }

    @Override
    public long lastEndedNumber(long producerId) {
        return replica.producers().lastEndedNumber(producerId);
    }

    @Override
    public void appendMarker(TransactionMarker marker) {
        if (closed) {
            throw new Violation("T1", "a closed gate appends " + marker);
        }
        world.reach(marker.committed() ? Situation.COMMIT_LEARNED_BY_ASKING : Situation.ABORT_LEARNED_BY_ASKING);
        onMarker(marker, response -> {});
    }

    /** Acknowledges a batch when it is both replicated and confirmed. */
    private final class HeldWrite implements TransactionGate.Write {
        private final RecordBatch batch;
        private final TransactionalWrite context;
        private final Consumer<Response<Boolean>> receiver;
        private final long deadlineMillis = world.clock.now() + WRITE_TIMEOUT_MILLIS;
        private boolean confirmed;
        private boolean replicated;
        private boolean responded;

        HeldWrite(RecordBatch batch, TransactionalWrite context, Consumer<Response<Boolean>> receiver) {
            this.batch = batch;
            this.context = context;
            this.receiver = receiver;
        }

        @Override
        public RecordBatch batch() {
            return batch;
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
            admit(batch, response -> {
                replicated = response.error() == null;
                if (confirmed || !replicated) {
                    respond(response);
                }
            });
        }

        @Override
        public void confirm() {
            confirmed = true;
            if (replicated) {
                respond(Response.of(true));
            }
        }

        @Override
        public void refuse(TransactionError error, String message) {
            respond(Response.refused(error));
        }

        @Override
        public void abandon() {
            respond(Response.unavailable());
        }

        private void respond(Response<Boolean> response) {
            if (!responded) {
                responded = true;
                receiver.accept(response);
            }
        }
    }
}
