package io.thalweg.client;

import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.Output;
import io.thalweg.client.api.listener.RecordHandler;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** A fake cluster with orders, invoices and dead letters, and what listener tests do with it. */
final class ListenerRig implements AutoCloseable {
    static final Duration NEVER = Duration.ofHours(1);

    final DeadlineClock clock = new DeadlineClock();
    final FakeCluster cluster;
    final ThalwegClient client;
    final Producer<String, String> producer;
    final Queue<String> seen = new ConcurrentLinkedQueue<>();
    private final Consumer<byte[], byte[]> observer;

    ListenerRig() throws Exception {
        cluster = FakeCluster.start(1);
        cluster.createTopic("orders", 2);
        cluster.createTopic("invoices", 1);
        cluster.createTopic("dead", 1);
        client = ThalwegClient.builder()
                .bootstrap(cluster.bootstrap())
                .connectTimeout(NEVER)
                .connect(clock::nanos);
        producer = client.producer(Serdes.string(), Serdes.string()).build();
        observer =
                client.consumer(Serdes.bytes(), Serdes.bytes()).group("billing").build();
    }

    ListenerBuilder<String, String> listener() {
        return client.listener(Serdes.string(), Serdes.string())
                .group("billing")
                .topics("orders")
                .concurrency(4)
                .commitInterval(Duration.ofMillis(10));
    }

    ListenerBuilder<String, String> queue() {
        return client.listener(Serdes.string(), Serdes.string())
                .group("mail")
                .topics("orders")
                .concurrency(4)
                .queue();
    }

    /** The key of an order is its first letter. */
    void send(int partition, String... orders) {
        Stream.of(orders)
                .map(order -> producer.send(ProducerRecord.of("orders", order.substring(0, 1), order)
                        .toPartition(partition)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** A handler that notes the order, and throws at this one. */
    RecordHandler<String, String> failingAt(String order) {
        return (record, out) -> {
            if (order.equals(record.value())) {
                throw new IOException("database down");
            }
            note(record, out);
        };
    }

    void note(ConsumerRecord<String, String> record, Output unused) {
        seen.add(String.valueOf(record.value()));
    }

    boolean hasCommit(int index) {
        return !observer.committed(Set.of(new TopicPartition("orders", index))).isEmpty();
    }

    long committed(int index) {
        TopicPartition partition = new TopicPartition("orders", index);
        return observer.committed(Set.of(partition))
                .getOrDefault(partition, CommittedOffset.of(0))
                .offset();
    }

    List<ConsumerRecord<byte[], byte[]>> read(String topic, int count) {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        try (var consumer = client.consumer(Serdes.bytes(), Serdes.bytes()).build()) {
            consumer.assign(Set.of(new TopicPartition(topic, 0)));
            until(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(records::add);
                return records.size() >= count;
            });
        }
        return records;
    }

    DeadLetter deadLetter() {
        return DeadLetter.read(read("dead", 1).get(0)).orElseThrow();
    }

    static ThalwegException failureOf(Listener listener) {
        until(listener.stopped()::isCompletedExceptionally);
        return listener.stopped()
                .handle((done, failure) -> ThalwegException.from(failure))
                .join();
    }

    static void until(Callable<Boolean> condition) {
        patiently().until(condition);
    }

    /** For what must not happen: a stall can hide a fault, but cannot make one up. */
    static void staysTrue(Callable<Boolean> condition) {
        patiently().during(Duration.ofMillis(200)).until(condition);
    }

    private static ConditionFactory patiently() {
        return await().pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollInterval(Duration.ofMillis(15))
                .atMost(Duration.ofMinutes(1));
    }

    @Override
    public void close() {
        client.close(Duration.ZERO);
        cluster.close();
    }
}
