package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/**
 * A topic is deleted and created again: positions in the old one mean nothing in the new one, which is read from its
 * start.
 */
@Timeout(60)
final class ConsumerOfRecreatedTopicTest {
    private static final TopicPartition P0 = new TopicPartition("orders", 0);
    private static final Duration SHORT = Duration.ofMillis(100);

    private FakeCluster cluster;
    private ThalwegClient client;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.start(1);
        cluster.createTopic("orders", 1);
        client = cluster.client().connect();
        send("old", 20);
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    /** Through a client of its own, which knows nothing of the topic before. */
    private void send(String what, int count) {
        try (ThalwegClient other = cluster.client().connect();
                Producer<String, String> producer =
                        other.producer(Serdes.string(), Serdes.string()).build()) {
            List<CompletableFuture<?>> sends = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                sends.add(producer.send(ProducerRecord.of("orders", what + i)));
            }
            CompletableFuture.allOf(sends.toArray(CompletableFuture<?>[]::new)).join();
        }
    }

    /** In one step: a consumer that is no member fails if its topic is missing for a second. */
    private void renew() {
        cluster.createTopic("orders", 1);
    }

    private static List<String> fresh(int count) {
        return IntStream.range(0, count).mapToObj(i -> "new" + i).toList();
    }

    private ConsumerBuilder<String, String> consumer() {
        return client.consumer(Serdes.string(), Serdes.string()).group("billing");
    }

    private static List<String> read(Consumer<String, String> consumer, int count) {
        List<String> values = new ArrayList<>();
        for (int polls = 0; values.size() < count && polls < 100; polls++) {
            consumer.poll(SHORT).forEach(record -> values.add(record.value()));
        }
        return values;
    }

    @Test
    void shouldReadTheNewTopicFromItsStartAfterAPause() {
        try (Consumer<String, String> consumer = consumer().build()) {
            consumer.assign(List.of(P0));
            consumer.seek(P0, 19);
            assertThat(read(consumer, 1)).hasSize(1);
            assertThat(consumer.position(P0)).isEqualTo(20);
            consumer.pause(List.of(P0));
            renew();
            send("new", 30);
            consumer.resume(List.of(P0));

            assertThat(read(consumer, 30)).isEqualTo(fresh(30));
        }
    }

    @ParameterizedTest
    @EnumSource(value = OffsetReset.class, mode = Mode.EXCLUDE, names = "FAIL")
    void shouldReadAllOfTheNewTopicBehindWhatWasFetchedOfTheOldOne(OffsetReset reset) {
        try (Consumer<String, String> consumer =
                consumer().reset(reset).maxPollRecords(5).build()) {
            consumer.assign(List.of(P0));
            consumer.seek(P0, 0);
            assertThat(read(consumer, 5)).hasSize(5);
            renew();
            send("new", 30);

            List<String> values = read(consumer, 15 + 30);
            assertThat(values.subList(values.size() - 30, values.size())).isEqualTo(fresh(30));
            assertThat(consumer.position(P0)).isEqualTo(30);
        }
    }

    @Test
    void shouldNotCommitForTheNewTopicWhatWasReadOfTheOldOne() {
        try (Consumer<String, String> consumer = consumer().build()) {
            consumer.assign(List.of(P0));
            assertThat(read(consumer, 20)).hasSize(20);
            renew();
            consumer.commit();
            consumer.commit(Map.of(P0, new CommittedOffset(20, -1, "")));
            assertThat(consumer.committed(List.of(P0))).isEmpty();
        }
        send("new", 30);
        try (Consumer<String, String> consumer = consumer().build()) {
            consumer.assign(List.of(P0));
            assertThat(read(consumer, 30)).isEqualTo(fresh(30));
        }
    }

    @Test
    void shouldSayThatThePositionIsGoneIfThePolicyIsToFail() {
        try (Consumer<String, String> consumer =
                consumer().reset(OffsetReset.FAIL).build()) {
            consumer.assign(List.of(P0));
            consumer.seek(P0, 19);
            assertThat(read(consumer, 1)).hasSize(1);
            renew();
            assertThatThrownBy(() -> read(consumer, 1))
                    .isInstanceOfSatisfying(
                            ThalwegException.class,
                            e -> assertThat(e.reason()).isEqualTo(ErrorReason.OFFSET_OUT_OF_RANGE));
        }
    }

    @Test
    void shouldGoOnWithItsOtherTopicsWhenOneOfAGroupIsDeleted() {
        cluster.createTopic("payments", 1);
        try (Consumer<String, String> consumer = consumer().build()) {
            consumer.subscribe(List.of("orders", "payments"));
            assertThat(read(consumer, 20)).hasSize(20);
            cluster.deleteTopic("orders");
            for (int polls = 0; polls < 13; polls++) {
                assertThat(consumer.poll(SHORT)).isEmpty();
            }
            cluster.createTopic("orders", 1);
            send("new", 30);
            assertThat(read(consumer, 30)).isEqualTo(fresh(30));
        }
    }

    @Test
    void shouldReadATopicFromItsStartIfItIsCreatedBeforeTheMemberHasJoined() {
        cluster.deleteTopic("orders");
        cluster.holdUpCoordinator(true);
        try (Consumer<String, String> consumer =
                consumer().reset(OffsetReset.LATEST).build()) {
            consumer.subscribe(List.of("orders"));
            assertThatThrownBy(() -> consumer.committed(List.of(P0))).hasMessage("there is no topic orders");

            renew();
            send("new", 5);
            cluster.holdUpCoordinator(false);

            assertThat(read(consumer, 5)).isEqualTo(fresh(5));
        }
    }
}
