package io.thalweg.client.internal.runtime.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Futures complete whatever becomes of the threads that do it. */
@Timeout(30)
final class CallbacksTest {
    private final AtomicBoolean outOfThreads = new AtomicBoolean();
    private final Callbacks callbacks = new Callbacks(task -> {
        if (outOfThreads.get()) {
            throw new Error("unable to create native thread");
        }
        Thread thread = new Thread(task, "callbacks");
        thread.setDaemon(true);
        return thread;
    });

    @Test
    void shouldGoOnWhenTheProcessWasOutOfThreads() throws Exception {
        CompletableFuture<String> future = new CompletableFuture<>();
        outOfThreads.set(true);
        callbacks.run(() -> future.complete("done"));
        callbacks.look();
        assertThat(future).isNotDone();

        outOfThreads.set(false);
        callbacks.look();

        assertThat(future.get(10, TimeUnit.SECONDS)).isEqualTo("done");
    }

    @Test
    void shouldLeaveNoFutureOpenWhenItStopsWithoutAThread() {
        CompletableFuture<String> future = new CompletableFuture<>();
        outOfThreads.set(true);
        callbacks.run(() -> future.complete("done"));

        callbacks.stop();

        assertThat(future).isCompletedWithValue("done");
    }

    @Test
    void shouldCompleteARegistryCallForWhichACallbackWaits() throws Exception {
        var serde = new FutureTask<>(() -> RegistryCall.of(callbacks, CompletableFuture.completedFuture("schema"))
                .thenApply(String::length)
                .get());

        callbacks.run(serde);

        assertThat(serde.get(10, TimeUnit.SECONDS)).isEqualTo(6);
    }
}
