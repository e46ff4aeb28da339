package io.thalweg.client.internal.runtime.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A queue keeps its order, and a callback delays nothing outside its queue. */
@Timeout(30)
final class CallbacksTest {
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private final AlarmTimer timer = AlarmTimer.start(System::nanoTime);
    private final Callbacks callbacks = new Callbacks(timer);
    private final CallbackQueue queue = callbacks.newQueue();

    @AfterEach
    void stop() {
        unblocked.complete(null);
        timer.stop();
    }

    private CompletableFuture<String> enqueue() {
        return queue.handOver(CompletableFuture.completedFuture("done"));
    }

    @Test
    void shouldServeOthersWhileManyCallbacksAreBlocked() throws Exception {
        CompletableFuture<Void> call = new CompletableFuture<>();
        for (int i = 0; i < 100; i++) {
            callbacks.newQueue().run(unblocked::join);
            callbacks.handOver(call).thenRun(unblocked::join);
        }
        callbacks.run(unblocked::join);
        call.complete(null);

        assertThat(enqueue().get()).isEqualTo("done");
        assertThat(callbacks.handOver(call).get()).isNull();
    }

    @Test
    void shouldKeepTheOrderWhileThreadsStartAndEnd() throws Exception {
        List<Integer> seen = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            int first = 3 * i;
            queue.run(3, index -> seen.add(first + index));
        }

        enqueue().get();

        assertThat(seen).isEqualTo(IntStream.range(0, 60_000).boxed().toList());
    }

    @Test
    void shouldCompleteWhatEachCallbackOfASeriesWaitsFor() throws Exception {
        List<FutureTask<Integer>> waiters = IntStream.range(0, 200)
                .mapToObj(_ -> new FutureTask<>(
                        () -> enqueue().thenApply(String::length).join()))
                .toList();

        queue.run(waiters.size(), index -> waiters.get(index).run());

        for (FutureTask<Integer> waiter : waiters) {
            assertThat(waiter.get()).isEqualTo(4);
        }
    }

    @Test
    void shouldNotPassAnInterruptToTheNextCallback() throws Exception {
        var interrupted = new FutureTask<>(Thread::interrupted);

        queue.run(() -> {
            queue.run(interrupted);
            Thread.currentThread().interrupt();
        });

        assertThat(interrupted.get()).isFalse();
    }

    @Test
    void shouldRecognizeOnlyItsOwnCallbacks() throws Exception {
        var within = new FutureTask<>(() -> List.of(callbacks.isWithin(), new Callbacks(timer).isWithin()));

        queue.run(within);

        assertThat(within.get()).containsExactly(true, false);
        assertThat(callbacks.isWithin()).isFalse();
    }

    @Test
    void shouldCompleteFuturesAfterTheClientHasClosed() throws Exception {
        timer.stop();

        assertThat(enqueue().get()).isEqualTo("done");
    }

    @Test
    void shouldCompleteARegistryCallForWhichACallbackWaits() throws Exception {
        var serde = new FutureTask<>(() -> RegistryCall.of(callbacks, CompletableFuture.completedFuture("schema"))
                .thenApply(String::length)
                .get());

        queue.run(serde);

        assertThat(serde.get()).isEqualTo(6);
    }
}
