package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.FatalException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.RebalanceListener;
import io.thalweg.client.api.listener.ListenerHealth;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Every other deadline here is longer than a test may take: only the bound of the close ends a wait. */
@Timeout(60)
final class CloseTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.start(1);
        cluster.createTopic("orders", 1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private ThalwegClientBuilder builder() {
        return cluster.client().requestTimeout(LONG);
    }

    private static Consumer<String, String> member(
            ThalwegClient client, Function<Consumer<String, String>, RebalanceListener> listener) {
        client.producer(Serdes.string(), Serdes.string())
                .build()
                .send("orders", "k", "v")
                .join();
        Consumer<String, String> consumer = client.consumer(Serdes.string(), Serdes.string())
                .group("billing")
                .build();
        consumer.subscribe(List.of("orders"), listener.apply(consumer));
        return consumer;
    }

    @Test
    void shouldFinishCommitsAndLeaveGroupsWithTheClient() throws Exception {
        var client = builder().connect();
        var consumer = member(client, self -> new RebalanceListener() {});
        consumer.poll(LONG);
        consumer.commitAsync();
        var committed = consumer.commitAsync();

        client.close(LONG);

        committed.get();
        assertThat(cluster.memberCount()).isZero();
        assertThatThrownBy(() -> consumer.poll(LONG)).isInstanceOf(FatalException.class);
        consumer.close(LONG);
    }

    @Test
    void shouldBoundProducersConsumersAndTheirListenersByTheCloseTimeout() {
        try (var client = builder().closeTimeout(Duration.ofMillis(100)).connect()) {
            var producer = client.producer(Serdes.string(), Serdes.string())
                    .deliveryTimeout(LONG)
                    .build();
            var consumer = member(client, self -> new RebalanceListener() {
                @Override
                public void onRevoked(Set<TopicPartition> partitions) {
                    self.commit();
                }
            });
            consumer.poll(LONG);
            cluster.broker(1).stop();
            var sent = producer.send("orders", "k", "stuck");

            assertThatThrownBy(producer::close).hasMessageContaining("not delivered");
            consumer.close();

            assertThatThrownBy(sent::get).hasMessageContaining("closed before delivery");
            assertThat(consumer.assignment()).isEmpty();
        }
    }

    @Test
    void shouldLeaveTheGroupAlthoughThePollingThreadIsStuck() throws Exception {
        Semaphore stuck = new Semaphore(0);
        try (var client = builder().connect()) {
            var consumer = member(client, self -> new RebalanceListener() {
                @Override
                public void onAssigned(Set<TopicPartition> partitions) {
                    stuck.acquireUninterruptibly();
                }
            });
            var poll = CompletableFuture.runAsync(() -> consumer.poll(LONG), task -> new Thread(task).start());
            Awaitility.await().forever().until(stuck::hasQueuedThreads);

            consumer.close(Duration.ofMillis(50));

            Awaitility.await().forever().until(() -> cluster.memberCount() == 0);
            stuck.release();
            assertThatThrownBy(poll::get).hasCauseInstanceOf(FatalException.class);
        }
    }

    @Test
    void shouldGiveAListenerItsDrainTimeWhenOnlyTheClientIsClosed() {
        var clock = new DeadlineClock();
        var client = builder().connect(clock::nanos);
        client.producer(Serdes.string(), Serdes.string()).build().send("orders", "k", "v");
        Semaphore work = new Semaphore(0);
        var listener = client.listener(Serdes.string(), Serdes.string())
                .group("billing")
                .topics("orders")
                .sessionTimeout(LONG)
                .drain(LONG)
                .start((record, out) -> work.acquire());
        Awaitility.await().forever().until(work::hasQueuedThreads);
        var closed = CompletableFuture.runAsync(client::close, task -> new Thread(task).start());
        Awaitility.await().forever().until(() -> listener.health().state() == ListenerHealth.State.STOPPING);

        clock.advance(Duration.ofSeconds(20));

        assertThatThrownBy(() -> closed.get(500, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        work.release();
        closed.join();
    }
}
