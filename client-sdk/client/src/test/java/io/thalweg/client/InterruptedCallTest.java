package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.producer.BufferFull;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerBuilder;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.schema.RegistrySerde;
import io.thalweg.client.api.schema.SchemaFormat;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.api.serde.Serializer;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.client.fake.FakeTransactions.Call;
import io.thalweg.client.testing.FakeSchemas;
import io.thalweg.client.testing.FakeTopics;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An interrupt ends a blocking call with a failure that is not retriable, and that says what may have happened. */
@Timeout(120)
final class InterruptedCallTest {
    private static final String LARGE = "v".repeat(600);

    private final DeadlineClock clock = new DeadlineClock();
    private final FakeCluster cluster;
    private final ThalwegClient client;

    InterruptedCallTest() throws Exception {
        cluster = FakeCluster.start(1);
        cluster.createTopic("orders", 1);
        client = cluster.client().closeTimeout(Duration.ZERO).connect(clock::nanos);
    }

    @AfterEach
    void close() {
        Thread.interrupted();
        client.close();
        cluster.close();
    }

    /** Interrupts the thread after the checks at the start of a call. */
    private static Serializer<String> interrupting() {
        return (topic, value) -> {
            Thread.currentThread().interrupt();
            return Serdes.string().serialize(topic, value);
        };
    }

    private ProducerBuilder<String, String> producer(Serializer<String> values) {
        return client.producer(Serdes.string(), values);
    }

    private static void assertInterrupted(boolean outcomeUnknown, Runnable call) {
        Throwable thrown = catchThrowable(call::run);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(thrown).isNotNull();
        assertThat(ThalwegException.from(thrown).reason()).isEqualTo(ErrorReason.INTERRUPTED);
        assertThat(ThalwegException.from(thrown).outcomeUnknown()).isEqualTo(outcomeUnknown);
    }

    @Test
    void shouldNotConnect() {
        Thread.currentThread().interrupt();

        assertInterrupted(false, () -> cluster.client().connect().close());
    }

    @Test
    void shouldReportAnUnknownOutcomeOfAQueuedRecord() {
        cluster.broker(1).ignoreAppends(true);
        var real = producer(interrupting()).build();
        var fake = new FakeTopics().create("orders", 1).producer(Serdes.string(), interrupting());
        fake.hold();

        assertInterrupted(true, () -> real.sendAndWait(ProducerRecord.of("orders", "v")));
        assertInterrupted(true, () -> fake.sendAndWait(ProducerRecord.of("orders", "v")));
    }

    private Producer<String, String> fullProducer(BufferFull policy) {
        cluster.broker(1).ignoreAppends(true);
        var producer = producer(interrupting())
                .batchSize(1_024)
                .bufferMemory(1_024)
                .bufferFull(policy)
                .build();
        producer.send("orders", "k", LARGE).exceptionally(_ -> null);
        Thread.interrupted();
        return producer;
    }

    @Test
    void shouldReportNoEffectOfARecordThatWaitedForMemory() {
        var producer = fullProducer(BufferFull.block(Duration.ofMinutes(1)));

        assertInterrupted(false, () -> producer.sendAndWait(ProducerRecord.of("orders", LARGE)));
        assertInterrupted(false, () -> producer.send("orders", "k", LARGE).join());
    }

    @Test
    void shouldReportAFullBufferIfTheSendMustNotWait() {
        var send = fullProducer(BufferFull.failFast()).send("orders", "k", LARGE);

        assertThat(ThalwegException.from(catchThrowable(send::join)).reason()).isEqualTo(ErrorReason.BUFFER_FULL);
    }

    @Test
    void shouldCommitOrAbortATransactionWhoseBodyIsInterrupted() {
        clock.stop();
        var producer = producer(interrupting()).transactional("billing");

        producer.inTransaction(tx -> tx.send("orders", "k", "committed"));
        assertThat(Thread.interrupted()).isTrue();
        assertInterrupted(
                false,
                () -> producer.inTransaction(tx -> {
                    tx.send("orders", "k", "aborted").join();
                    producer(Serdes.string()).build().sendAndWait(ProducerRecord.of("orders", "v"));
                }));

        assertThat(cluster.transactions().committed("orders")).containsExactly("committed");
        assertThat(cluster.transactions().openRecords()).isZero();
    }

    @Test
    void shouldReportAnUnknownOutcomeOfACommitWithoutAResponse() {
        var producer = producer(interrupting()).transactional("billing");
        producer.inTransaction(tx -> {});
        var checked = CompletableFuture.runAsync(
                () -> assertInterrupted(
                        true,
                        () -> producer.inTransaction(tx -> {
                            tx.send("orders", "k", "v").join();
                            cluster.transactions().stall(true);
                            Thread.currentThread().interrupt();
                        })),
                task -> new Thread(task).start());
        Awaitility.await()
                .forever()
                .until(() -> checked.isDone() || cluster.transactions().calls(Call.COMMIT) > 0);

        clock.advanceUntilDone(checked, Duration.ofSeconds(1));

        checked.join();
    }

    @Test
    void shouldStopWaitingForTheTransactionOfAnotherThread() {
        var producer = producer(Serdes.string()).transactional("billing");
        var checked = new FutureTask<>(() -> assertInterrupted(false, () -> producer.inTransaction(tx -> {})), true);
        var waiter = new Thread(checked);

        producer.inTransaction(tx -> {
            waiter.start();
            Awaitility.await().forever().until(() -> waiter.getState() == Thread.State.WAITING);
            waiter.interrupt();
            assertThat(checked).succeedsWithin(Duration.ofMinutes(1));
        });
    }

    @Test
    void shouldNotCallTheRegistryOrBlameTheRecord() {
        var topics = new FakeTopics().create("orders", 1);
        var producer = topics.producer(Serdes.string(), serde(topics.schemas()));
        var consumer = topics.consumer(Serdes.string(), (topic, data) -> {
            Thread.currentThread().interrupt();
            return serde(topics.schemas()).deserialize(topic, data);
        });
        consumer.assign(List.of(new TopicPartition("orders", 0)));

        Thread.currentThread().interrupt();
        assertInterrupted(false, () -> producer.send("orders", "k", "v").join());
        assertThat(topics.schemas().versions("orders-value", false)).isCompletedExceptionally();

        producer.sendAndWait(ProducerRecord.of("orders", "k", "v"));
        assertInterrupted(false, () -> consumer.poll(Duration.ZERO));
    }

    private static RegistrySerde<String> serde(FakeSchemas registry) {
        return RegistrySerde.of(registry, SchemaFormat.json(Serdes.string(), "{}", List.of()));
    }
}
