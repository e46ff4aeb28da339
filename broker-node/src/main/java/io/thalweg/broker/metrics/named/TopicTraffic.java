package io.thalweg.broker.metrics.named;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.thalweg.metadata.model.TopicId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * What clients write to and read from each topic. The first topics with traffic get counters of their own, and keep
 * them until they are deleted. Thread-safe; counting allocates nothing once a topic has its counters.
 */
public final class TopicTraffic implements MultiCollector {

    private record Counts(LongAdder recordsIn, LongAdder bytesIn, LongAdder recordsOut, LongAdder bytesOut) {
        Counts() {
            this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
        }
    }

    private final Map<TopicId, Counts> topics = new ConcurrentHashMap<>();
    private final Counts other = new Counts();
    private final Function<TopicId, Optional<String>> names;
    private final SeriesLimit limit;

    /** @param names empty for a topic that is deleted */
    public TopicTraffic(Function<TopicId, Optional<String>> names, SeriesLimit limit) {
        this.names = names;
        this.limit = limit;
    }

    public void onAppended(TopicId topic, int records, int bytes) {
        Counts counts = counts(topic);
        counts.recordsIn().add(records);
        counts.bytesIn().add(bytes);
    }

    public void onFetched(TopicId topic, int records, int bytes) {
        Counts counts = counts(topic);
        counts.recordsOut().add(records);
        counts.bytesOut().add(bytes);
    }

    private Counts counts(TopicId topic) {
        Counts known = topics.get(topic);
        if (known != null) {
            return known;
        }
        return topics.size() < limit.now() ? admit(topic) : other;
    }

    private synchronized Counts admit(TopicId topic) {
        return topics.size() < limit.now()
                ? topics.computeIfAbsent(topic, id -> new Counts())
                : topics.getOrDefault(topic, other);
    }

    @Override
    public MetricSnapshots collect() {
        boolean hidden = limit.now() == 0;
        Map<String, Counts> series = new HashMap<>(Map.of(SeriesLimit.OTHER, other));
        topics.forEach((id, counts) -> names.apply(id)
                .filter(name -> !hidden)
                .ifPresentOrElse(name -> series.put(name, counts), () -> topics.remove(id)));
        return MetricSnapshots.of(
                counter(
                        "thalweg_topic_produce_records",
                        "Records acknowledged to producers",
                        series,
                        Counts::recordsIn),
                counter(
                        "thalweg_topic_produce_bytes",
                        "Compressed bytes of the batches acknowledged to producers",
                        series,
                        Counts::bytesIn),
                counter("thalweg_topic_fetch_records", "Records sent to consumers", series, Counts::recordsOut),
                counter("thalweg_topic_fetch_bytes", "Bytes of batches sent to consumers", series, Counts::bytesOut));
    }

    private static CounterSnapshot counter(
            String name, String help, Map<String, Counts> series, Function<Counts, LongAdder> which) {
        CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name).help(help);
        series.forEach((topic, counts) -> counter.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                .labels(Labels.of("topic", topic))
                .value(which.apply(counts).doubleValue())
                .build()));
        return counter.build();
    }
}
