package io.thalweg.system.chaos.load;

import io.thalweg.system.chaos.history.Outcome;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Kafka's producer, used as its documentation prescribes. Only a timeout leaves the outcome of a commit unknown, so the
 * history shows it if a broker reports another error for a transaction that committed.
 */
final class KafkaTransactionalProducer implements TransactionLibrary.TransactionalProducer {
    private final KafkaProducer<String, Long> producer;
    private final Recorder recorder;
    private boolean usable = true;

    KafkaTransactionalProducer(KafkaProducer<String, Long> producer, Recorder recorder) {
        this.producer = producer;
        this.recorder = recorder;
    }

    @Override
    public Outcome run(Map<Long, Integer> partitionByValue, BooleanSupplier commit) {
        return run(open -> {
            partitionByValue.forEach((value, partition) -> send(TransactionLoad.INPUT, partition, value));
            open.flush();
            return commit.getAsBoolean();
        });
    }

    /** @param body returns whether to commit */
    Outcome run(Predicate<KafkaProducer<String, Long>> body) {
        boolean committing = false;
        try {
            producer.beginTransaction();
            committing = body.test(producer);
            if (committing) {
                producer.commitTransaction();
                return Outcome.DONE;
            }
        } catch (KafkaException | IllegalStateException e) {
            failed(committing ? "commit" : "send", e);
            if (committing && e instanceof TimeoutException) {
                usable = false;
                return Outcome.UNKNOWN;
            }
        }
        abort();
        return Outcome.REFUSED;
    }

    /** A failed send also fails the commit, so its result is not needed. */
    void send(Topic topic, int partition, long value) {
        producer.send(new ProducerRecord<>(topic.name(), partition, "", value));
    }

    private void abort() {
        try {
            producer.abortTransaction();
        } catch (KafkaException | IllegalStateException e) {
            failed("abort", e);
            usable = false;
        }
    }

    private void failed(String call, RuntimeException problem) {
        Throwable cause = problem.getCause() == null ? problem : problem.getCause();
        recorder.failure("transaction " + call + " " + cause.getClass().getSimpleName());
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
