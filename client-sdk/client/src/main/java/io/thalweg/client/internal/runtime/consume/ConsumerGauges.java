package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.internal.runtime.cluster.Alarm;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.observe.Meters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The gauges of one consumer. While somebody observes, it asks for the lag in the background, so that reading a gauge
 * never waits and the lag of a consumer that is stuck still grows. Belongs to the client's loop.
 */
final class ConsumerGauges {
    private static final long ROUND_NANOS = 1_000_000_000;
    /** With more partitions than this they take turns. */
    private static final int QUESTIONS_PER_ROUND = 50;

    private final ClientCore core;
    private final Alarm nextRound;
    private final Runnable stopAwaitingObserver;
    private final String group;
    private final RecordReader<?, ?> reader;
    private final ConsumerLag lag;
    private final List<Runnable> gauges;
    private final Map<TopicPartition, PartitionLag> lags = new HashMap<>();
    private int lastAsked;
    private boolean closed;

    ConsumerGauges(ClientCore core, String group, RecordReader<?, ?> reader, FetchSession session, ConsumerLag lag) {
        this.core = core;
        this.group = group;
        this.reader = reader;
        this.lag = lag;
        Meters meters = core.meters();
        String[] tags = {"group", group};
        this.gauges = List.of(
                meters.gauge(
                        "thalweg.consumer.assigned.partitions",
                        "Partitions that are assigned",
                        () -> reader.assignment().size(),
                        tags),
                meters.gauge(
                        "thalweg.consumer.paused.partitions",
                        "Partitions that are paused",
                        () -> reader.paused().size(),
                        tags),
                meters.gauge(
                        "thalweg.consumer.buffer.used.bytes",
                        "Bytes fetched ahead of the polls",
                        () -> (double) session.buffered(),
                        tags));
        this.nextRound = core.alarm(() -> core.loop().execute(this::round));
        this.stopAwaitingObserver = meters.whenObserved(() -> nextRound.setWithin(ROUND_NANOS));
    }

    private void round() {
        if (closed) {
            return;
        }
        nextRound.setWithin(ROUND_NANOS);
        keepOnly(reader.assignment());
        List<Cursor> cursors = reader.cursors();
        for (int i = 0; i < Math.min(cursors.size(), QUESTIONS_PER_ROUND); i++) {
            lastAsked = (lastAsked + 1) % cursors.size();
            Cursor cursor = cursors.get(lastAsked);
            lags.computeIfAbsent(cursor.partition(), PartitionLag::new).ask(cursor);
        }
    }

    private void keepOnly(Set<TopicPartition> assigned) {
        lags.forEach((partition, gauge) -> {
            if (!assigned.contains(partition)) {
                gauge.removal.run();
            }
        });
        lags.keySet().retainAll(assigned);
    }

    /** Any thread may call it. */
    void close() {
        stopAwaitingObserver.run();
        gauges.forEach(Runnable::run);
        core.loop().execute(() -> {
            closed = true;
            keepOnly(Set.of());
        });
    }

    private final class PartitionLag {
        private final Runnable removal;
        private volatile double records = Double.NaN;
        private volatile boolean asking;

        PartitionLag(TopicPartition partition) {
            String[] tags = {
                "group", group, "topic", partition.topic(), "partition", Integer.toString(partition.partition())
            };
            removal = core.meters()
                    .gauge("thalweg.consumer.lag", "Records that no poll has returned yet", () -> records, tags);
        }

        void ask(Cursor cursor) {
            if (!asking) {
                asking = true;
                lag.of(cursor).whenComplete((count, failure) -> {
                    records = failure == null ? count.doubleValue() : Double.NaN;
                    asking = false;
                });
            }
        }
    }
}
