package io.thalweg.system.chaos.load;

import io.thalweg.system.chaos.history.Outcome;
import io.thalweg.system.chaos.history.Sight;
import io.thalweg.system.chaos.history.Transaction;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Collects the transactions of all writers, and the records that readers received. Thread-safe. */
final class TransactionRecorder {
    private final Queue<Transaction> transactions = new ConcurrentLinkedQueue<>();
    private final Queue<Sight> inputReads = new ConcurrentLinkedQueue<>();
    private final Queue<Sight> outputReads = new ConcurrentLinkedQueue<>();
    private final Map<Long, Long> firstReadNanos = new ConcurrentHashMap<>();
    private final AtomicInteger commits = new AtomicInteger();

    void ended(Transaction transaction) {
        transactions.add(transaction);
        if (transaction.outcome() == Outcome.DONE) {
            commits.incrementAndGet();
        }
    }

    void readInput(Sight sight) {
        firstReadNanos.putIfAbsent(sight.value(), System.nanoTime());
        inputReads.add(sight);
    }

    void readOutput(Sight sight) {
        outputReads.add(sight);
    }

    int commits() {
        return commits.get();
    }

    List<Transaction> transactions() {
        return List.copyOf(transactions);
    }

    List<Sight> inputReads() {
        return List.copyOf(inputReads);
    }

    List<Sight> outputReads() {
        return List.copyOf(outputReads);
    }

    Map<Long, Long> firstReadNanos() {
        return Map.copyOf(firstReadNanos);
    }
}
