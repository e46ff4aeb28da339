package io.thalweg.system.chaos.load;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.system.chaos.history.CopyGroup;
import io.thalweg.system.chaos.history.Sight;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** Transactions with Thalweg's client: named producers, and exactly-once listeners. */
record OwnTransactions(ThalwegClient one, ThalwegClient other, Recorder recorder) implements TransactionLibrary {
    private static final Duration SESSION = Duration.ofSeconds(6);

    @Override
    public Optional<TransactionalProducer> producer(String id, Duration timeout) {
        OwnTransactionalProducer producer = new OwnTransactionalProducer(one, id, timeout, recorder);
        if (producer.initialize()) {
            return Optional.of(producer);
        }
        producer.close();
        return Optional.empty();
    }

    @Override
    public Runnable reader(String name, Topic topic, Consumer<Sight> sink) {
        return Reader.start(other, name, topic, recorder, sink);
    }

    @Override
    public List<Copier> copiers() {
        return List.of(
                (group, index, member) -> new OwnCopier(other, group, index, member, recorder)::end, this::listen);
    }

    private Runnable listen(String group, int groupIndex, String member) {
        Producer<String, Long> producer =
                one.producer(Serdes.string(), Serdes.longs()).build();
        Listener listener = one.listener(Serdes.string(), Serdes.longs())
                .group(group)
                .topics(TransactionLoad.INPUT.name())
                .sessionTimeout(SESSION)
                .exactlyOnce()
                .start((record, out) -> out.send(producer, copy(groupIndex, Objects.requireNonNull(record.value()))));
        listener.stopped().exceptionally(problem -> {
            recorder.surprise(member, "stopped with " + ThalwegException.from(problem));
            return null;
        });
        return () -> {
            listener.close(Duration.ofSeconds(2));
            producer.close();
        };
    }

    static ProducerRecord<String, Long> copy(int groupIndex, long inputValue) {
        return record(
                TransactionLoad.OUTPUT,
                Math.floorMod(inputValue, TransactionLoad.OUTPUT.partitions()),
                CopyGroup.copyOf(groupIndex, inputValue));
    }

    /** Keys differ, so that a listener handles the records of a partition concurrently. */
    static ProducerRecord<String, Long> record(Topic topic, int partition, long value) {
        return ProducerRecord.of(topic.name(), "key-" + value % 5, value).toPartition(partition);
    }
}
