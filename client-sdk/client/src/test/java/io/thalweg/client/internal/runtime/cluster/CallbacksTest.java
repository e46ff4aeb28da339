package io.thalweg.client.internal.runtime.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Futures complete whatever becomes of the threads that do it. */
@Timeout(30)
final class CallbacksTest {
    private final AtomicBoolean outOfThreads = new AtomicBoolean();
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private final AlarmTimer timer = new AlarmTimer(System::nanoTime, Thread::new);
    private final CallbackThreads threads = new CallbackThreads(timer, task -> {
        if (outOfThreads.get()) {
            throw new Error("unable to create native thread");
        }
        Thread thread = new Thread(task, "callbacks");
        thread.setDaemon(true);
        return thread;
    });
    private final Callbacks callbacks = client();

    private Callbacks client() {
        return new Callbacks(threads, timer, () -> {});
    }

    @AfterEach
    void stop() {
        unblocked.complete(null);
        threads.stop();
        timer.stop();
    }

    private static CompletableFuture<Thread> nextThread(Callbacks client) {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        client.run(() -> {
            thread.complete(Thread.currentThread());
        });
        return thread;
    }

    /** Returns the thread that is blocked. */
    private Thread block(Callbacks client) throws Exception {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        client.run(() -> {
            thread.complete(Thread.currentThread());
            unblocked.join();
        });
        return thread.get();
    }

    @Test
    void shouldServeOtherClientsWhileManyAreBlocked() throws Exception {
        for (int i = 0; i < 100; i++) {
            client().run((Runnable) unblocked::join);
        }

        assertThat(nextThread(callbacks).get()).isNotNull();
    }

    @Test
    void shouldKeepTheOrderOfEachClientWhileThreadsAreAdded() throws Exception {
        List<Integer> expected = IntStream.range(0, 2_000).boxed().toList();
        Map<Callbacks, List<Integer>> seen = new HashMap<>();
        IntStream.range(0, 8).forEach(i -> seen.put(client(), new ArrayList<>()));
        block(callbacks);

        expected.forEach(number -> seen.forEach((client, numbers) -> client.run((Runnable) () -> numbers.add(number))));

        for (var entry : seen.entrySet()) {
            nextThread(entry.getKey()).get();
            assertThat(entry.getValue()).isEqualTo(expected);
        }
    }

    @Test
    void shouldMoveAClientThatDelayedOthersOffTheSharedThread() throws Exception {
        Callbacks other = client();
        Thread blocked = block(callbacks);
        Thread shared = nextThread(other).get();
        unblocked.complete(null);
        await().forever().until(() -> blocked.getState() == Thread.State.TIMED_WAITING);

        assertThat(nextThread(callbacks).get()).isNotSameAs(shared);
        assertThat(nextThread(other).get()).isSameAs(shared);
    }

    @Test
    void shouldNotPassAnInterruptToAnotherClient() throws Exception {
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        Callbacks other = client();

        callbacks.run(() -> {
            other.run(() -> {
                interrupted.complete(Thread.currentThread().isInterrupted() || callbacks.isWithin());
            });
            Thread.currentThread().interrupt();
        });

        assertThat(interrupted.get()).isFalse();
    }

    @Test
    void shouldKeepTheThreadsUntilTheLastFutureIsComplete() throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        Callbacks closing = new Callbacks(threads, timer, () -> {
            timer.stop();
            released.complete(null);
        });
        block(closing);
        CompletableFuture<Thread> behind = nextThread(closing);

        closing.stop();

        released.get();
        assertThat(behind).isCompleted();
    }

    @Test
    void shouldGoOnWhenTheProcessWasOutOfThreads() throws Exception {
        CompletableFuture<String> future = new CompletableFuture<>();
        outOfThreads.set(true);
        callbacks.run(() -> future.complete("done"));
        assertThat(future).isNotDone();

        outOfThreads.set(false);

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
