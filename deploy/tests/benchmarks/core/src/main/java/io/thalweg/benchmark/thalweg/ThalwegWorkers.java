package io.thalweg.benchmark.thalweg;

import io.thalweg.benchmark.driver.LoadLoop;
import io.thalweg.benchmark.driver.WorkerSpec;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.Ordering;
import io.thalweg.client.api.serde.Serdes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** Queue listeners with default settings, which stand for the instances of a service. */
final class ThalwegWorkers implements LoadLoop {
    private static final int WORKERS_PER_LISTENER = 30;

    private final List<Listener> listeners = new ArrayList<>();
    private final LongAdder records = new LongAdder();

    ThalwegWorkers(ThalwegClient client, WorkerSpec spec) {
        for (int left = spec.workers(); left > 0; left -= WORKERS_PER_LISTENER) {
            int workers = Math.min(left, WORKERS_PER_LISTENER);
            ListenerBuilder<byte[], byte[]> builder = client.<byte[], byte[]>listener(Serdes.bytes(), Serdes.bytes())
                    .group(spec.group())
                    .topics(spec.topic())
                    .queue()
                    .ordered(Ordering.NONE)
                    .concurrency(workers);
            listeners.add((spec.prefetches() ? builder : builder.maxInFlight(workers)).start((record, out) -> {
                spec.work();
                records.increment();
            }));
        }
    }

    @Override
    public long records() {
        for (Listener listener : listeners) {
            if (listener.stopped().isCompletedExceptionally()) {
                listener.stopped().join();
            }
        }
        return records.sum();
    }

    @Override
    public void stop() {
        listeners.forEach(Listener::closeAsync);
    }

    @Override
    public void close() {
        stop();
        listeners.forEach(Listener::close);
    }
}
