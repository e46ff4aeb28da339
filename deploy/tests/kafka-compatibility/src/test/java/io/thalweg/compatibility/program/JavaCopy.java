package io.thalweg.compatibility.program;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Copies a topic in transactions as a member of a group, and aborts every third transaction. It prints each outcome,
 * and needs kafka-clients 2.5 or later. Any error other than the loss of its partitions ends it.
 */
public final class JavaCopy {
    private static final Duration MAX_RUN_TIME = Duration.ofMinutes(20);

    private final String target;
    private final KafkaConsumer<String, String> consumer;
    private final KafkaProducer<String, String> producer;
    private int transactions;

    private JavaCopy(String bootstrap, String source, String target, String transactionalId) {
        this.target = target;
        Map<String, Object> consuming = new HashMap<>(Map.of("bootstrap.servers", bootstrap, "group.id", source));
        consuming.put("enable.auto.commit", "false");
        consuming.put("auto.offset.reset", "earliest");
        consuming.put("max.poll.records", "10");
        consumer = new KafkaConsumer<>(consuming, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(Set.of(source));
        Map<String, Object> producing = Map.of("bootstrap.servers", bootstrap, "transactional.id", transactionalId);
        producer = new KafkaProducer<>(producing, new StringSerializer(), new StringSerializer());
    }

    public static void main(String[] arguments) {
        new JavaCopy(arguments[0], arguments[1], arguments[2], arguments[3]).run();
    }

    private void run() {
        producer.initTransactions();
        long start = System.nanoTime();
        while (System.nanoTime() - start < MAX_RUN_TIME.toNanos()) {
            ConsumerRecords<String, String> records = consumer.poll(Duration.ofSeconds(1));
            if (records.isEmpty()) {
                continue;
            }
            producer.beginTransaction();
            if (write(records) && transactions++ % 3 != 0) {
                producer.commitTransaction();
                System.out.println("committed");
            } else {
                producer.abortTransaction();
                System.out.println("aborted");
                for (TopicPartition partition : records.partitions()) {
                    consumer.seek(partition, records.records(partition).get(0).offset());
                }
            }
        }
    }

    /** Returns false if the group has given the partitions to another member. */
    private boolean write(ConsumerRecords<String, String> records) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (ConsumerRecord<String, String> record : records) {
            producer.send(new ProducerRecord<>(target, record.value(), record.value()));
            offsets.put(
                    new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1));
        }
        producer.flush();
        try {
            producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
            return true;
        } catch (CommitFailedException e) {
            return false;
        }
    }
}
