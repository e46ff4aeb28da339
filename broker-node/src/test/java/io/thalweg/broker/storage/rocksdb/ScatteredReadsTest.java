package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ScatteredReadsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final ScatteredReads reads = new ScatteredReads(nanos::get);
    private final CompletableFuture<Boolean> gate = new CompletableFuture<Boolean>().orTimeout(30, TimeUnit.SECONDS);

    @AfterEach
    void close() {
        gate.complete(true);
        reads.close();
    }

    @Test
    void shouldStayOnTheCallingThreadAfterSingleSlowReads() {
        List<Thread> threads = Collections.synchronizedList(new ArrayList<>());
        Runnable cached = () -> threads.add(Thread.currentThread());

        run(this::slow, cached, this::slow, cached, cached, cached);

        assertThat(threads).hasSize(4).containsOnly(Thread.currentThread());
    }

    @Test
    void shouldOverlapSlowReadsAndThrowTheFailureOfTheEarliest() {
        Runnable earlier = () -> {
            gate.join();
            throw new IllegalStateException("earlier");
        };
        Runnable later = () -> {
            gate.complete(true);
            throw new IllegalStateException("later");
        };

        assertThatThrownBy(() -> run(this::slow, this::slow, earlier, later)).hasMessage("earlier");
    }

    @Test
    void shouldFinishAllReadsAlthoughTheCallerIsInterrupted() {
        AtomicInteger finished = new AtomicInteger();
        Runnable waiting = () -> {
            gate.join();
            finished.incrementAndGet();
        };

        run(this::slow, this::slow, Thread.currentThread()::interrupt, waiting, waiting, () -> gate.complete(true));

        assertThat(Thread.interrupted()).isTrue();
        assertThat(finished).hasValue(2);
    }

    @Test
    void shouldReadAloneIfThePoolTakesNoWork() {
        reads.close();

        run(this::slow, this::slow, this::slow, this::slow);

        assertThat(nanos).hasValue(4_000_000);
    }

    private void slow() {
        nanos.addAndGet(1_000_000);
    }

    private void run(Runnable... actions) {
        reads.run(Stream.of(actions)
                .map(action -> new ScatteredReads.Read(16_000, action))
                .toList());
    }
}
