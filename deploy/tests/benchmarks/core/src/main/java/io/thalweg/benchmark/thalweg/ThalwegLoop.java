package io.thalweg.benchmark.thalweg;

import io.thalweg.benchmark.driver.LoadLoop;
import io.thalweg.benchmark.driver.LoopSpec;
import io.thalweg.benchmark.driver.LoopSpec.Mode;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.Output;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.util.concurrent.atomic.LongAdder;

/** A listener as a loop. */
final class ThalwegLoop implements LoadLoop {
    private final Producer<byte[], byte[]> producer;
    private final Listener listener;
    private final LongAdder records = new LongAdder();

    ThalwegLoop(ThalwegClient client, LoopSpec spec) {
        producer =
                client.<byte[], byte[]>producer(Serdes.bytes(), Serdes.bytes()).build();
        ListenerBuilder<byte[], byte[]> builder = client.<byte[], byte[]>listener(Serdes.bytes(), Serdes.bytes())
                .group(spec.topic())
                .topics(spec.topic());
        if (spec.mode() != Mode.AT_LEAST_ONCE) {
            builder = builder.exactlyOnce();
        }
        // A record stays in flight until its transaction commits, so that limit is also the size of a transaction.
        listener = spec.mode() == Mode.TRANSACTIONS
                ? builder.concurrency(1)
                        .maxInFlight(LoopSpec.TRANSACTION_RECORDS)
                        .startBatches(
                                LoopSpec.TRANSACTION_RECORDS, (batch, out) -> batch.forEach(next -> copy(next, out)))
                : builder.start(this::copy);
    }

    private void copy(ConsumerRecord<byte[], byte[]> record, Output out) {
        ProducerRecord<byte[], byte[]> copy = ProducerRecord.of(record.topic(), record.key(), record.value());
        out.send(producer, copy.toPartition(record.partition()));
        records.increment();
    }

    @Override
    public long records() {
        if (listener.stopped().isCompletedExceptionally()) {
            listener.stopped().join();
        }
        return records.sum();
    }

    @Override
    public void stop() {
        listener.closeAsync();
    }

    @Override
    public void close() {
        listener.close();
        producer.close();
    }
}
