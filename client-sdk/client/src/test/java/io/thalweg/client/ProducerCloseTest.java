package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A close delivers what was sent, whoever else closes or interrupts, and leaves no future open. */
@Timeout(60)
final class ProducerCloseTest {
    private final DeadlineClock clock = new DeadlineClock();
    private FakeCluster cluster;
    private ThalwegClient client;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.start(1);
        client = cluster.client().connect(clock::nanos);
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    /** The serializer closes it between the first and the last step of the send. */
    @Test
    void shouldFailWhatIsSentWhileItCloses() {
        List<Runnable> meanwhile = new ArrayList<>();
        Producer<String, String> producer = client.<String, String>producer(Serdes.string(), (topic, value) -> {
                    meanwhile.forEach(Runnable::run);
                    return new byte[1];
                })
                .build();
        meanwhile.add(producer::close);

        CompletableFuture<RecordMetadata> send = producer.send("orders", "k", "v");

        Throwable failure = catchThrowable(() -> send.get());
        assertThat(ThalwegException.from(failure).reason()).isEqualTo(ErrorReason.CLOSED);
    }

    private Producer<String, String> lingering() {
        return client.producer(Serdes.string(), Serdes.string())
                .linger(Duration.ofMinutes(1))
                .build();
    }

    private static void assertClosing(Producer<String, String> producer) {
        for (int tries = 0; tries < 1_000; tries++) {
            if (catchThrowable(() -> producer.send("orders", "k", "late").get(10, TimeUnit.MILLISECONDS))
                    instanceof ExecutionException) {
                return;
            }
        }
        throw new AssertionError("the producer still takes records");
    }

    @Test
    void shouldDeliverWhenTheThreadThatClosesIsInterrupted() {
        cluster.createTopic("orders", 1);
        Producer<String, String> producer = lingering();
        producer.send("orders", "k", "connects");
        producer.flush().join();
        CompletableFuture<RecordMetadata> send = producer.send("orders", "k", "v");

        Thread.currentThread().interrupt();
        producer.close();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(send).isCompleted();
    }

    /** The record waits for its topic, which comes while both close. */
    @Test
    void shouldWaitForAnotherThreadThatCloses() throws Exception {
        clock.stop();
        Producer<String, String> producer = lingering();
        CompletableFuture<RecordMetadata> send = producer.send("orders", "k", "v");
        CompletableFuture<Void> first = CompletableFuture.runAsync(producer::close);
        assertClosing(producer);

        CompletableFuture<Void> second = CompletableFuture.runAsync(() -> client.close(Duration.ofHours(1)));
        assertThatThrownBy(() -> second.get(200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        cluster.createTopic("orders", 1);

        assertThat(send.get().offset()).isZero();
        CompletableFuture.allOf(first, second).get();
    }

    @Test
    void shouldEndAnotherCloseWhenTheClientTakesNoMoreTime() throws Exception {
        cluster.createTopic("orders", 1);
        cluster.broker(1).ignoreAppends(true);
        Producer<String, String> producer = lingering();
        producer.send("orders", "k", "v");
        CompletableFuture<Void> first = CompletableFuture.runAsync(producer::close);
        assertClosing(producer);

        client.close(Duration.ofMillis(100));

        assertThatThrownBy(first::get).hasMessageContaining("not delivered");
    }

    @Test
    void shouldDeliverTheRecordsOfOneProducerThoughAnotherOneIsStuck() {
        clock.stop();
        cluster.createTopic("orders", 1);
        List<CompletableFuture<RecordMetadata>> sends = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            Producer<String, String> producer = lingering();
            producer.send("late", "k", "v");
            sends.add(lingering().send("orders", "k", "v"));
        }

        var closed = CompletableFuture.runAsync(() -> client.close(Duration.ofHours(1)));

        sends.forEach(CompletableFuture::join);
        assertThat(closed).isNotDone();
        cluster.createTopic("late", 1);
        closed.join();
    }
}
