package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.thalweg.broker.runtime.share.ShareSnapshot;
import io.thalweg.broker.runtime.share.ShareSnapshot.Totals;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Meters of the share groups in the partitions that this broker leads. */
public record ShareLeaderMeters(Supplier<ShareSnapshot> snapshot) implements MeterBinder {
    @Override
    public void bindTo(MeterRegistry registry) {
        event(registry, "delivered", Totals::delivered);
        event(registry, "accepted", Totals::accepted);
        event(registry, "released", Totals::released);
        event(registry, "rejected", Totals::rejected);
        event(registry, "dead_letter", Totals::deadLetters);
        event(registry, "dropped", Totals::dropped);
        event(registry, "expired", Totals::expired);
        counter("dead.letter.failures", "Failed attempts to write dead letters", Totals::deadLetterFailures)
                .register(registry);
        counter("write.failures", "Failed attempts to store the state of queues", Totals::writeFailures)
                .register(registry);
        Gauge.builder("thalweg.queue.cache.bytes", () -> snapshot.get().cacheBytes())
                .description("Memory of the records that are cached for queues")
                .register(registry);
        Gauge.builder("thalweg.queue.pending.dead.letters", this::pendingDeadLetters)
                .description("Records that wait for their dead letter to be written")
                .register(registry);
    }

    private long pendingDeadLetters() {
        return snapshot.get().states().stream()
                .mapToLong(ShareSnapshot.State::dying)
                .sum();
    }

    private void event(MeterRegistry registry, String event, ToDoubleFunction<Totals> value) {
        counter(
                        "events",
                        "Records by event: delivered, accepted, released, rejected, dead_letter, dropped or expired",
                        value)
                .tag("event", event)
                .register(registry);
    }

    /** A function counter holds its object weakly; the gauges keep this one alive. */
    private FunctionCounter.Builder<Supplier<ShareSnapshot>> counter(
            String name, String description, ToDoubleFunction<Totals> value) {
        return FunctionCounter.builder(
                        "thalweg.queue." + name,
                        snapshot,
                        source -> value.applyAsDouble(source.get().totals()))
                .description(description);
    }
}
