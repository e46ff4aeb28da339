package io.thalweg.system.availability;

import io.thalweg.benchmark.cluster.KafkaSystem;
import io.thalweg.benchmark.cluster.Site;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.chaos.network.Listener;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka as the benchmarks configure it, on the networks and disks of a {@link BrokerSet}. */
final class MeasuredKafka implements MeasuredCluster {
    private static final Set<TopicPartition> ALL = IntStream.range(0, PARTITIONS)
            .mapToObj(partition -> new TopicPartition(TOPIC, partition))
            .collect(Collectors.toUnmodifiableSet());

    private final Map<String, Object> settings;
    private final Admin admin;
    private final KafkaProducer<String, Long> producer;

    MeasuredKafka(BrokerSet brokers, KafkaSystem kafka, Site site, Map<String, String> topicSettings)
            throws IOException, InterruptedException {
        kafka.prepare(
                site,
                id -> brokers.address(id, Listener.KAFKA).toString(),
                id -> brokers.address(id, Listener.RAFT).toString());
        for (BrokerProcess broker : brokers.all()) {
            broker.setCommand(kafka.broker(site, broker.id()));
            // The same compiler as Thalweg's brokers have here.
            broker.setVariable("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
        }
        brokers.heal();
        settings = Map.of("bootstrap.servers", brokers.kafkaBootstrap());
        admin = Admin.create(settings);
        Patience.await(
                "Kafka's brokers",
                LIMIT,
                () -> join(admin.describeCluster().nodes()).size() == BrokerSet.SIZE);
        join(admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) BrokerSet.SIZE).configs(topicSettings)))
                .all());
        producer = new KafkaProducer<>(settings, new StringSerializer(), new LongSerializer());
    }

    @Override
    public CompletableFuture<?> send(int partition, long value) {
        var result = new CompletableFuture<>();
        producer.send(new ProducerRecord<>(TOPIC, partition, "key", value), (metadata, failure) -> {
            if (failure == null) {
                result.complete(metadata);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    @Override
    public void readAll(LongConsumer values) {
        Map<String, Object> reading = new HashMap<>(settings);
        reading.put("max.poll.records", Integer.MAX_VALUE);
        try (var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new LongDeserializer())) {
            consumer.assign(ALL);
            consumer.seekToBeginning(ALL);
            Map<TopicPartition, Long> ends = consumer.endOffsets(ALL);
            Patience.await("the end of the topic", LIMIT, () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.accept(record.value()));
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
        }
    }

    @Override
    public int metadataLeader() {
        return join(admin.describeMetadataQuorum().quorumInfo()).leaderId();
    }

    @Override
    public boolean restore() {
        List<TopicPartitionInfo> partitions =
                join(admin.describeTopics(List.of(TOPIC)).allTopicNames()).values().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .toList();
        if (partitions.stream().anyMatch(each -> each.isr().size() < BrokerSet.SIZE)) {
            return false;
        }
        join(admin.electLeaders(ElectionType.PREFERRED, ALL).partitions());
        return partitions.stream().allMatch(each -> each.replicas().get(0).equals(each.leader()));
    }

    private static <T> T join(KafkaFuture<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
    }
}
