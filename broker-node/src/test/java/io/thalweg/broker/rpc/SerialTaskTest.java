package io.thalweg.broker.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class SerialTaskTest {
    private final Queue<Runnable> executor = new ArrayDeque<>();
    private final Queue<Runnable> duringRuns = new ArrayDeque<>();
    private int runs;

    private void run() {
        Runnable action = duringRuns.poll();
        if (action != null) {
            action.run();
        }
        runs++;
    }

    @Test
    void shouldCoalesceSignalsBeforeARunAndStartAgainAfterIt() {
        SerialTask task = SerialTask.on(executor::add, this::run);

        task.signal();
        task.signal();
        executor.remove().run();
        assertThat(runs).isEqualTo(1);
        assertThat(executor).isEmpty();

        task.signal();
        executor.remove().run();
        assertThat(runs).isEqualTo(2);
    }

    @Test
    void shouldRunOnceMoreWithoutRecursionAfterSignalsDuringARun() {
        SerialTask task = SerialTask.inline(this::run);
        duringRuns.add(() -> {
            task.signal();
            task.signal();
            assertThat(runs).isZero();
        });

        task.signal();

        assertThat(runs).isEqualTo(2);
    }

    @Test
    void shouldYieldTheThreadBetweenRunsWhileThereIsWorkOrASignal() {
        SerialTask task = SerialTask.yielding(executor::add, () -> {
            run();
            return runs == 2;
        });
        duringRuns.add(task::signal);

        task.signal();

        for (int expected = 1; expected <= 3; expected++) {
            assertThat(executor).hasSize(1);
            executor.remove().run();
            assertThat(runs).isEqualTo(expected);
        }
        assertThat(executor).isEmpty();
    }

    @Test
    void shouldNeitherOverlapRunsNorLoseASignal() throws InterruptedException {
        AtomicInteger submitted = new AtomicInteger();
        SerialTask task = SerialTask.inline(() -> runs += submitted.getAndSet(0));
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            threads.add(new Thread(() -> {
                for (int signal = 0; signal < 50_000; signal++) {
                    submitted.incrementAndGet();
                    task.signal();
                }
            }));
        }

        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(runs).isEqualTo(200_000);
    }
}
