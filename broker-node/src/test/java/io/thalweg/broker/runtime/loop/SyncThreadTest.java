package io.thalweg.broker.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.runtime.link.RuntimeListener;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

final class SyncThreadTest {
    private static final int WRITES = 300;

    @Test
    @SuppressWarnings("ThreadPriorityCheck") // A woken thread must run.
    void shouldSyncLazyWritesWithoutWakingForEach() throws Exception {
        MemoryLogStore store = new MemoryLogStore();
        AtomicInteger syncs = new AtomicInteger();
        CompletableFuture<Long> waits = new CompletableFuture<>();
        LongConsumer onSynced = sequence -> {
            syncs.incrementAndGet();
            if (sequence == WRITES) {
                waits.complete(ManagementFactory.getThreadMXBean()
                        .getThreadInfo(Thread.currentThread().threadId())
                        .getWaitedCount());
            }
        };
        SyncThread thread =
                new SyncThread(store, RuntimeListener.NONE, () -> 0, onSynced, waits::completeExceptionally);
        thread.start();
        try {
            for (int log = 1; log <= WRITES; log++) {
                store.write(new LogChanges().create(new LogId(log), new BatchSeed(1, 2, log)));
                thread.want(store.writtenSequence(), false);
                Thread.yield();
            }

            assertThat(waits.get(1, TimeUnit.MINUTES)).isLessThan(10L * (syncs.get() + 1));
        } finally {
            thread.stop();
        }
    }
}
