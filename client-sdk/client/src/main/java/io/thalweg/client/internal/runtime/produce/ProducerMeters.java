package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.runtime.observe.Meter;
import io.thalweg.client.internal.runtime.observe.Meters;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/** What one producer adds to the metrics of its client. Nothing is done for a single record, unless it fails. */
final class ProducerMeters {
    private final Meters meters;
    private final int batchSize;
    private final List<Runnable> gauges;
    private final Map<ErrorReason, Meter> errors = new ConcurrentHashMap<>();

    ProducerMeters(Meters meters, MemoryBudget budget, int batchSize) {
        this.meters = meters;
        this.batchSize = batchSize;
        this.gauges = List.of(
                meters.gauge("thalweg.producer.buffer.used.bytes", "Bytes that wait or are in flight", () ->
                        (double) budget.used()),
                meters.gauge("thalweg.producer.buffer.limit.bytes", "The bufferMemory of the producers", () ->
                        (double) budget.limit()),
                meters.gauge(
                        "thalweg.producer.buffer.waiting", "Threads that wait in send for memory", budget::waiting));
    }

    /** Not by topic: names that do not exist are without number. */
    void failed(int records, ThalwegException cause) {
        Meter counter = errors.get(cause.reason());
        if (counter == null) {
            counter = meters.counter(
                    "thalweg.producer.errors",
                    "Records whose send failed",
                    "reason",
                    cause.reason().name());
            errors.put(cause.reason(), counter);
        }
        counter.add(records);
    }

    OfTopic of(String topic) {
        return new OfTopic("topic", topic);
    }

    void close() {
        gauges.forEach(Runnable::run);
    }

    /** The meters of one topic. */
    final class OfTopic {
        private final Meter records;
        private final Meter bytes;
        private final Meter retries;
        private final Meter latency;
        private final Meter fill;

        private OfTopic(String... tags) {
            records = meters.counter("thalweg.producer.records", "Records that were acknowledged", tags);
            bytes = meters.counter("thalweg.producer.bytes", "Bytes of acknowledged batches, as sent", tags);
            retries = meters.counter("thalweg.producer.retries", "Batches that were sent again", tags);
            latency = meters.timer(
                    "thalweg.producer.send.latency", "From the first send of a batch to its acknowledgement", tags);
            fill = meters.summary("thalweg.producer.batch.fill", "Size of a batch as a share of batchSize", tags);
        }

        void acknowledged(ProducerBatch batch, long nowNanos, Executor callbacks) {
            int size = batch.sealed().length();
            records.add(batch.unexpired());
            bytes.add(size);
            latency.recordNanos(nowNanos - batch.firstSentNanos(), callbacks);
            fill.record(Math.min(1, (double) size / batchSize), callbacks);
        }

        void retried() {
            retries.add(1);
        }
    }
}
