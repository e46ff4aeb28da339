package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.observe.Interceptor;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.client.testing.FakeProducer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How an application learns of a failed send whose future it ignores. */
@Timeout(60)
final class UnobservedSendTest {
    private static final String UNSERIALIZABLE = Character.toString(0xD83D);

    private FakeCluster cluster;
    private ThalwegClient client;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.start(1);
        cluster.createTopic("orders", 1);
        client = cluster.client().connect();
    }

    @AfterEach
    void stop() {
        try {
            client.close();
        } finally {
            cluster.close();
        }
    }

    private Producer<String, String> producer(String kind) {
        if (kind.equals("fake")) {
            return FakeProducer.of(Serdes.string(), Serdes.string());
        }
        if (kind.equals("intercepted")) {
            client.close();
            client = cluster.client().intercept(new Interceptor() {}).connect();
        }
        return client.producer(Serdes.string(), Serdes.string()).build();
    }

    private static CompletableFuture<RecordMetadata> failingSend(Producer<String, String> producer) {
        return producer.send("orders", "k", UNSERIALIZABLE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"real", "intercepted", "fake"})
    void shouldFailOneFlushForIgnoredFailures(String kind) {
        try (Producer<String, String> producer = producer(kind)) {
            failingSend(producer);
            failingSend(producer).thenAccept(stored -> {});
            producer.send("orders", "k", "stored");

            assertThatThrownBy(producer.flush()::join).cause().isInstanceOfSatisfying(ThalwegException.class, e -> {
                assertThat(e.reason()).isEqualTo(ErrorReason.SERIALIZATION);
                assertThat(e.details()).containsEntry("records", "2");
                assertThat(e.outcomeUnknown()).isFalse();
            });
            producer.flush().join();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"real", "intercepted", "fake"})
    void shouldReportNoObservedFailure(String kind) {
        try (Producer<String, String> producer = producer(kind)) {
            failingSend(producer).whenComplete((stored, failure) -> {});
            failingSend(producer).thenApply(RecordMetadata::offset).exceptionally(failure -> -1L);
            assertThatThrownBy(() -> producer.sendAndWait(ProducerRecord.of("orders", "k", UNSERIALIZABLE)))
                    .isInstanceOf(ThalwegException.class);
            List<CompletableFuture<RecordMetadata>> checkedLater =
                    Stream.generate(() -> failingSend(producer)).limit(2_000).toList();
            assertThat(checkedLater)
                    .allMatch(
                            send -> send.handle((_, failure) -> failure != null).join());

            producer.flush().join();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"real", "fake"})
    void shouldFailTheCloseIfTheFlushIsIgnoredToo(String kind) {
        Producer<String, String> producer = producer(kind);
        failingSend(producer);
        producer.flush();

        assertThatThrownBy(producer::close).hasMessageContaining("1 record was not delivered");
        producer.close();
    }

    @Test
    void shouldFailTheCloseOfTheClientForRecordsThatItAbandons() {
        Producer<String, String> producer = producer("real");
        producer.sendAndWait(ProducerRecord.of("orders", "k", "stored"));
        cluster.broker(1).refuseNext(1_000_000, io.thalweg.proto.v1.ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS);
        producer.send("orders", "k", "in a batch");
        producer.send("ordres", "k", "without a partition");

        assertThatThrownBy(() -> client.close(Duration.ZERO)).hasMessageContaining("2 records were not delivered");
        assertThatThrownBy(() -> producer("real")).hasMessageContaining("the client is closed");
    }

    @Test
    void shouldTellTheSenderAlthoughAnotherThreadHasFlushed() {
        try (Producer<String, String> producer = producer("fake");
                ExecutorService other = Executors.newSingleThreadExecutor()) {
            Runnable flush = () -> producer.flush().join();
            failingSend(producer);

            assertThatThrownBy(other.submit(flush)::get).hasMessageContaining("not delivered");
            assertThat(other.submit(flush)).succeedsWithin(Duration.ofMinutes(1));
            assertThatThrownBy(flush::run).hasMessageContaining("not delivered");
            flush.run();
        }
    }

    @Test
    void shouldCountTheFailuresOfMoreThreadsThanItRemembers() throws InterruptedException {
        Producer<String, String> producer = producer("fake");
        for (int i = 0; i < 1_100; i++) {
            Thread.startVirtualThread(() -> failingSend(producer)).join();
        }

        assertThatThrownBy(producer::close).hasMessageContaining("1100 records");
    }
}
