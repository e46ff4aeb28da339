package io.thalweg.broker.net.http;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ServiceLoader;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the console apart from probes and metrics: on threads of its own, which exist only while somebody looks.
 * Thread-safe.
 */
public final class ConsoleHost {
    static final int MOST_BODY_BYTES = 1 << 20;
    static final int MOST_BYTES_UNDER_WAY = 16 << 20;

    private static final int THREADS = 8;
    /** With the threads, half of the connections of the port. */
    private static final int MOST_WAITING = 24;

    private static final long IDLE_SECONDS = 30;

    private final Supplier<WebConsole> opener;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MOST_WAITING),
            new DefaultThreadFactory("thalweg-console", true));
    private final Object lock = new Object();

    // Guarded by lock.
    private @Nullable WebConsole console;

    ConsoleHost(Supplier<WebConsole> opener) {
        this.opener = opener;
        threads.allowCoreThreadTimeOut(true);
    }

    /** Finds the console now, because an upgrade may remove its jar, but opens it only on first use. */
    public static ConsoleHost of(WebConsole.Site site) {
        if (!site.settings().console().enabled()) {
            return off();
        }
        var found = ServiceLoader.load(WebConsole.Provider.class, WebConsole.class.getClassLoader()).stream()
                .findFirst();
        return new ConsoleHost(() -> found.map(provider -> provider.get().open(site))
                .orElseGet(() -> new Absent("this broker has no console: it was not started by `thalweg server`\n")));
    }

    static ConsoleHost off() {
        return new ConsoleHost(() -> new Absent("the console is disabled by console.enabled = false\n"));
    }

    static boolean serves(String path) {
        return path.equals("/") || path.startsWith("/console/");
    }

    /** Refuses when too many wait. */
    Executor threads() {
        return threads;
    }

    WebConsole console() {
        synchronized (lock) {
            if (console == null) {
                console = opener.get();
            }
            return console;
        }
    }

    void close() {
        threads.shutdownNow();
        WebConsole open;
        synchronized (lock) {
            open = console;
            console = new Absent("this broker is shutting down\n");
        }
        if (open != null) {
            open.close();
        }
    }

    private record Absent(String why) implements WebConsole {
        @Override
        public Answer answer(Request request) {
            return Answer.text(404, why);
        }

        @Override
        public void close() {}
    }
}
