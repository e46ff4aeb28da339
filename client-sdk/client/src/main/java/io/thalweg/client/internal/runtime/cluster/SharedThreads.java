package io.thalweg.client.internal.runtime.cluster;

import java.util.concurrent.ThreadFactory;
import java.util.function.LongSupplier;

/** The timer and the callback threads of all clients of an application. */
public final class SharedThreads {
    private final AlarmTimer timer;
    private final CallbackThreads callbacks;

    /** @param nanoTime the system's monotonic clock */
    public SharedThreads(LongSupplier nanoTime) {
        timer = new AlarmTimer(nanoTime, daemons("thalweg-timer"));
        callbacks = new CallbackThreads(timer, daemons("thalweg-callbacks"));
    }

    /** Any client may cause a thread to start, so the thread inherits no thread-local values. */
    private static ThreadFactory daemons(String name) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return task -> {
            Thread thread = new Thread(null, task, name, 0, false);
            thread.setContextClassLoader(loader);
            thread.setDaemon(true);
            return thread;
        };
    }

    AlarmTimer timer() {
        return timer;
    }

    CallbackThreads callbacks() {
        return callbacks;
    }

    public void stop() {
        callbacks.stop();
        timer.stop();
    }
}
