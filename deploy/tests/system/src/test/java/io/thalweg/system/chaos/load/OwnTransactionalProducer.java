package io.thalweg.system.chaos.load;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.producer.TransactionBody;
import io.thalweg.client.api.producer.TransactionalProducer;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.system.chaos.history.Outcome;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Thalweg's transactional producer. It is reused after every failure that does not fence it. */
final class OwnTransactionalProducer implements TransactionLibrary.TransactionalProducer {
    /** Thrown by a body that wants to abort. */
    static final class Abort extends RuntimeException {}

    private final TransactionalProducer<String, Long> producer;
    private final Recorder recorder;
    private boolean usable = true;

    OwnTransactionalProducer(ThalwegClient client, String id, Duration timeout, Recorder recorder) {
        this.producer = client.producer(Serdes.string(), Serdes.longs())
                .deliveryTimeout(Duration.ofSeconds(5))
                .transactional(id, timeout);
        this.recorder = recorder;
    }

    /** The first transaction initializes the id. */
    boolean initialize() {
        return outcomeOf(() -> producer.inTransaction(transaction -> {})) == Outcome.DONE;
    }

    @Override
    public Outcome run(Map<Long, Integer> partitionByValue, BooleanSupplier commit) {
        return outcomeOf(() -> producer.inTransaction(transaction -> {
            CompletableFuture<?>[] sends = partitionByValue.entrySet().stream()
                    .map(record -> transaction.send(
                            OwnTransactions.record(TransactionLoad.INPUT, record.getValue(), record.getKey())))
                    .toArray(CompletableFuture<?>[]::new);
            // The producer itself must notice a failed send.
            CompletableFuture.allOf(sends).exceptionally(problem -> null).join();
            if (!commit.getAsBoolean()) {
                throw new Abort();
            }
        }));
    }

    /** Runs a transaction that also commits the consumer's offsets. */
    void run(Consumer<?, ?> source, TransactionBody<String, Long, Abort> body) {
        outcomeOf(() -> producer.inTransaction(source, body));
    }

    private Outcome outcomeOf(Runnable transaction) {
        try {
            transaction.run();
            return Outcome.DONE;
        } catch (Abort e) {
            return Outcome.REFUSED;
        } catch (ThalwegException e) {
            recorder.failure("transaction " + e.reason());
            usable = e.reason() != ErrorReason.PRODUCER_FENCED;
            return e.outcomeUnknown() ? Outcome.UNKNOWN : Outcome.REFUSED;
        }
    }

    @Override
    public boolean isUsable() {
        return usable;
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
