package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.group.TransactionFigures;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Meters of the transactions that this broker coordinates, and of those that hold back the partitions that it leads.
 *
 * @param led the positions of the partitions that this broker leads
 */
public record TransactionMeters(
        Supplier<TransactionFigures> figures, Supplier<List<PartitionPositions>> led, LongSupplier wallMillis)
        implements MeterBinder {
    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(registry, "ids", "Transactional ids that this broker coordinates", TransactionFigures::ids);
        gauge(registry, "open", "Open transactions that this broker coordinates", TransactionFigures::open);
        gauge(
                registry,
                "ending",
                "Transactions whose outcome has not reached all their partitions yet",
                TransactionFigures::ending);
        gauge(
                registry,
                "pending.offsets",
                "Group offsets that await the outcome of a transaction",
                TransactionFigures::pendingOffsets);
        gauge(
                registry,
                "oldest.age.seconds",
                "Age of the oldest open or ending transaction that this broker coordinates; 0 without one",
                now -> now.oldestAgeMillis() / 1e3);
        counter(registry, "committed", "Committed transactions", TransactionFigures::committed);
        counter(registry, "aborted", "Aborted transactions, for any reason", TransactionFigures::aborted);
        counter(registry, "timed.out", "Transactions aborted by their timeout", TransactionFigures::timedOut);
        Gauge.builder("thalweg.log.stable.offset.lag", this::stableOffsetLag)
                .description("High watermark minus last stable offset, summed over the partitions led by this broker")
                .register(registry);
        Gauge.builder("thalweg.log.blocked.seconds", this::blockedSeconds)
                .description("Age of the oldest open transaction in the partitions led by this broker; 0 without one")
                .register(registry);
    }

    private void gauge(
            MeterRegistry registry, String name, String description, ToDoubleFunction<TransactionFigures> value) {
        Gauge.builder("thalweg.transactions." + name, () -> value.applyAsDouble(figures.get()))
                .description(description)
                .register(registry);
    }

    /** A function counter holds its object weakly; the gauges keep this one alive. */
    private void counter(
            MeterRegistry registry, String name, String description, ToDoubleFunction<TransactionFigures> value) {
        FunctionCounter.builder("thalweg.transactions." + name, figures, source -> value.applyAsDouble(source.get()))
                .description(description)
                .register(registry);
    }

    private long stableOffsetLag() {
        return led.get().stream()
                .mapToLong(positions -> positions.highWatermark() - positions.lastStableOffset())
                .sum();
    }

    private double blockedSeconds() {
        long now = wallMillis.getAsLong();
        long oldest = led.get().stream()
                .map(PartitionPositions::blocking)
                .filter(Objects::nonNull)
                .mapToLong(open -> open.startTimeMillis())
                .reduce(now, Math::min);
        return (now - oldest) / 1e3;
    }
}
