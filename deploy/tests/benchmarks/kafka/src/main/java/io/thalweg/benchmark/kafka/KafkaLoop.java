package io.thalweg.benchmark.kafka;

import io.thalweg.benchmark.driver.LoadLoop;
import io.thalweg.benchmark.driver.LoopSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The usual transactional loop of Kafka's client, on its own thread and partition. */
final class KafkaLoop implements LoadLoop {
    private static final Duration POLL = Duration.ofMillis(100);

    private final LongAdder records = new LongAdder();
    private final CompletableFuture<Void> done;
    private volatile boolean stopping;

    KafkaLoop(String bootstrap, LoopSpec spec) {
        done = CompletableFuture.runAsync(
                () -> run(bootstrap, spec), task -> new Thread(task, "loop-" + spec.index()).start());
    }

    private void run(String bootstrap, LoopSpec spec) {
        Map<String, Object> reading = Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                spec.topic(),
                "isolation.level",
                "read_committed",
                "max.poll.records",
                LoopSpec.TRANSACTION_RECORDS,
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest");
        Map<String, Object> writing = Map.of(
                "bootstrap.servers",
                bootstrap,
                "transactional.id",
                spec.topic() + "-" + spec.index(),
                "linger.ms",
                0,
                "retry.backoff.ms",
                2);
        try (var consumer = new KafkaConsumer<>(reading, new ByteArrayDeserializer(), new ByteArrayDeserializer());
                var producer = new KafkaProducer<>(writing, new ByteArraySerializer(), new ByteArraySerializer())) {
            consumer.assign(List.of(new TopicPartition(spec.topic(), spec.index())));
            producer.initTransactions();
            while (!stopping) {
                ConsumerRecords<byte[], byte[]> input = consumer.poll(POLL);
                if (!input.isEmpty()) {
                    producer.beginTransaction();
                    for (ConsumerRecord<byte[], byte[]> record : input) {
                        // A failed send makes the commit fail.
                        producer.send(
                                new ProducerRecord<>(record.topic(), record.partition(), record.key(), record.value()));
                    }
                    producer.sendOffsetsToTransaction(input.nextOffsets(), consumer.groupMetadata());
                    producer.commitTransaction();
                    records.add(input.count());
                }
            }
        }
    }

    @Override
    public long records() {
        if (done.isCompletedExceptionally()) {
            done.join();
        }
        return records.sum();
    }

    @Override
    public void stop() {
        stopping = true;
    }

    @Override
    public void close() {
        stop();
        done.join();
    }
}
