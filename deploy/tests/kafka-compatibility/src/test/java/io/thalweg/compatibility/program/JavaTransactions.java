package io.thalweg.compatibility.program;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Commits, aborts and fences with any version of Kafka's Java client from 2.1 on, and prints what a
 * {@code read_committed} consumer then sees. The topic's name is also the group and the transactional id.
 */
public final class JavaTransactions {
    private final String bootstrap;
    private final String name;
    private final TopicPartition partition;
    private final KafkaConsumer<String, String> consumer;

    private JavaTransactions(String bootstrap, String name) {
        this.bootstrap = bootstrap;
        this.name = name;
        this.partition = new TopicPartition(name, 0);
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                name,
                "isolation.level",
                "read_committed",
                "enable.auto.commit",
                "false",
                "fetch.max.wait.ms",
                "50"));
        this.consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    public static void main(String[] arguments) throws Exception {
        var client = new JavaTransactions(arguments[0], arguments[1]);
        client.write();
        client.read();
    }

    private void write() throws ExecutionException, InterruptedException, ReflectiveOperationException {
        try (var first = producer();
                var second = producer()) {
            first.initTransactions();
            begin(first, "aborted", 3);
            first.abortTransaction();
            begin(first, "committed", 1);
            first.commitTransaction();
            begin(first, "fenced", 2);
            second.initTransactions();
            try {
                first.commitTransaction();
            } catch (ProducerFencedException e) {
                System.out.println("the first producer is fenced");
            }
        }
    }

    private void begin(KafkaProducer<String, String> producer, String value, long offset)
            throws ExecutionException, InterruptedException, ReflectiveOperationException {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(name, 0, null, value)).get();
        var offsets = Map.of(partition, new OffsetAndMetadata(offset));
        try {
            producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
        } catch (NoSuchMethodError beforeKafka25) {
            KafkaProducer.class
                    .getMethod("sendOffsetsToTransaction", Map.class, String.class)
                    .invoke(producer, offsets, name);
        }
    }

    /** The last record is aborted, and the position must reach the end nevertheless. */
    private void read() {
        try (consumer) {
            consumer.assign(List.of(partition));
            System.out.println("the group is at " + consumer.position(partition));
            consumer.seekToBeginning(Set.of(partition));
            Long end = consumer.endOffsets(Set.of(partition)).getOrDefault(partition, -1L);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> System.out.println(record.value()));
            }
        }
    }

    private KafkaProducer<String, String> producer() {
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", bootstrap, "transactional.id", name));
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }
}
