package io.thalweg.system.chaos.load;

import io.thalweg.system.chaos.history.CopyGroup;
import io.thalweg.system.chaos.history.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A consume-transform-produce loop with Kafka's clients. It aborts some transactions on purpose. */
final class KafkaCopier {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int ABORT_EVERY = 7;

    private final KafkaTransactions library;
    private final KafkaConsumer<String, Long> consumer;
    private final int groupIndex;
    private final String name;
    private final Worker worker;
    private @Nullable KafkaTransactionalProducer producer;
    private boolean mustRewind;
    private int transactions;

    KafkaCopier(KafkaTransactions library, KafkaConsumer<String, Long> consumer, int groupIndex, String name) {
        this.library = library;
        this.consumer = consumer;
        this.groupIndex = groupIndex;
        this.name = name;
        consumer.subscribe(List.of(TransactionLoad.INPUT.name()));
        this.worker = Worker.start(name, library.library().recorder(), this::step, this::close);
    }

    void end() {
        worker.end();
    }

    private void step() {
        KafkaTransactionalProducer current = producer;
        if (current == null) {
            producer = library.initialize(name, TIMEOUT).orElse(null);
        } else if (!current.isUsable()) {
            current.close();
            producer = null;
        } else if (mustRewind) {
            rewind();
        } else {
            ConsumerRecords<String, Long> records = consumer.poll(KafkaLibrary.POLL);
            mustRewind = !records.isEmpty() && copy(current, records) != Outcome.DONE;
        }
    }

    private Outcome copy(KafkaTransactionalProducer current, ConsumerRecords<String, Long> records) {
        return current.run(open -> {
            for (ConsumerRecord<String, Long> record : records) {
                int partition = Math.floorMod(record.value(), TransactionLoad.OUTPUT.partitions());
                current.send(TransactionLoad.OUTPUT, partition, CopyGroup.copyOf(groupIndex, record.value()));
            }
            open.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
            return ++transactions % ABORT_EVERY != 0;
        });
    }

    private void rewind() {
        try {
            Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(consumer.assignment());
            for (TopicPartition partition : consumer.assignment()) {
                OffsetAndMetadata offset = committed.get(partition);
                consumer.seek(partition, offset == null ? 0 : offset.offset());
            }
            mustRewind = false;
        } catch (TimeoutException e) {
            library.library().recorder().failure("committed timeout");
        }
    }

    private void close() {
        if (producer != null) {
            producer.close();
        }
        consumer.close();
    }
}
