package io.thalweg.compatibility.rig;

import static java.util.Objects.requireNonNull;

import io.thalweg.system.chaos.cluster.Patience;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** What Kafka's consumer sees of a cluster of either kind, with {@code read_committed}. */
public record KafkaView(String bootstrap) {
    private static final Duration POLL = Duration.ofMillis(100);

    /** The beginning offset, the records and the end offset of every partition of a topic. */
    public Map<TopicPartition, List<String>> topic(String topic) {
        try (KafkaConsumer<String, String> consumer = consumer(Map.of())) {
            List<TopicPartition> partitions = partitions(consumer, topic);
            Map<TopicPartition, List<String>> seen = new HashMap<>();
            consumer.assign(partitions);
            consumer.beginningOffsets(partitions).forEach((partition, offset) -> {
                seen.put(partition, new ArrayList<>(List.of("begins at " + offset)));
                consumer.seek(partition, offset);
            });
            readToEnd(
                    consumer,
                    record -> requireNonNull(seen.get(new TopicPartition(topic, record.partition())))
                            .add(text(record)));
            seen.forEach((partition, lines) -> lines.add("ends at " + consumer.position(partition)));
            return seen;
        }
    }

    /** Reads a topic from the group's offsets, which must be in range, and commits the positions at its end. */
    public List<String> resume(String group, String topic) {
        try (KafkaConsumer<String, String> consumer = consumer(Map.of("group.id", group))) {
            consumer.assign(partitions(consumer, topic));
            List<String> values = new ArrayList<>();
            readToEnd(consumer, record -> values.add(record.offset() + "=" + record.value()));
            consumer.commitSync();
            return values;
        }
    }

    private KafkaConsumer<String, String> consumer(Map<String, String> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", bootstrap);
        settings.put("isolation.level", "read_committed");
        settings.put("auto.offset.reset", "none");
        settings.put("enable.auto.commit", false);
        settings.put("allow.auto.create.topics", false);
        settings.put("fetch.max.wait.ms", 50);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private static List<TopicPartition> partitions(KafkaConsumer<?, ?> consumer, String topic) {
        return consumer.partitionsFor(topic).stream()
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .toList();
    }

    private static void readToEnd(
            KafkaConsumer<String, String> consumer, Consumer<ConsumerRecord<String, String>> visitor) {
        Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
        Patience.await("the ends " + ends, Running.LIMIT, () -> {
            var polled = consumer.poll(POLL);
            while (!polled.isEmpty()) {
                polled.forEach(visitor);
                polled = consumer.poll(Duration.ZERO);
            }
            return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) == end.getValue());
        });
    }

    private static String text(ConsumerRecord<String, String> record) {
        return record.offset() + " " + record.timestampType() + " " + record.timestamp() + " " + record.key() + "="
                + record.value() + " " + List.of(record.headers().toArray());
    }
}
