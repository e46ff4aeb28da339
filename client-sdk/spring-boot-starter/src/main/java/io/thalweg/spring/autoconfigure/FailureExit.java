package io.thalweg.spring.autoconfigure;

import io.thalweg.client.api.listener.Listener;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Gives the process a non-zero exit code if it ends because a listener has failed.
 *
 * <p>The JVM exits with 0 when its last non-daemon thread ends. After a failure, a thread of this class waits until it
 * is that last thread, and then exits with the application's exit code. It therefore never ends a process that has
 * other work, such as a web server, another listener or a test runner.
 */
record FailureExit(ConfigurableApplicationContext context, BooleanSupplier failed) {
    private static final String THREAD = "thalweg-exit";
    /** The thread in which the JVM waits for the others after {@code main} has returned. */
    private static final String JVM_THREAD = "DestroyJavaVM";

    private static final long RECHECK_MILLIS = 500;

    /** The callback runs on the listener's own non-daemon thread, so the JVM cannot end before it. */
    void watch(Listener listener) {
        listener.stopped().whenComplete((done, failure) -> {
            if (failure != null) {
                Thread thread = new Thread(this::exitIfLast, THREAD);
                thread.setDaemon(false);
                thread.start();
            }
        });
    }

    private void exitIfLast() {
        Thread other = null;
        while (context.isActive() && failed.getAsBoolean()) {
            if (other == null || !other.isAlive()) {
                other = otherThread();
            }
            if (other == null) {
                exit();
                return;
            }
            try {
                other.join(RECHECK_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /** Several listeners may have failed. Only one of their threads closes the application. */
    private void exit() {
        synchronized (FailureExit.class) {
            if (context.isActive()) {
                System.exit(SpringApplication.exit(context));
            }
        }
    }

    private static @Nullable Thread otherThread() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !thread.isDaemon())
                .filter(thread -> !Set.of(THREAD, JVM_THREAD).contains(thread.getName()))
                .findAny()
                .orElse(null);
    }
}
