package io.thalweg.client.metrics;

import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.thalweg.client.api.observe.ClientMetrics;
import io.thalweg.client.api.observe.Metric;
import io.thalweg.client.api.observe.MetricListener;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports the metrics of a client to Micrometer: {@code new ThalwegMetrics(client.metrics()).bindTo(registry)}. Meters
 * are added and removed as topics and partitions change. Closing this binder or the client removes all of them. Clients
 * that share a registry need different client ids or tags. Thread-safe.
 */
public final class ThalwegMetrics implements MeterBinder, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ThalwegMetrics.class);

    private final ClientMetrics metrics;
    private final Tags common;
    private final Map<MeterRegistry, Binding> bindings = new ConcurrentHashMap<>();

    public ThalwegMetrics(ClientMetrics metrics) {
        this(metrics, Tags.empty());
    }

    /** @param tags added to every meter */
    public ThalwegMetrics(ClientMetrics metrics, Iterable<Tag> tags) {
        this.metrics = Objects.requireNonNull(metrics, "the metrics must not be null");
        this.common = Tags.of(tags);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Binding binding = new Binding(registry);
        if (bindings.putIfAbsent(registry, binding) == null) {
            metrics.all().stream()
                    .findFirst()
                    .filter(first ->
                            registry.find(first.name()).tags(tagsOf(first)).meter() != null)
                    .ifPresent(taken -> LOG.warn(
                            "the registry already has a client with the tags {}; give each its own clientId",
                            tagsOf(taken)));
            metrics.addListener(binding);
        }
    }

    /** Removes the meters from all registries. */
    @Override
    public void close() {
        bindings.values().forEach(metrics::removeListener);
        bindings.clear();
    }

    private Tags tagsOf(Metric metric) {
        return common.and(metric.tags().entrySet().stream()
                .map(tag -> Tag.of(tag.getKey(), tag.getValue()))
                .toList());
    }

    /** The meters in one registry. */
    private final class Binding implements MetricListener {
        private final MeterRegistry registry;
        private final Map<Metric, Meter> meters = new ConcurrentHashMap<>();

        Binding(MeterRegistry registry) {
            this.registry = registry;
        }

        @Override
        public void onAdded(Metric metric) {
            meters.put(metric, register(metric, tagsOf(metric)));
        }

        private Meter register(Metric metric, Tags tags) {
            return switch (metric.kind()) {
                case COUNTER ->
                    FunctionCounter.builder(metric.name(), metric, Metric::value)
                            .description(metric.description())
                            .tags(tags)
                            .register(registry);
                case GAUGE ->
                    Gauge.builder(metric.name(), metric, Metric::value)
                            .description(metric.description())
                            .tags(tags)
                            .register(registry);
                case TIMER ->
                    Timer.builder(metric.name())
                            .description(metric.description())
                            .tags(tags)
                            .register(registry);
                case SUMMARY ->
                    DistributionSummary.builder(metric.name())
                            .description(metric.description())
                            .tags(tags)
                            .register(registry);
            };
        }

        @Override
        public void onRemoved(Metric metric) {
            Meter meter = meters.remove(metric);
            if (meter != null) {
                registry.remove(meter);
            }
        }

        @Override
        public void onSample(Metric metric, double value) {
            Meter meter = meters.get(metric);
            if (meter instanceof Timer timer) {
                timer.record(Math.round(value * 1e9), TimeUnit.NANOSECONDS);
            } else if (meter instanceof DistributionSummary summary) {
                summary.record(value);
            }
        }
    }
}
