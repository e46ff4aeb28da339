package io.thalweg.system.availability;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.DegradedBroker;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.chaos.cluster.Probation;
import io.thalweg.system.chaos.load.Dump;
import io.thalweg.system.chaos.load.Topic;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Thalweg with default settings. */
final class MeasuredThalweg implements MeasuredCluster {
    private static final int SATURATING_PRODUCERS = 2 * Runtime.getRuntime().availableProcessors();

    private final ThalwegClient client;
    private final Producer<String, Long> producer;

    MeasuredThalweg(BrokerSet brokers) {
        brokers.heal();
        Patience.await("ready brokers", LIMIT, brokers::areReady);
        client = ThalwegClient.builder()
                .bootstrap(brokers.bootstrap())
                .connectTimeout(LIMIT)
                .connect();
        client.admin().createTopic(topic(TOPIC)).join();
        producer = client.producer(Serdes.string(), Serdes.longs()).build();
    }

    private static NewTopic topic(String name) {
        return NewTopic.named(name).partitions(PARTITIONS).replicas(BrokerSet.SIZE);
    }

    @Override
    public CompletableFuture<?> send(int partition, long value) {
        return producer.send(ProducerRecord.of(TOPIC, "key", value).toPartition(partition));
    }

    @Override
    public void readAll(LongConsumer values) {
        Dump.of(client, TOPIC, new Topic(TOPIC, PARTITIONS)).forEach(record -> values.accept(record.value()));
    }

    @Override
    public int metadataLeader() {
        return client.admin().describeCluster().join().metadataLeader();
    }

    @Override
    public boolean restore() {
        return !Probation.end(client)
                && client.admin().describeCluster().join().underReplicatedPartitions() == 0
                && client.admin().describeTopic(TOPIC).join().partitions().stream()
                        .allMatch(each -> each.leader() == each.replicas().get(0));
    }

    List<DegradedBroker> degraded() {
        return client.admin().listDegradedBrokers().join();
    }

    /** Writes 100-byte records to another topic as fast as possible, and returns the records per second. */
    double saturate(Duration time) {
        String name = "saturation";
        client.admin()
                .createTopic(topic(name).config("retention.bytes", Integer.toString(64 << 20)))
                .join();
        LongAdder acknowledged = new LongAdder();
        long end = System.nanoTime() + time.toNanos();
        Runnable flood = () -> {
            try (var sender = client.producer(Serdes.bytes(), Serdes.bytes()).build()) {
                while (System.nanoTime() - end < 0) {
                    CompletableFuture<?>[] window = new CompletableFuture<?>[20_000];
                    Arrays.setAll(window, index -> sender.send(ProducerRecord.of(name, randomValue())));
                    CompletableFuture.allOf(window).join();
                    acknowledged.add(window.length);
                }
            }
        };
        Stream.generate(() -> CompletableFuture.runAsync(flood, task -> new Thread(task, name).start()))
                .limit(SATURATING_PRODUCERS)
                .toList()
                .forEach(CompletableFuture::join);
        return acknowledged.doubleValue() / time.toSeconds();
    }

    private static byte[] randomValue() {
        byte[] value = new byte[100];
        ThreadLocalRandom.current().nextBytes(value);
        return value;
    }

    @Override
    public void close() {
        client.close();
    }
}
