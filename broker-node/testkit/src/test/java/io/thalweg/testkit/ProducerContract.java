package io.thalweg.testkit;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.FatalException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.producer.Acks;
import io.thalweg.client.api.producer.Keyless;
import io.thalweg.client.api.producer.Partitioner;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerBuilder;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.api.serde.Serializer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The part of {@link ClientContract} that needs no consumer. */
@Timeout(120)
abstract class ProducerContract {
    private static final AtomicInteger NAMES = new AtomicInteger();

    final String topic = "contract-" + NAMES.incrementAndGet();

    abstract void create(String name, int partitions);

    abstract void createCompacted(String name);

    abstract Producer<String, String> producer(
            Serializer<String> values, UnaryOperator<ProducerBuilder<String, String>> settings);

    Producer<String, String> plainProducer() {
        return producer(Serdes.string(), settings -> settings);
    }

    static void assertFails(ErrorReason reason, Runnable call) {
        assertThatThrownBy(call::run)
                .satisfies(thrown ->
                        assertThat(ThalwegException.from(thrown).reason()).isEqualTo(reason));
    }

    @Test
    void shouldChoosePartitionsByTheHashOfTheKey() {
        create(topic, 3);
        var producer = plainProducer();

        assertThat(Stream.of("a", "b", "c", "d", "e", "f")
                        .map(key -> producer.send(topic, key, "v").join().partition()))
                .containsExactly(1, 2, 1, 2, 2, 0);
    }

    @Test
    void shouldTellAnOffsetAlsoWithoutAcks() {
        create(topic, 2);

        var stored =
                producer(Serdes.string(), settings -> settings.acks(Acks.NONE)).send(topic, "k", "v");

        assertThat(stored.join().offset()).isZero();
    }

    @Test
    void shouldFailOnlyTheRecordsThatACompactedTopicRejects() {
        createCompacted(topic);
        var producer = producer(Serdes.string(), settings -> settings.linger(Duration.ofMinutes(1)));
        List<CompletableFuture<RecordMetadata>> sends = List.of(
                producer.send(topic, "ann", "a"),
                producer.send(topic, null, "keyless"),
                producer.send(ProducerRecord.of(topic, "ann", "old").header("thalweg.redelivery", topic + "/g")),
                producer.send(ProducerRecord.of(topic, "bob", "b").header("thalweg.redelivery", "other/g")));

        assertThatThrownBy(producer::close).hasMessageContaining("2 records were not delivered");
        assertFails(ErrorReason.INVALID_REQUEST, sends.get(1)::join);
        assertFails(ErrorReason.INVALID_REQUEST, sends.get(2)::join);
        assertThat(sends.get(3).join().offset()).isEqualTo(sends.get(0).join().offset() + 1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldSendAwaitedRecordsWithoutAKeyToThePartitionsOfEachTopicInTurn(Keyless keyless) {
        create(topic, 2);
        create(topic + ".other", 2);
        var producer = producer(Serdes.string(), settings -> settings.keyless(keyless));
        List<TopicPartition> used = new ArrayList<>();

        for (String name : List.of(topic, topic + ".other", topic, topic + ".other")) {
            used.add(producer.sendAndWait(ProducerRecord.of(name, "v")).topicPartition());
        }

        assertThat(used).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"ADAPTIVE, 0, 6, 1, 1", "ADAPTIVE, 60, 1200, 175, 225", "ROUND_ROBIN, 0, 1200, 200, 200"})
    void shouldSpreadABurstWithoutKeys(Keyless keyless, int lingerSeconds, int records, long least, long most) {
        create(topic, 6);
        List<CompletableFuture<RecordMetadata>> sends;

        try (var producer = producer(
                Serdes.string(), settings -> settings.keyless(keyless).linger(Duration.ofSeconds(lingerSeconds)))) {
            sends = Stream.generate(() -> producer.send(topic, null, "x".repeat(100)))
                    .limit(records)
                    .toList();
        }

        assertThat(sends.stream().collect(groupingBy(send -> send.join().partition(), counting())))
                .hasSize(6)
                .allSatisfy((partition, count) -> assertThat(count).isBetween(least, most));
    }

    @Test
    void shouldLetAPartitionerDelegateToTheDefault() {
        create(topic, 3);
        Partitioner reservingTheLast = (name, key, count) -> key != null && key.length == 0
                ? count - 1
                : Partitioner.murmur2().partition(name, key, count);
        var producer = producer(
                Serdes.string(),
                settings -> settings.keyless(Keyless.ROUND_ROBIN).partitioner(reservingTheLast));

        var sends = Stream.of("", "a", "f", null, null, null)
                .map(key -> producer.send(topic, key, "v"))
                .toList();

        List<Integer> partitions =
                sends.stream().map(send -> send.join().partition()).toList();
        assertThat(partitions).startsWith(2, 1, 0);
        assertThat(partitions.subList(3, 6)).containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void shouldSendOnAnInterruptedThreadOnlyWithoutWaiting() {
        create(topic, 1);
        var producer = plainProducer();
        CompletableFuture<RecordMetadata> queued;

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> producer.sendAndWait(ProducerRecord.of(topic, "k", "not sent")))
                    .isInstanceOfSatisfying(FatalException.class, failure -> {
                        assertThat(failure.reason()).isEqualTo(ErrorReason.INTERRUPTED);
                        assertThat(failure.outcomeUnknown()).isFalse();
                    });
            queued = producer.send(topic, "k", "sent");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(queued.join().offset()).isZero();
    }
}
