package io.thalweg.system.chaos.load;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.ConsumerRecords;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** A consume-transform-produce loop with Thalweg's client. It aborts some transactions on purpose. */
final class OwnCopier {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int ABORT_EVERY = 7;

    private final Consumer<String, Long> consumer;
    private final Supplier<OwnTransactionalProducer> producers;
    private final int groupIndex;
    private final Worker worker;
    private OwnTransactionalProducer producer;
    private int transactions;

    OwnCopier(ThalwegClient client, String group, int groupIndex, String name, Recorder recorder) {
        this.consumer =
                client.consumer(Serdes.string(), Serdes.longs()).group(group).build();
        this.producers = () -> new OwnTransactionalProducer(client, name, TIMEOUT, recorder);
        this.producer = producers.get();
        this.groupIndex = groupIndex;
        consumer.subscribe(List.of(TransactionLoad.INPUT.name()));
        this.worker = Worker.start(name, recorder, this::step, this::close);
    }

    void end() {
        worker.end();
    }

    private void step() {
        ConsumerRecords<String, Long> records = consumer.poll(POLL);
        if (records.isEmpty()) {
            return;
        }
        producer.run(consumer, transaction -> {
            for (ConsumerRecord<String, Long> record : records) {
                transaction.send(OwnTransactions.copy(groupIndex, Objects.requireNonNull(record.value())));
            }
            if (++transactions % ABORT_EVERY == 0) {
                throw new OwnTransactionalProducer.Abort();
            }
        });
        if (!producer.isUsable()) {
            producer.close();
            producer = producers.get();
        }
    }

    private void close() {
        producer.close();
        consumer.close();
    }
}
