package io.thalweg.example.tutorial;

import io.thalweg.client.api.PartitionsLostException;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.ConsumerRecords;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** One member of a consumer group: a consumer, and the thread that polls it. */
final class Member implements AutoCloseable {
    private final Consumer<?, ?> consumer;
    private final List<String> topics;
    private final Map<RecordId, ConsumerRecord<?, ?>> received;
    private final CompletableFuture<Void> stopped;
    private volatile boolean running = true;

    /** Starts to poll, and puts each record into {@code received}. */
    Member(Consumer<?, ?> consumer, List<String> topics, Map<RecordId, ConsumerRecord<?, ?>> received) {
        this.consumer = consumer;
        this.topics = topics;
        this.received = received;
        this.stopped = CompletableFuture.runAsync(this::run, task -> new Thread(task, "member").start());
    }

    private void run() {
        try (consumer) {
            consumer.subscribe(topics);
            while (running) {
                ConsumerRecords<?, ?> records = consumer.poll(Duration.ofMillis(200));
                for (ConsumerRecord<?, ?> record : records) {
                    received.put(new RecordId(record.topic(), record.partition(), record.offset()), record);
                }
                try {
                    if (!records.isEmpty()) {
                        consumer.commit();
                    }
                } catch (PartitionsLostException e) {
                    System.err.println("the next poll joins the group again: " + e.getMessage());
                }
            }
        }
    }

    /** Returns the number of partitions that are assigned to this member. */
    int partitions() {
        return consumer.assignment().size();
    }

    /** Throws the exception that ended the poll loop, if there is one. */
    void checkAlive() {
        stopped.getNow(null);
    }

    /** Stops polling and leaves the group. */
    @Override
    public void close() {
        running = false;
        stopped.join();
    }
}
