package io.thalweg.broker.transaction.partition;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.OpenTransaction;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Admits transactional batches to a partition, for one leader epoch. A producer's first batch waits until the
 * coordinator has named the transaction. Batches are acknowledged only after the coordinator has replicated that the
 * partition takes part, so the marker is certain to follow. The gate also asks about transactions that stay open, so
 * that none of them blocks readers forever.
 *
 * <p>Only for the partition's loop. Times are monotonic.
 */
public final class TransactionGate {
    /** Batches that wait for a coordinator, over all producers. */
    static final int MAX_HELD = 10_000;

    /** Long enough for a coordinator's failover. Waiting batches occupy memory that other producers share. */
    static final long MAX_HOLD_MILLIS = 5_000;

    /** After this time without a batch, the next batch asks the coordinator again. */
    static final long IDLE_MILLIS = 60_000;

    /** The partition and the connection to coordinators. */
    public interface Host {
        /** The responses must arrive on the partition's loop, and not during this call. */
        void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses);

        /** The highest number among the producer's markers in the log, committed or not; 0 if there is none. */
        long lastEndedNumber(long producerId);

        /** Appends a marker that no coordinator waits for. */
        void appendMarker(TransactionMarker marker);
    }

    /**
     * One batch of a client. It receives either {@link #refuse}, or {@link #append} followed by one of {@link
     * #confirm}, {@link #refuse} and {@link #abandon}.
     */
    public interface Write {
        RecordBatch batch();

        TransactionalWrite context();

        long deadlineMillis();

        /** Appends the batch, which has its number, without acknowledging it. */
        void append();

        /** Permits the acknowledgement, once the batch is replicated. */
        void confirm();

        /** The batch will not be part of a committed transaction. */
        void refuse(TransactionError error, String message);

        /** The outcome is unknown, and the client must send the batch again. */
        void abandon();
    }

    private final PartitionId partition;
    private final Host host;
    private final OpenTransactionWatch watch;
    private final Map<Long, List<Grant>> grants = new HashMap<>();
    /** The grants with batches that wait. */
    private final Set<Grant> waiting = new LinkedHashSet<>();

    private int held;
    private long nextSweepMillis;

    public TransactionGate(PartitionId partition, Host host) {
        this.partition = partition;
        this.host = host;
        this.watch = new OpenTransactionWatch(partition, host);
    }

    /** A transactional batch has arrived. */
    public void onWrite(Write write, long nowMillis) {
        RecordBatch batch = write.batch();
        TransactionalWrite context = write.context();
        var request = new Enlistment(
                context.kind(),
                context.shard(),
                partition,
                batch.producerId(),
                batch.producerEpoch(),
                batch.transactionNumber(),
                context.user());
        Grant grant = find(request);
        if (grant != null && grant.hasNumber() && grant.number <= host.lastEndedNumber(request.producerId())) {
            // The marker overtook the coordinator's response.
            giveUp(grant);
            grant = null;
        }
        if (grant != null && grant.added) {
            grant.usedMillis = nowMillis;
            append(write, grant.number);
            write.confirm();
        } else if (held >= MAX_HELD) {
            write.refuse(
                    TransactionError.COORDINATOR_UNAVAILABLE,
                    MAX_HELD + " batches of the partition are waiting for their transaction coordinators.");
        } else {
            hold(write, grant == null ? begin(request, nowMillis) : grant);
        }
    }

    private @Nullable Grant find(Enlistment request) {
        for (Grant grant : grants.getOrDefault(request.producerId(), List.of())) {
            if (grant.request.equals(request)) {
                return grant;
            }
        }
        return null;
    }

    private Grant begin(Enlistment request, long nowMillis) {
        Grant grant = new Grant(request, nowMillis);
        grants.computeIfAbsent(request.producerId(), id -> new ArrayList<>(2)).add(grant);
        waiting.add(grant);
        ask(grant);
        return grant;
    }

    private void hold(Write write, Grant grant) {
        held++;
        grant.writes.add(write);
        grant.deadlineMillis = Math.min(grant.deadlineMillis, write.deadlineMillis());
        if (grant.hasNumber()) {
            append(write, grant.number);
        }
    }

    private static void append(Write write, long number) {
        write.batch().joinTransaction(number);
        write.append();
    }

    private void ask(Grant grant) {
        grant.asking = true;
        host.enlist(grant.request, response -> {
            if (waiting.contains(grant)) {
                onResponse(grant, response);
            }
        });
    }

    private void onResponse(Grant grant, EnlistResponse response) {
        switch (response) {
            case EnlistResponse.Accepted accepted -> assign(grant, accepted.number());
            case EnlistResponse.Added added -> {
                assign(grant, added.number());
                if (waiting.contains(grant)) {
                    grant.added = true;
                    release(grant).forEach(Write::confirm);
                }
            }
            case EnlistResponse.Refused refused
            when !isTemporary(refused.error()) ->
                drop(grant).forEach(write -> write.refuse(refused.error(), refused.message()));
            case EnlistResponse.Refused refused -> {
                grant.asking = false;
                grant.problem = refused.message();
            }
            case EnlistResponse.Ended _ -> grant.asking = false;
        }
    }

    private static boolean isTemporary(TransactionError error) {
        return error == TransactionError.COORDINATOR_UNAVAILABLE || error == TransactionError.CONCURRENT;
    }

    /** Appends the waiting batches under a number, unless they were appended or sent under another one. */
    private void assign(Grant grant, long number) {
        long expected = grant.hasNumber() ? grant.number : grant.request.number();
        if (expected != TransactionNumbers.UNKNOWN && expected != number) {
            grant.problem = "The coordinator has moved on to another transaction.";
            giveUp(grant);
        } else if (!grant.hasNumber()) {
            grant.number = number;
            List.copyOf(grant.writes).forEach(write -> append(write, number));
        }
    }

    private void giveUp(Grant grant) {
        for (Write write : drop(grant)) {
            if (grant.hasNumber()) {
                write.abandon();
            } else {
                write.refuse(TransactionError.COORDINATOR_UNAVAILABLE, grant.problem);
            }
        }
    }

    private List<Write> release(Grant grant) {
        List<Write> writes = List.copyOf(grant.writes);
        grant.writes.clear();
        held -= writes.size();
        waiting.remove(grant);
        return writes;
    }

    private List<Write> drop(Grant grant) {
        grants.computeIfPresent(grant.request.producerId(), (id, ofProducer) -> {
            ofProducer.remove(grant);
            return ofProducer.isEmpty() ? null : ofProducer;
        });
        return release(grant);
    }

    /** A marker is about to be appended. Later batches of its producer must ask the coordinator again. */
    public void onMarker(TransactionMarker marker, long nowMillis) {
        for (Grant grant : List.copyOf(grants.getOrDefault(marker.producerId(), List.of()))) {
            if (grant.hasNumber() && grant.number <= marker.number()) {
                giveUp(grant);
            }
        }
        watch.postpone(TransactionKey.of(marker), nowMillis);
    }

    /** Whether the gate admits batches of a transaction of this producer id and epoch. */
    public boolean isInTransaction(long producerId, int producerEpoch) {
        for (Grant grant : grants.getOrDefault(producerId, List.of())) {
            if (grant.added && grant.request.producerEpoch() == producerEpoch) {
                return true;
            }
        }
        return false;
    }

    /** @param open as {@link TransactionView#open} */
    public void onTick(List<OpenTransaction> open, long nowMillis) {
        for (Grant grant : List.copyOf(waiting)) {
            if (nowMillis >= grant.deadlineMillis) {
                giveUp(grant);
            } else if (!grant.asking) {
                ask(grant);
            }
        }
        if (nowMillis >= nextSweepMillis) {
            nextSweepMillis = nowMillis + IDLE_MILLIS;
            grants.values()
                    .forEach(all -> all.removeIf(grant -> grant.added && nowMillis - grant.usedMillis >= IDLE_MILLIS));
            grants.values().removeIf(List::isEmpty);
        }
        watch.onTick(open, this::wasAdded, nowMillis);
    }

    private boolean wasAdded(OpenTransaction transaction) {
        return grants.getOrDefault(transaction.producerId(), List.of()).stream()
                .anyMatch(grant -> grant.added && grant.number == transaction.number());
    }

    /** Whether batches wait, so that a retry or a deadline may be due soon. */
    public boolean needsNextTick() {
        return !waiting.isEmpty();
    }

    /** The leader epoch has ended. No call may follow, and responses of coordinators are ignored. */
    public void close() {
        for (Grant grant : List.copyOf(waiting)) {
            grant.problem = "The partition's leader has changed.";
            giveUp(grant);
        }
        watch.close();
    }

    /** The coordinator's permission for the batches that cause one request. */
    private static final class Grant {
        private final Enlistment request;
        /** Not yet confirmed. They are appended if the grant has a number. */
        private final List<Write> writes = new ArrayList<>(1);

        private long number = TransactionNumbers.UNKNOWN;
        private boolean added;
        private boolean asking;
        private long usedMillis;
        private long deadlineMillis;
        private String problem = "The transaction's coordinator did not respond in time.";

        Grant(Enlistment request, long nowMillis) {
            this.request = request;
            this.usedMillis = nowMillis;
            this.deadlineMillis = nowMillis + MAX_HOLD_MILLIS;
        }

        boolean hasNumber() {
            return number != TransactionNumbers.UNKNOWN;
        }
    }
}
