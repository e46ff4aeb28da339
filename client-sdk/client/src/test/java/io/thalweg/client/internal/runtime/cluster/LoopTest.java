package io.thalweg.client.internal.runtime.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class LoopTest {
    private final Loop loop = new Loop("test-loop");

    @AfterEach
    void stop() {
        loop.stop(() -> {});
    }

    @Test
    void shouldRunATaskInlineButNotWithinAnother() {
        List<Object> seen = new ArrayList<>();

        loop.tryInline(() -> false, () -> seen.add("unwanted"));
        loop.tryInline(() -> true, () -> {
            seen.add(Thread.currentThread());
            loop.tryInline(() -> true, () -> seen.add("nested"));
        });

        assertThat(seen).containsExactly(Thread.currentThread());
    }

    @Test
    void shouldNotLetAnInlineTaskOvertakeAQueuedOne() {
        for (int round = 0; round < 1_000; round++) {
            CompletableFuture<String> first = new CompletableFuture<>();

            loop.execute(() -> first.complete("queued"));
            loop.tryInline(() -> true, () -> first.complete("inline"));

            assertThat(first.join()).isEqualTo("queued");
        }
    }

    @Test
    void shouldNotWaitForARunningTask() {
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        loop.execute(() -> {
            started.complete(null);
            released.join();
        });
        started.join();

        boolean ran = loop.tryInline(() -> true, () -> {});
        released.complete(null);

        assertThat(ran).isFalse();
    }
}
