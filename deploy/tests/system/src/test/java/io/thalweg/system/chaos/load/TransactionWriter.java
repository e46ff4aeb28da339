package io.thalweg.system.chaos.load;

import io.thalweg.system.chaos.history.Outcome;
import io.thalweg.system.chaos.history.Transaction;
import io.thalweg.system.chaos.load.TransactionLibrary.TransactionalProducer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes one transaction after another under a transactional id. An ordinary writer commits most of them, aborts some,
 * and sometimes lets a second producer take over the id before the first one commits. A stalling writer keeps each
 * transaction open beyond its timeout, and then tries to commit.
 */
final class TransactionWriter {
    private static final long VALUES_PER_WRITER = 1_000_000_000L;
    private static final int MAX_RECORDS = 6;
    private static final long PAUSE_MILLIS = 20;
    private static final int MAX_HOLD_MILLIS = 40;
    private static final long STALL_MILLIS = 6_000;
    private static final int ABORT_ONE_IN = 5;
    private static final int FENCE_ONE_IN = 15;

    private final TransactionLibrary library;
    private final TransactionRecorder history;
    private final int id;
    private final boolean stalling;
    private final Random random;
    private final CountDownLatch released = new CountDownLatch(1);
    private final Worker worker;

    private volatile boolean paused;
    private @Nullable TransactionalProducer producer;
    private @Nullable TransactionalProducer successor;
    private long commitInvokedNanos;
    private long next;
    private int failedInits;

    TransactionWriter(
            TransactionLibrary library,
            TransactionRecorder history,
            Recorder recorder,
            int id,
            boolean stalling,
            long seed) {
        this.library = library;
        this.history = history;
        this.id = id;
        this.stalling = stalling;
        this.random = new Random(seed);
        this.next = id * VALUES_PER_WRITER;
        this.worker = Worker.start("transactions-" + id, recorder, () -> PAUSE_MILLIS, this::step, this::closeProducer);
    }

    /** Begins no further transaction. One that stalls stays open until {@link #end}, unless the broker aborts it. */
    void pause() {
        paused = true;
    }

    void end() {
        paused = true;
        released.countDown();
        worker.end();
    }

    private void step() {
        if (paused) {
            return;
        }
        TransactionalProducer current = producer;
        if (current == null) {
            producer = initialize().orElse(null);
            return;
        }
        Map<Long, Integer> records = new TreeMap<>();
        for (int count = 1 + random.nextInt(MAX_RECORDS); count > 0; count--) {
            records.put(next++, random.nextInt(TransactionLoad.INPUT.partitions()));
        }
        commitInvokedNanos = Transaction.NEVER;
        int failedBefore = failedInits;
        Outcome outcome = current.run(records, this::decide);
        if (failedInits > failedBefore && outcome == Outcome.REFUSED) {
            // The init may have arrived between the commit and its retry, so that the retry was fenced.
            outcome = Outcome.UNKNOWN;
        }
        history.ended(new Transaction(id, records, commitInvokedNanos, outcome, successor != null));
        if (successor != null || failedInits > failedBefore || !current.isUsable()) {
            current.close();
            producer = successor;
            successor = null;
        }
    }

    /** An init that timed out may still arrive, so its id is not used again. */
    private Optional<TransactionalProducer> initialize() {
        Optional<TransactionalProducer> initialized =
                library.producer("writer-" + id + "-" + failedInits, Duration.ofSeconds(stalling ? 1 : 10));
        if (initialized.isEmpty()) {
            failedInits++;
        }
        return initialized;
    }

    private boolean decide() {
        if (stalling) {
            hold(STALL_MILLIS);
            if (paused) {
                hold(Long.MAX_VALUE);
            }
        } else {
            hold(random.nextInt(MAX_HOLD_MILLIS));
            if (random.nextInt(ABORT_ONE_IN) == 0) {
                return false;
            }
            if (random.nextInt(FENCE_ONE_IN) == 0) {
                successor = initialize().orElse(null);
            }
        }
        commitInvokedNanos = System.nanoTime();
        return true;
    }

    private void hold(long millis) {
        try {
            boolean unused = released.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeProducer() {
        if (producer != null) {
            producer.close();
        }
    }
}
