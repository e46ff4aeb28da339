package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerBuilder;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.assertj.core.api.Assertions;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Callbacks must not wait. Those that do harm nobody but themselves. */
@Timeout(60)
final class CallbackTest {
    private final DeadlineClock clock = new DeadlineClock();
    private final Thread testThread = Thread.currentThread();
    private FakeCluster cluster;
    private ThalwegClient client;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.start(2);
        client = cluster.client().connect(clock::nanos);
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private ProducerBuilder<String, String> producer() {
        return client.producer(Serdes.string(), Serdes.string());
    }

    /** The callback of a future that is complete already runs on the test's thread, which must go on. */
    private void await(CountDownLatch latch) {
        try {
            if (Thread.currentThread() != testThread) {
                latch.await();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void shouldDelayOnlyTheLaterFuturesOfAProducerWithSlowCallbacks() throws Exception {
        cluster.createTopic("orders", 1);
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        List<Long> offsets = new ArrayList<>();
        Producer<String, String> slow = producer().linger(Duration.ofHours(1)).build();
        for (int i = 0; i < 100; i++) {
            slow.send("orders", "k", "v").thenAccept(stored -> {
                blocked.countDown();
                await(released);
                offsets.add(stored.offset());
            });
        }
        CompletableFuture<Void> flushed = slow.flush();
        blocked.await();

        try (Producer<String, String> other = producer().build()) {
            assertThat(other.sendAndWait(ProducerRecord.of("orders", "k", "v")).offset())
                    .isEqualTo(100);
            assertThat(other.send("orders", "k", "v").get().offset()).isEqualTo(101);
            assertThat(client.admin().createTopic(NewTopic.named("other")).get())
                    .isNotNull();
            var waiting = new FutureTask<>(() -> slow.sendAndWait(ProducerRecord.of("orders", "k", "v")));
            Thread.startVirtualThread(waiting);
            Awaitility.await().until(() -> {
                slow.flush();
                return waiting.isDone();
            });
            assertThat(waiting.get().offset()).isEqualTo(102);
            assertThat(flushed).isNotDone();
        } finally {
            released.countDown();
        }

        flushed.get();
        assertThat(offsets).isEqualTo(LongStream.range(0, 100).boxed().toList());
    }

    @Test
    void shouldSendFromACallbackThatWaitsForIt() throws Exception {
        cluster.createTopic("orders", 1);
        try (Producer<String, String> producer = producer().build()) {
            CompletableFuture<RecordMetadata> second = producer.send("orders", "k", "v")
                    .thenApply(first -> producer.sendAndWait(ProducerRecord.of("orders", "k", "w")));

            assertThat(second.get().offset()).isEqualTo(1);
        }
    }

    /** Each waits for a record whose future completes behind all of them. */
    @Test
    void shouldCompleteWhatManyCallbacksWaitFor() throws Exception {
        cluster.createTopic("orders", 1);
        try (Producer<String, String> producer = producer().build()) {
            List<CompletableFuture<RecordMetadata>> chained = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                chained.add(producer.send("orders", "k", "v")
                        .thenApply(first -> producer.send("orders", "k", "w").join()));
            }

            CompletableFuture.allOf(chained.toArray(CompletableFuture<?>[]::new))
                    .get(30, TimeUnit.SECONDS);
        }
        assertThat(cluster.partition("orders", 0).logEnd()).isEqualTo(8);
    }

    @Test
    void shouldStopNeitherOthersNorDeadlinesWithACallbackThatNeverReturns() throws Exception {
        cluster.createTopic("orders", 1);
        CountDownLatch never = new CountDownLatch(1);
        Producer<String, String> stuck = producer().build();
        try (Producer<String, String> other = producer().build()) {
            stuck.send("orders", "k", "v").thenRun(() -> await(never));
            client.admin().createTopic(NewTopic.named("first")).thenRun(() -> await(never));
            stuck.flush().thenRun(() -> await(never));

            assertThat(other.send("orders", "k", "v").get()).isNotNull();
            assertThat(client.admin().createTopic(NewTopic.named("second")).get())
                    .isNotNull();
            cluster.broker(1).awaitRequests(2);
            cluster.broker(1).ignoreAppends(true);
            CompletableFuture<RecordMetadata> late = other.send("orders", "k", "v");
            cluster.broker(1).awaitRequests(3);
            clock.advance(Duration.ofHours(1));
            Throwable failure = Assertions.catchThrowable(() -> late.get());
            assertThat(ThalwegException.from(failure).reason()).isEqualTo(ErrorReason.TIMED_OUT);
            cluster.broker(1).ignoreAppends(false);
        } finally {
            never.countDown();
        }
    }

    @Test
    void shouldCloseInACallback() throws Exception {
        cluster.createTopic("orders", 1);
        Producer<String, String> producer =
                producer().linger(Duration.ofHours(1)).build();
        CompletableFuture<Void> closed = producer.send("orders", "k", "v").thenRun(() -> {
            producer.send("orders", "k", "w");
            producer.close();
        });

        producer.flush();
        closed.get();

        assertThat(cluster.partition("orders", 0).logEnd()).isEqualTo(2);
    }
}
