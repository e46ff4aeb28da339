package io.thalweg.broker.transaction.coordinator;

import io.thalweg.codec.retry.Backoff;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;

/** Sends the markers of decided transactions, and repeats each with exponential back-off until it is stored. */
final class MarkerDelivery {
    static final Backoff BACKOFF_MILLIS = new Backoff(50, 1_000);
    /** Further markers wait for a response, so that a large transaction does not flood the mailboxes of its leaders. */
    static final int MAX_IN_FLIGHT = 2_000;

    private static final long LOG_INTERVAL_MILLIS = 60_000;

    private record Attempt(Transaction transaction, PartitionId participant, long backoffMillis, long dueMillis) {}

    private final CoordinatorHost host;
    private final BiConsumer<Transaction, PartitionId> stored;
    private final Deque<Attempt> ready = new ArrayDeque<>();
    private List<Attempt> failed = new ArrayList<>();
    private int inFlight;
    private long logAtMillis = Long.MIN_VALUE;

    /** @param stored is told once of each participant that has its marker */
    MarkerDelivery(CoordinatorHost host, BiConsumer<Transaction, PartitionId> stored) {
        this.host = host;
        this.stored = stored;
    }

    void send(Transaction transaction) {
        transaction.participants.forEach(participant -> ready.add(new Attempt(transaction, participant, 0, 0)));
        sendReady();
    }

    void onTick() {
        if (failed.isEmpty()) {
            return;
        }
        long now = host.steadyMillis();
        List<Attempt> waiting = failed;
        failed = new ArrayList<>();
        for (Attempt attempt : waiting) {
            if (attempt.dueMillis() <= now) {
                ready.add(attempt);
            } else {
                failed.add(attempt);
            }
        }
        sendReady();
    }

    boolean awaitsRetry() {
        return !failed.isEmpty();
    }

    private void sendReady() {
        while (inFlight < MAX_IN_FLIGHT && !ready.isEmpty()) {
            Attempt attempt = ready.remove();
            inFlight++;
            host.writeMarker(attempt.participant(), attempt.transaction().marker(), done -> onResult(attempt, done));
        }
    }

    private void onResult(Attempt attempt, boolean done) {
        inFlight--;
        if (done) {
            stored.accept(attempt.transaction(), attempt.participant());
        } else {
            if (attempt.backoffMillis() == BACKOFF_MILLIS.max() && host.steadyMillis() >= logAtMillis) {
                logAtMillis = host.steadyMillis() + LOG_INTERVAL_MILLIS;
                host.note("The transaction of " + attempt.transaction().owner.id + " cannot end until partition "
                        + attempt.participant() + " stores its marker; see `thalweg transaction describe`");
            }
            long backoff = BACKOFF_MILLIS.after(attempt.backoffMillis());
            failed.add(
                    new Attempt(attempt.transaction(), attempt.participant(), backoff, host.steadyMillis() + backoff));
        }
        sendReady();
    }
}
