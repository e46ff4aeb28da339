package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.runtime.cluster.Loop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts failed sends, and logs those that stay unobserved, because a service may never flush. Thread-safe. */
final class FailureLog {
    private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);
    private static final long DELAY_MILLIS = 1_000;

    private final UnobservedFailures unobserved = new UnobservedFailures();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Loop loop;

    FailureLog(Loop loop) {
        this.loop = loop;
    }

    UnobservedFailures unobserved() {
        return unobserved;
    }

    /** Call this before the future fails. */
    void add(CompletableFuture<?> future, ThalwegException cause) {
        if (unobserved.add(future, cause) && !scheduled.getAndSet(true)) {
            loop.after(DELAY_MILLIS, this::log);
        }
    }

    private void log() {
        scheduled.set(false);
        ThalwegException failure = unobserved.takeForLog();
        if (failure != null) {
            LOG.warn("{}; {}", failure.getMessage(), failure.remedy());
        }
    }
}
