package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.RejectedException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Rules and quotas. No test has the time to wait for a timeout of the client. */
@Timeout(25)
final class RestrictedUserTest {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Duration LONG = Duration.ofMinutes(1);

    private final FakeCluster cluster;
    private final ThalwegClient client;
    private final Producer<String, String> producer;

    RestrictedUserTest() throws Exception {
        cluster = FakeCluster.start(2);
        cluster.createTopic("orders", 1);
        cluster.createTopic("open", 1);
        cluster.moveLeader("orders", 0, 2);
        client = cluster.client().connect();
        producer = client.producer(Serdes.string(), Serdes.string()).build();
    }

    @AfterEach
    void stop() {
        var _ = catchThrowable(() -> client.close(Duration.ZERO)); // It reports throttled records.
        cluster.close();
    }

    @Test
    void shouldFailWhatNeedsAHiddenTopicAndNothingElse() {
        cluster.hide("orders", true);
        try (Consumer<String, String> consumer =
                client.consumer(Serdes.string(), Serdes.string()).group("g").build()) {
            consumer.assign(List.of(ORDERS, new TopicPartition("open", 0)));
            List<CompletableFuture<?>> calls = List.of(
                    producer.send("orders", "k", "v"),
                    client.admin().listOffsets(Map.of(ORDERS, Position.latest())),
                    consumer.commitAsync(Map.of(ORDERS, CommittedOffset.of(1))));

            assertThat(failure(ErrorReason.FORBIDDEN, () -> consumer.poll(LONG)).details())
                    .containsEntry("topic", "orders");
            calls.forEach(call -> failure(ErrorReason.FORBIDDEN, call::join));

            producer.send("open", "k", "v").join();
            // The hidden topic is named again every second.
            await().ignoreException(RejectedException.class)
                    .until(() -> consumer.poll(LONG).count() == 1);
        }
    }

    @Test
    void shouldNotWaitForALeaderThatItWillNeverHearOf() {
        cluster.broker(2).stop();
        CompletableFuture<RecordMetadata> sent = producer.send("orders", "k", "v");
        producer.send("open", "k", "both topics are known after this").join();

        cluster.hide("orders", true);

        failure(ErrorReason.FORBIDDEN, sent::join);
    }

    @Test
    void shouldNotCallARecordUnstoredThatWasInFlightWhenTheRightWent() {
        cluster.broker(2).swallowAnswers(true);
        CompletableFuture<RecordMetadata> sent = producer.send("orders", "k", "stored");
        await().until(() -> cluster.broker(2).appends() == 1);

        cluster.hide("orders", true);
        cluster.broker(2).swallowAnswers(false);
        cluster.broker(2).breakStreams();

        assertThat(failure(ErrorReason.CONNECTION_LOST, sent::join)).hasMessageContaining("FORBIDDEN");
        cluster.hide("orders", false);
        assertThat(producer.send("orders", "k", "next").join().offset()).isEqualTo(1);
    }

    @Test
    void shouldLetTheApplicationWaitInsteadOfQueueingBehindAQuota() {
        cluster.broker(2).throttle(60_000);
        producer.send("orders", "k", "over the quota").join();
        cluster.broker(2).ignoreAppends(true);
        String large = "x".repeat(256 << 10);
        AtomicInteger taken = new AtomicInteger();

        new Thread(() -> {
                    while (taken.get() < 100) {
                        producer.send("orders", "k", large);
                        taken.incrementAndGet();
                    }
                })
                .start();

        // 2 MiB, the soft limit. For a leader that is only silent, it would grow every 100 ms.
        await().during(Duration.ofSeconds(1)).until(() -> taken.get() == 8);
    }

    private static ThalwegException failure(ErrorReason reason, Runnable call) {
        ThalwegException thrown = ThalwegException.from(catchThrowable(call::run));
        assertThat(thrown.reason()).as("%s", thrown).isEqualTo(reason);
        return thrown;
    }
}
