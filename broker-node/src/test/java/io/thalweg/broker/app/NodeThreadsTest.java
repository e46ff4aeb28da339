package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.log.StorageFault;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class NodeThreadsTest {
    private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
    private final Assembly assembly = new Assembly();
    private final NodeThreads threads = new NodeThreads(1, assembly, fatal::add);

    @Test
    void shouldWaitForRunningTasksWhenTheBrokerStops() throws InterruptedException {
        List<ExecutorService> executors = List.of(threads.pool("test", 1), threads.timer("test"));
        CountDownLatch running = new CountDownLatch(executors.size());
        executors.forEach(executor -> executor.submit(() -> {
            running.countDown();
            return new CountDownLatch(1).await(1, TimeUnit.MINUTES);
        }));
        running.await();

        assembly.close();

        assertThat(executors).allMatch(ExecutorService::isTerminated);
    }

    @Test
    void shouldOutliveARequestThatFails() {
        ExecutorService pool = threads.pool("test", 1);
        AtomicBoolean next = new AtomicBoolean();

        pool.execute(() -> {
            throw new IllegalStateException("a bad request");
        });
        pool.execute(() -> next.set(true));

        await().untilTrue(next);
        pool.shutdown();
        assertThat(fatal).isEmpty();
    }

    @Test
    void shouldReportWhatTheProcessCannotOutlive() {
        ExecutorService pool = threads.pool("test", 1);
        StorageFault fault = new StorageFault("the disk is gone");
        OutOfMemoryError memory = new OutOfMemoryError("Cannot reserve 7 bytes of direct buffer memory");

        pool.execute(() -> {
            throw fault;
        });
        pool.execute(() -> {
            throw memory;
        });

        await().untilAsserted(() -> assertThat(fatal).containsExactlyInAnyOrder(fault, memory));
        pool.shutdown();
    }

    @Test
    void shouldReportATimerThatWouldNotRunAgain() {
        ScheduledExecutorService timer = threads.timer("test");

        timer.scheduleWithFixedDelay(
                () -> {
                    throw new IllegalStateException("a bug");
                },
                0,
                1,
                TimeUnit.MILLISECONDS);

        await().untilAsserted(() -> assertThat(fatal).hasSize(1));
        timer.shutdownNow();
    }
}
