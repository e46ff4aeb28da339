package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.RecordDeserializationException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.consumer.RebalanceListener;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.schema.RegistrySerde;
import io.thalweg.client.api.schema.SchemaFormat;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.serde.Deserializer;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an application sees alike of the fakes and of the real client on a real broker. */
@Timeout(120)
abstract class ClientContract extends ProducerContract {
    private static final Duration MOMENT = Duration.ofMillis(20);

    private final TopicPartition first = new TopicPartition(topic, 0);
    private final TopicPartition second = new TopicPartition(topic, 1);

    /** Creates a topic that validates the schema ids of keys and values. */
    abstract void createValidated(String name);

    abstract SchemaRegistry schemas();

    abstract <V> Consumer<String, V> consumer(
            Deserializer<V> values, UnaryOperator<ConsumerBuilder<String, V>> settings);

    private void createWith(String... values) {
        create(topic, 2);
        append(values);
    }

    private void append(String... values) {
        try (var producer = plainProducer()) {
            for (String value : values) {
                producer.send(ProducerRecord.of(topic, "k", value).toPartition(0));
            }
        }
    }

    private Consumer<String, String> reader(UnaryOperator<ConsumerBuilder<String, String>> settings) {
        Consumer<String, String> consumer = consumer(Serdes.string(), settings);
        consumer.assign(List.of(first));
        return consumer;
    }

    private Consumer<String, String> member() {
        return consumer(Serdes.string(), settings -> settings.group(topic).maxPollRecords(1));
    }

    private static <V> List<ConsumerRecord<String, V>> read(Consumer<String, V> consumer, int count) {
        List<ConsumerRecord<String, V>> records = new ArrayList<>();
        while (records.size() < count && !Thread.currentThread().isInterrupted()) {
            consumer.poll(MOMENT).forEach(records::add);
        }
        return records;
    }

    private static List<String> values(Consumer<String, String> consumer, int count) {
        return read(consumer, count).stream()
                .map(record -> String.valueOf(record.value()))
                .toList();
    }

    @Test
    void shouldReturnARecordAsItWasSent() {
        createWith();
        Instant time = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        ProducerRecord<String, String> tombstone = ProducerRecord.of(topic, "k", null);

        RecordMetadata stored = plainProducer()
                .sendAndWait(tombstone
                        .toPartition(0)
                        .header("h", "1")
                        .header("h", "2")
                        .createdAt(time));

        var record = read(reader(settings -> settings), 1).get(0);
        assertThat(stored).isEqualTo(new RecordMetadata(first, 0, time.toEpochMilli()));
        assertThat(record)
                .usingRecursiveComparison()
                .ignoringFields("origin.leaderEpoch", "origin.appendTimestamp")
                .isEqualTo(ConsumerRecord.of(topic, 0, 0, "k", null)
                        .header("h", "1")
                        .header("h", "2")
                        .createdAt(time));
    }

    @Test
    void shouldRefuseBadSendsThroughTheFutureAndReadsOfMissingTopicsByThePoll() {
        createWith();
        var producer = plainProducer();
        var consumer = member();
        var missing = producer.send("missing", "k", "v");
        consumer.assign(List.of(new TopicPartition("missing", 0)));
        var unserializable = producer((name, value) -> new byte[Integer.parseInt(value)], settings -> settings);
        var misrouted = producer(
                Serdes.string(), settings -> settings.partitioner((name, key, count) -> Integer.parseInt(name)));

        assertFails(
                ErrorReason.PARTITION_OUT_OF_RANGE,
                producer.send(ProducerRecord.of(topic, "k", "v").toPartition(2))::join);
        assertFails(ErrorReason.RECORD_TOO_LARGE, producer.send(topic, "k", "x".repeat(1 << 20))::join);
        assertFails(ErrorReason.SERIALIZATION, unserializable.send(topic, "k", "v")::join);
        assertFails(ErrorReason.INVALID_REQUEST, misrouted.send(topic, "k", "v")::join);
        assertFails(ErrorReason.TOPIC_NOT_FOUND, () -> read(consumer, 1));
        assertFails(ErrorReason.TOPIC_NOT_FOUND, missing::join);
        producer.close();
        assertFails(ErrorReason.CLOSED, producer.send(topic, "k", "v")::join);
    }

    @Test
    void shouldCountAsLagWhatNoPollHasReturned() {
        createWith("a", "b", "c");
        var consumer = member();
        assertThat(consumer.lag()).isZero();
        consumer.assign(List.of(first, second));

        assertThat(consumer.lagByPartition()).isEqualTo(Map.of(first, 3L, second, 0L));
        read(consumer, 1);
        consumer.commit();
        assertThat(consumer.lag()).isEqualTo(2);
        read(consumer, 2);
        assertThat(consumer.lag()).isZero();
        assertThat(reader(settings -> settings.group(topic)).lag()).isEqualTo(2);
        consumer.seek(first, Position.earliest());
        assertThat(consumer.lag()).isEqualTo(3);
    }

    @Test
    void shouldHoldBackAPausedPartitionWhileItsLagGrows() {
        createWith("a");
        var consumer = reader(settings -> settings);
        read(consumer, 1);

        consumer.pause(List.of(first));
        append("b");

        assertThat(consumer.poll(MOMENT)).isEmpty();
        assertThat(consumer.paused()).containsExactly(first);
        assertThat(consumer.lag()).isEqualTo(1);
        consumer.resume(List.of(first));
        assertThat(values(consumer, 1)).containsExactly("b");
    }

    @Test
    void shouldSeekToOffsetsAndTimes() {
        createWith("a", "b");
        Instant later = Instant.now().plusSeconds(30);
        plainProducer()
                .sendAndWait(ProducerRecord.of(topic, "k", "c").toPartition(0).createdAt(later));
        var consumer = reader(settings -> settings);

        assertThat(consumer.position(first)).isZero();
        consumer.seek(first, 1);
        assertThat(values(consumer, 2)).containsExactly("b", "c");
        consumer.seek(first, Position.time(later));
        assertThat(values(consumer, 1)).containsExactly("c");
        consumer.seek(first, 100);
        assertThat(values(consumer, 3)).containsExactly("a", "b", "c");
    }

    @Test
    void shouldBeginWhereTheResetPolicySays() {
        createWith("old");
        var latest = reader(settings -> settings.reset(OffsetReset.LATEST));

        assertThat(latest.lag()).isZero();
        assertThat(latest.position(first)).isEqualTo(1);
        append("new");
        assertThat(values(latest, 1)).containsExactly("new");
        assertFails(
                ErrorReason.OFFSET_OUT_OF_RANGE, () -> read(reader(settings -> settings.reset(OffsetReset.FAIL)), 1));
    }

    @Test
    void shouldStayBeforeAPoisonRecordUntilItIsSkipped() {
        createWith("1", "poison", "3");
        Consumer<String, Integer> consumer = consumer(
                (name, data) -> Integer.valueOf(Serdes.string().deserialize(name, data)), settings -> settings);
        consumer.assign(List.of(first));

        assertThat(read(consumer, 1)).hasSize(1);
        assertFails(ErrorReason.DESERIALIZATION, () -> read(consumer, 1));
        assertThat(consumer.lag()).isEqualTo(2);
        assertThatThrownBy(() -> read(consumer, 1))
                .isInstanceOfSatisfying(RecordDeserializationException.class, poison -> {
                    assertThat(poison.rawValue()).asString().isEqualTo("poison");
                    consumer.skip(poison);
                });
        assertThat(read(consumer, 1).get(0).value()).isEqualTo(3);
    }

    @Test
    void shouldGoOnBehindACommitThatWasUnderWayAtTheClose() {
        createWith("a", "b", "c");
        try (var before = member()) {
            before.subscribe(List.of(topic));
            read(before, 1);
            before.commitAsync();
            read(before, 1);
            before.commitAsync();
        }

        var after = member();
        after.subscribe(Pattern.compile(topic + "x?"), new RebalanceListener() {});

        assertThat(values(after, 1)).containsExactly("c");
    }

    @Test
    void shouldNotCommitTheLastPollAutomatically() {
        createWith("a", "b");
        try (var consumer =
                reader(settings -> settings.group(topic).maxPollRecords(1).autoCommit(Duration.ofHours(1)))) {
            read(consumer, 2);
        }

        assertThat(values(reader(settings -> settings.group(topic)), 1)).containsExactly("b");
    }

    @Test
    void shouldNotCommitTheLastPollFromAListenerWithinClose() {
        createWith("a", "b");
        try (var consumer = member()) {
            consumer.subscribe(List.of(topic), new RebalanceListener() {
                @Override
                public void onRevoked(Set<TopicPartition> partitions) {
                    consumer.commit();
                }
            });
            read(consumer, 2);
        }

        assertThat(values(reader(settings -> settings.group(topic)), 1)).containsExactly("b");
    }

    @Test
    void shouldRevokeAPartitionBeforeAnotherMemberGetsIt() {
        createWith("a");
        List<String> events = new ArrayList<>();
        var one = member();
        var two = member();
        one.subscribe(List.of(topic), new Noting("one", events));
        read(one, 1);

        two.subscribe(List.of(topic), new Noting("two", events));
        while (two.assignment().isEmpty() && !Thread.currentThread().isInterrupted()) {
            two.poll(MOMENT);
            one.poll(MOMENT);
        }

        assertThat(events).containsExactly("one gets 2", "one gives 1", "two gets 1");
        var foreign = Map.of(two.assignment().iterator().next(), CommittedOffset.of(1));
        assertFails(ErrorReason.FENCED_MEMBER, () -> one.commit(foreign));
        assertFails(ErrorReason.GROUP_NOT_EMPTY, () -> member().commit(foreign));
    }

    private record Noting(String name, List<String> events) implements RebalanceListener {
        @Override
        public void onAssigned(Set<TopicPartition> partitions) {
            events.add(name + " gets " + partitions.size());
        }

        @Override
        public void onRevoked(Set<TopicPartition> partitions) {
            events.add(name + " gives " + partitions.size());
        }
    }

    @Test
    void shouldRefuseCallsThatMakeNoSense() {
        var consumer = consumer(Serdes.string(), settings -> settings);

        assertThatThrownBy(consumer::commit).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> consumer.subscribe(List.of(topic))).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> consumer.seek(first, 0)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> member().subscribe(List.of())).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void shouldEndTheLoopOfAnotherThreadByClose() {
        createWith("a");
        var consumer = reader(settings -> settings);
        var loop = CompletableFuture.runAsync(() -> read(consumer, 2), task -> new Thread(task).start());
        Awaitility.await().forever().until(() -> consumer.lag() == 0);

        consumer.close();
        consumer.close();

        assertFails(ErrorReason.CLOSED, loop::join);
        assertFails(ErrorReason.CLOSED, consumer::lag);
    }

    @Test
    void shouldFindTheRecordOfATimeInTheMiddleOfABatch() {
        createWith();
        Instant start = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        try (var producer = producer(
                Serdes.string(),
                settings -> settings.compression(Compression.GZIP).linger(Duration.ofMinutes(1)))) {
            for (int i = 0; i < 3; i++) {
                producer.send(ProducerRecord.of(topic, "k", "v".repeat(200))
                        .toPartition(0)
                        .createdAt(start.plusSeconds(i)));
            }
        }
        var consumer = reader(settings -> settings);

        consumer.seek(first, Position.time(start.plusMillis(1)));

        assertThat(consumer.position(first)).isEqualTo(1);
    }

    @Test
    void shouldReadATopicFromItsStartIfItIsCreatedAfterTheSubscription() {
        create(topic + ".old", 1);
        var consumer =
                consumer(Serdes.string(), settings -> settings.group(topic).reset(OffsetReset.LATEST));
        consumer.subscribe(Pattern.compile(topic + "([.]old)?"), new RebalanceListener() {});
        Awaitility.await()
                .pollInSameThread()
                .forever()
                .until(() -> consumer.poll(MOMENT).isEmpty()
                        && !consumer.assignment().isEmpty());

        createWith("a", "b");

        assertThat(values(consumer, 2)).containsExactly("a", "b");
    }

    private RegistrySerde<String> registered() {
        return RegistrySerde.of(schemas(), SchemaFormat.json(Serdes.string(), "{\"type\":\"number\"}", List.of()));
    }

    @Test
    void shouldSendOnlyWithARegisteredSchemaIfRegistrationIsDisabled() {
        createWith();
        var producer = producer(registered().autoRegister(false), settings -> settings);
        registered().forKeys().preload(topic);
        assertFails(
                ErrorReason.SCHEMA_NOT_FOUND,
                () -> producer.send(topic, "k", "1").join());

        registered().preload(topic).preload(topic);

        assertThat(producer.send(topic, "k", "1").join().offset()).isZero();
        assertThat(schemas().versions(topic + "-value", false).join())
                .extracting(SchemaVersion::id)
                .containsExactly(
                        schemas().versions(topic + "-key", false).join().get(0).id());
    }

    @Test
    void shouldStayAtARecordWhileTheRegistryIsUnavailable() {
        createWith("1");
        RegistrySerde<String> serde = registered();
        producer(serde, settings -> settings)
                .sendAndWait(ProducerRecord.of(topic, "k", "2").toPartition(0));
        append("\0unknown id");
        var available = new AtomicBoolean();
        Consumer<String, String> consumer = consumer(
                (name, data) -> {
                    if (data.remaining() > 1 && !available.get()) {
                        throw ThalwegException.of(ErrorReason.REGISTRY_UNAVAILABLE, "no quorum");
                    }
                    return serde.deserialize(name, data);
                },
                settings -> settings);
        consumer.assign(List.of(first));

        assertThat(values(consumer, 1)).containsExactly("1");
        assertFails(ErrorReason.REGISTRY_UNAVAILABLE, () -> read(consumer, 1));
        available.set(true);
        assertThat(values(consumer, 1)).containsExactly("2");
        assertFails(ErrorReason.DESERIALIZATION, () -> read(consumer, 1));
    }

    @Test
    void shouldAcceptOnlyTheSchemaIdsOfAValidatedTopic() {
        createValidated(topic);
        var plain = producer(Serdes.string(), settings -> settings);
        var foreign = producer(registered().subject(name -> name + "-other"), settings -> settings);
        var valid = producer(registered(), settings -> settings);

        assertFails(
                ErrorReason.INVALID_REQUEST, () -> plain.send(topic, null, "1").join());
        assertFails(
                ErrorReason.INVALID_REQUEST,
                () -> foreign.send(topic, null, "1").join());
        assertFails(
                ErrorReason.INVALID_REQUEST,
                () -> valid.send(topic, "plain key", "1").join());

        assertThat(valid.send(topic, null, "1").join().offset()).isZero();
        assertThat(plain.send(topic, null, null).join().offset()).isOne();
    }
}
