package io.thalweg.client.internal.runtime.observe;

import io.thalweg.client.api.observe.Metric;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;

/** A metric as those see it who feed it. Thread-safe. */
public final class Meter implements Metric {
    private final Meters owner;
    private final Id id;
    private final Kind kind;
    private final String description;
    private final DoubleAdder total = new DoubleAdder();
    private final LongAdder samples = new LongAdder();
    /** A gauge is the sum of all that have its name and tags, such as the buffers of two producers. */
    private final List<DoubleSupplier> sources = new CopyOnWriteArrayList<>();

    record Id(String name, Map<String, String> tags) {}

    Meter(Meters owner, Id id, Kind kind, String description) {
        this.owner = owner;
        this.id = id;
        this.kind = kind;
        this.description = description;
    }

    /** Raises a counter. */
    public void add(long amount) {
        total.add((double) amount);
    }

    /** Adds a sample to a timer, if somebody observes. */
    public void recordNanos(long nanos) {
        recordNanos(nanos, Runnable::run);
    }

    /** As {@link #recordNanos(long)}, for a caller that may be a network thread: the executor calls the listeners. */
    public void recordNanos(long nanos, Executor callbacks) {
        record(nanos / 1e9, callbacks);
    }

    /** Adds a sample to a summary, if somebody observes. The executor calls the listeners. */
    public void record(double value, Executor callbacks) {
        if (owner.isObserved()) {
            total.add(value);
            samples.increment();
            owner.sampled(this, value, callbacks);
        }
    }

    List<DoubleSupplier> sources() {
        return sources;
    }

    @Override
    public String name() {
        return id.name();
    }

    @Override
    public String description() {
        return description;
    }

    @Override
    public Map<String, String> tags() {
        return id.tags();
    }

    @Override
    public Kind kind() {
        return kind;
    }

    @Override
    public double value() {
        return kind == Kind.GAUGE
                ? sources.stream().mapToDouble(DoubleSupplier::getAsDouble).sum()
                : total.sum();
    }

    @Override
    public long count() {
        return samples.sum();
    }

    @Override
    public String toString() {
        return name() + new TreeMap<>(tags()) + " " + value();
    }
}
