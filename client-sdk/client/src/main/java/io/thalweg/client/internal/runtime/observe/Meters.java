package io.thalweg.client.internal.runtime.observe;

import io.thalweg.client.api.observe.ClientMetrics;
import io.thalweg.client.api.observe.Metric;
import io.thalweg.client.api.observe.MetricListener;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metrics of one client. Counters always count; what costs more is measured only once somebody observes. Tags are
 * given as name, value, name, value. Thread-safe.
 *
 * <p>Listeners hear of additions and removals in the order of the changes, and without a lock: changes are queued, and
 * one thread at a time tells them.
 */
public final class Meters implements ClientMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(Meters.class);

    /** Gauges go with their owners. The others stay, and an application may use a new group for each request. */
    static final int MOST_LASTING = 20_000;

    private final String clientId;
    /** Guarded by this. */
    private final Map<Meter.Id, Meter> meters = new HashMap<>();

    private final List<MetricListener> listeners = new CopyOnWriteArrayList<>();
    private final Set<Runnable> awaitingObserver = ConcurrentHashMap.newKeySet();
    private final Queue<Runnable> news = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean telling = new AtomicBoolean();
    private final AtomicBoolean complained = new AtomicBoolean();
    private volatile boolean observed;
    /** How many counters, timers and summaries were asked for. Guarded by this. */
    private long lasting;

    public Meters(String clientId) {
        this.clientId = clientId;
    }

    /** Measures everything from now on. */
    public ClientMetrics observe() {
        observed = true;
        awaitingObserver.forEach(Runnable::run);
        return this;
    }

    /** Runs a task, perhaps repeatedly, when metrics are observed. Returns what removes the task again. */
    public Runnable whenObserved(Runnable task) {
        awaitingObserver.add(task);
        if (observed) {
            task.run();
        }
        return () -> awaitingObserver.remove(task);
    }

    public boolean isObserved() {
        return observed;
    }

    public Meter counter(String name, String description, String... tags) {
        return meter(id(name, tags), Metric.Kind.COUNTER, description);
    }

    public Meter timer(String name, String description, String... tags) {
        return meter(id(name, tags), Metric.Kind.TIMER, description);
    }

    public Meter summary(String name, String description, String... tags) {
        return meter(id(name, tags), Metric.Kind.SUMMARY, description);
    }

    /** Adds a source, which any thread may read, to a gauge. Returns what removes it again. */
    public Runnable gauge(String name, String description, DoubleSupplier source, String... tags) {
        Meter.Id id = id(name, tags);

        synchronized (this) {
            register(id, Metric.Kind.GAUGE, description).sources().add(source);
        }
        tellNews();
        return () -> remove(id, source);
    }

    private Meter.Id id(String name, String... tags) {
        Map<String, String> named = new HashMap<>();
        named.put("client", clientId);
        for (int i = 0; i < tags.length; i += 2) {
            named.put(tags[i], tags[i + 1]);
        }
        return new Meter.Id(name, Map.copyOf(named));
    }

    private Meter meter(Meter.Id id, Metric.Kind kind, String description) {
        Meter meter = register(id, kind, description);
        tellNews();
        return meter;
    }

    private synchronized Meter register(Meter.Id id, Metric.Kind kind, String description) {
        if (kind != Metric.Kind.GAUGE && !meters.containsKey(id) && ++lasting > MOST_LASTING) {
            if (lasting == MOST_LASTING + 1) {
                news.add(() -> LOG.warn(
                        "client {} has {} metrics; further topics and groups get none", clientId, MOST_LASTING));
            }
            return new Meter(new Meters(clientId), id, kind, description); // nobody observes that one
        }
        return meters.computeIfAbsent(id, absent -> {
            Meter added = new Meter(this, id, kind, description);
            announce(listener -> listener.onAdded(added));
            return added;
        });
    }

    private void remove(Meter.Id id, DoubleSupplier source) {
        synchronized (this) {
            Meter gauge = meters.get(id);
            if (gauge != null
                    && gauge.sources().remove(source)
                    && gauge.sources().isEmpty()) {
                meters.remove(id);
                announce(listener -> listener.onRemoved(gauge));
            }
        }
        tellNews();
    }

    @Override
    public synchronized List<Metric> all() {
        List<Metric> all = new ArrayList<>(meters.values());
        all.sort(Comparator.comparing(Metric::name));
        return all;
    }

    @Override
    public void addListener(MetricListener listener) {
        Objects.requireNonNull(listener, "the listener must not be null");
        synchronized (this) {
            listeners.add(listener);
            meters.values().forEach(meter -> news.add(() -> listener.onAdded(meter)));
        }
        tellNews();
    }

    @Override
    public void removeListener(MetricListener listener) {
        synchronized (this) {
            if (listeners.remove(listener)) {
                meters.values().forEach(meter -> news.add(() -> listener.onRemoved(meter)));
            }
        }
        tellNews();
    }

    /** Frees the names, so that the next client with this id can have them. */
    public void close() {
        listeners.forEach(this::removeListener);
    }

    void sampled(Meter meter, double value, Executor callbacks) {
        if (!listeners.isEmpty()) {
            callbacks.execute(() -> listeners.forEach(listener -> tell(() -> listener.onSample(meter, value))));
        }
    }

    private void announce(Consumer<MetricListener> change) {
        listeners.forEach(listener -> news.add(() -> change.accept(listener)));
    }

    private void tellNews() {
        while (!news.isEmpty() && telling.compareAndSet(false, true)) {
            for (Runnable next = news.poll(); next != null; next = news.poll()) {
                tell(next);
            }
            telling.set(false);
        }
    }

    private void tell(Runnable call) {
        try {
            call.run();
        } catch (Throwable e) {
            if (!complained.getAndSet(true)) {
                LOG.warn("a metric listener failed; further failures are not logged", e);
            }
        }
    }
}
