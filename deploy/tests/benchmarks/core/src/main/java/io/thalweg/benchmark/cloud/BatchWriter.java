package io.thalweg.benchmark.cloud;

import io.thalweg.benchmark.driver.Codec;
import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadProducer;
import io.thalweg.benchmark.driver.ProducerSpec;
import io.thalweg.benchmark.driver.TopicSpec;
import io.thalweg.benchmark.load.Failure;
import io.thalweg.benchmark.load.Meter;
import io.thalweg.benchmark.load.Payloads;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Writes to the partitions of a topic in turn. Each record fills a batch, so batches have the same size in every system
 * and at every rate. Used by one thread.
 */
final class BatchWriter implements AutoCloseable {
    private final LoadProducer producer;
    private final TopicSpec topic;
    private final Payloads payloads;
    private final byte[] value;
    private final Semaphore window;
    private final Failure failure = new Failure();
    private final Meter acks = new Meter();
    private long sent;

    /**
     * @param keys the number of different keys, or 0
     * @param maxInFlight in records; a small window keeps the batches of a partition from arriving together
     */
    BatchWriter(Driver driver, TopicSpec topic, int bytes, int keys, int maxInFlight) {
        this.producer = driver.producer(new ProducerSpec(bytes, 0, Codec.NONE));
        this.topic = topic;
        this.payloads = new Payloads(0, keys);
        this.value = new byte[bytes];
        new Random(0).nextBytes(value);
        this.window = new Semaphore(maxInFlight);
    }

    void write() throws InterruptedException {
        window.acquire();
        send();
    }

    /** Writes a record, unless the window stays full until the deadline. */
    void write(Deadline deadline) throws InterruptedException {
        if (window.tryAcquire(deadline.nanos() - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            send();
        }
    }

    private void send() {
        failure.check();
        long began = System.nanoTime();
        producer.send(topic.name(), (int) (sent % topic.partitions()), payloads.key(sent), value, error -> {
            failure.done(error);
            acks.complete(System.nanoTime() - began);
            window.release();
        });
        sent++;
    }

    Meter acks() {
        return acks;
    }

    /** Waits for all acknowledgements, and fails if a record has failed. */
    @Override
    public void close() {
        try (producer) {
            producer.flush();
        }
        failure.check();
    }
}
