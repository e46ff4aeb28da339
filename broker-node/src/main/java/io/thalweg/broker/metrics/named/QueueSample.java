package io.thalweg.broker.metrics.named;

import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.thalweg.broker.share.ShareFigures;
import java.util.Collection;
import java.util.List;
import java.util.function.LongBinaryOperator;
import java.util.function.ToLongFunction;

/** The progress of this broker's queues at one moment, in bounded memory. Filled by one thread, then only read. */
public final class QueueSample {
    private static final long MILLIS_PER_SECOND = 1_000;

    /** @param combine merges the values of partitions, and of the series beyond the limit */
    private record Gauge(String name, String help, ToLongFunction<ShareFigures> value, LongBinaryOperator combine) {}

    private static final List<Gauge> GAUGES = List.of(
            sum(
                    "thalweg_queue_backlog_records",
                    "Records that a queue has not finished, including those in flight and those that are not due",
                    ShareFigures::backlog),
            sum("thalweg_queue_in_flight_records", "Records that are locked by workers", ShareFigures::inFlight),
            sum(
                    "thalweg_queue_scheduled_records",
                    "Records that wait for their time or their back-off",
                    ShareFigures::scheduled),
            new Gauge(
                    "thalweg_queue_oldest_due_seconds",
                    "How long the oldest unfinished record has been due; (other) is the maximum of the rest",
                    figures -> figures.oldestDueAgeMillis() / MILLIS_PER_SECOND,
                    Math::max),
            sum(
                    "thalweg_queue_dead_letter_records",
                    "Dead letters that a queue has written since its last reset",
                    ShareFigures::deadLetters),
            sum(
                    "thalweg_queue_expired_records",
                    "Unfinished records that retention or a trim has removed since the queue's last reset",
                    ShareFigures::expired),
            sum(
                    "thalweg_queue_stalled_partitions",
                    "Partitions in which a limit on unfinished records holds up later records",
                    figures -> figures.stalled() ? 1 : 0));

    private final List<LargestSeries> series;
    private long unknownPartitions;

    public QueueSample(SeriesLimit limit) {
        series = GAUGES.stream()
                .map(gauge -> new LargestSeries(limit.most(), gauge.combine(), "group", "topic"))
                .toList();
    }

    private static Gauge sum(String name, String help, ToLongFunction<ShareFigures> value) {
        return new Gauge(name, help, value, Long::sum);
    }

    /**
     * @param partitions the figures of the partitions whose leaders responded
     * @param unknown the number of other partitions
     */
    public void add(String group, String topic, Collection<ShareFigures> partitions, int unknown) {
        unknownPartitions += unknown;
        for (int i = 0; i < GAUGES.size() && !partitions.isEmpty(); i++) {
            Gauge gauge = GAUGES.get(i);
            series.get(i).add(partitions.stream().mapToLong(gauge.value()).reduce(0, gauge.combine()), group, topic);
        }
    }

    MetricSnapshots gauges(boolean named) {
        MetricSnapshots.Builder all = MetricSnapshots.builder();
        for (int i = 0; i < GAUGES.size(); i++) {
            Gauge gauge = GAUGES.get(i);
            all.metricSnapshot(series.get(i).gauge(gauge.name(), gauge.help(), named));
        }
        return all.metricSnapshot(GaugeSnapshot.builder()
                        .name("thalweg_queue_unknown_partitions")
                        .help("Queue partitions omitted from the figures because no leader responded")
                        .dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                                .value((double) unknownPartitions)
                                .build())
                        .build())
                .build();
    }
}
