package io.thalweg.client;

import static io.thalweg.client.ListenerRig.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.ListenerHealth.State;
import io.thalweg.client.api.listener.Ordering;
import io.thalweg.client.api.listener.RecordHandler;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No single record or output ends a listener that has a dead-letter topic, and the letter names the cause. */
final class ListenerDeadLetterTest {
    private static final String NEXT = "next";

    private final ListenerRig rig;

    ListenerDeadLetterTest() throws Exception {
        rig = new ListenerRig();
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    static Stream<ProducerRecord<String, String>> largeRecords() {
        String large = "x".repeat((1 << 20) - 200);
        return Stream.of(
                ProducerRecord.of("orders", "key", large),
                ProducerRecord.of("orders", large, "value"),
                ProducerRecord.of("orders", "key", "value").header("large", large));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("largeRecords")
    void shouldStoreAReferenceToARecordThatIsTooLargeForADeadLetter(ProducerRecord<String, String> large) {
        rig.producer.sendAndWait(large.toPartition(0));

        DeadLetter letter = letterOf(throwing(new IllegalStateException("failed", new IOException("unreadable"))));

        assertThat(letter.isReference()).isTrue();
        assertThat(letter.cause()).isEqualTo("java.io.IOException: unreadable");
        assertThatThrownBy(letter::redelivery).hasMessageContaining("only refers to offset 0 of orders-0");
        ConsumerRecord<byte[], byte[]> original = rig.read("orders", 1).get(0);
        ProducerRecord<byte[], byte[]> redelivery = letter.redelivery(original);
        assertThat(redelivery.key()).isEqualTo(original.key());
        assertThat(redelivery.value()).isEqualTo(original.value());
        assertThat(DeadLetter.withoutRedelivery(redelivery.headers())).isEqualTo(original.headers());
        var other = new ConsumerRecord<>(original.origin(), 0, 0, original.key(), new byte[1], original.headers());
        assertThat(letter.isLetterOf(other)).isFalse();
    }

    @Test
    void shouldDropTheTraceBeforeTheValue() {
        rig.cluster.createTopic("dead", 1, Map.of("max.message.bytes", "2000"));
        rig.send(0, "a".repeat(1_000));

        DeadLetter letter = letterOf(throwing(new IOException("m".repeat(5_000))));

        assertThat(letter.stored().value()).hasSize(1_000);
        assertThat(letter.trace()).isEmpty();
        assertThat(letter.message()).startsWith("mmm");
    }

    @Test
    void shouldStoreAKeylessRecordInACompactedDeadLetterTopic() {
        rig.cluster.createTopic("dead", 1, Map.of("cleanup.policy", "compact"));
        rig.producer.sendAndWait(
                ProducerRecord.<String, String>of("orders", "keyless").toPartition(0));

        assertThat(letterOf(throwing(new IOException())).stored().key())
                .asString()
                .isEqualTo("0:0");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 50})
    void shouldKeepTheRootCauseOfALongTrace(int wrappers) {
        rig.send(0, "a1");
        Exception failure = new IOException("duplicate key");
        for (int wrapper = 0; wrapper < wrappers; wrapper++) {
            failure = new IllegalStateException("m".repeat(10_000), failure);
        }

        DeadLetter letter = letterOf(throwing(failure));

        assertThat(letter.cause()).isEqualTo("java.io.IOException: duplicate key");
        assertThat(letter.trace())
                .startsWith("java.lang.IllegalStateException: mmm")
                .contains("Caused by: java.io.IOException: duplicate key\n\tat ")
                .hasSizeLessThanOrEqualTo(8_000);
    }

    @Test
    void shouldSurviveAnExceptionThatCannotDescribeItself() {
        rig.send(0, "a1");

        assertThat(letterOf(throwing(new Unprintable())).exception()).endsWith("Unprintable");
    }

    @Test
    void shouldTreatAFailedAssertionAsAFailureOfTheRecord() {
        rig.send(0, "a1");

        DeadLetter letter = letterOf((record, out) -> {
            throw new AssertionError("unknown type");
        });

        assertThat(letter.message()).isEqualTo("unknown type");
    }

    @Test
    void shouldGiveUpARecordWhoseLengthFieldExceedsTheHeap() {
        rig.send(0, "a1");

        rig.client
                .listener(Serdes.string(), (topic, bytes) -> {
                    throw new OutOfMemoryError("Requested array size exceeds VM limit");
                })
                .group("billing")
                .topics("orders")
                .deadLetters("dead")
                .start((record, out) -> {});

        assertThat(rig.deadLetter().exception()).isEqualTo(OutOfMemoryError.class.getName());
    }

    static Stream<ProducerRecord<String, String>> invalidOutput() {
        return Stream.of(
                ProducerRecord.of("accounts", "keyless"),
                ProducerRecord.of("invoices", "key", "value").toPartition(9),
                ProducerRecord.of("no topic name", "key", "value"));
    }

    @ParameterizedTest
    @MethodSource("invalidOutput")
    void shouldGiveUpARecordWithInvalidOutputAndNameThatOutput(ProducerRecord<String, String> invalid) {
        rig.cluster.createTopic("accounts", 1, Map.of("cleanup.policy", "compact"));
        rig.send(0, "a1");

        DeadLetter letter = letterOf((record, out) -> {
            out.send(rig.producer, "invoices", "key", "valid");
            out.send(rig.producer, invalid);
        });

        assertThat(letter.reason()).isEqualTo(DeadLetter.OUTPUT);
        assertThat(letter.message()).startsWith("output record 2 for topic " + invalid.topic() + " was rejected");
    }

    @ParameterizedTest
    @CsvSource({"serializer, false", "serializer, true", "partitioner, false"})
    void shouldStopWithoutADeadLetterIfOutputNeedsAMissingClass(String part, boolean exactlyOnce) {
        rig.send(0, "a1");
        Producer<String, String> broken = rig.client
                .<String, String>producer(Serdes.string(), (topic, value) -> {
                    if (part.equals("serializer")) {
                        throw new NoClassDefFoundError("com/example/Mapper");
                    }
                    return new byte[1];
                })
                .partitioner((topic, key, partitions) -> {
                    throw new NoClassDefFoundError("com/example/Mapper");
                })
                .build();
        ListenerBuilder<String, String> builder = rig.listener().deadLetters("dead");

        Listener listener = (exactlyOnce ? builder.exactlyOnce() : builder)
                .start((record, out) -> out.send(broken, "invoices", "key", "value"));

        until(() -> listener.stopped().isDone() || listener.health().deadLetters() > 0);
        assertThat(listener.health().deadLetters()).isZero();
        ThalwegException failure = ListenerRig.failureOf(listener);
        assertThat(failure.reason()).isEqualTo(ErrorReason.HANDLER_FAILED);
        assertThat(failure).hasRootCauseInstanceOf(NoClassDefFoundError.class);
        assertThat(rig.committed(0)).isZero();
    }

    @Test
    void shouldHoldARecordBackUntilTheTopicOfItsOutputExists() {
        rig.send(0, "a1");
        Listener listener = rig.listener()
                .deadLetters("dead")
                .start((record, out) -> out.send(rig.producer, "receipts", "key", "value"));

        until(() -> listener.health().problem().isPresent());
        assertThat(listener.health().state()).isEqualTo(State.DISCONNECTED);
        ThalwegException problem = listener.health().problem().orElseThrow();
        assertThat(problem).hasMessageContainingAll("offset 0 of orders-0", "receipts");
        assertThat(problem.reason()).isEqualTo(ErrorReason.TOPIC_NOT_FOUND);

        rig.cluster.createTopic("receipts", 1);
        until(() -> listener.health().handled() == 1);
        assertThat(listener.health().deadLetters()).isZero();
    }

    /** The letter of the one record that was sent, after the listener has continued with the next record. */
    private DeadLetter letterOf(RecordHandler<String, String> failing) {
        rig.send(0, NEXT);
        Listener listener = rig.listener()
                .ordered(Ordering.BY_PARTITION)
                .retry(Retry.none())
                .deadLetters("dead")
                .start((record, out) -> {
                    if (!NEXT.equals(record.value())) {
                        failing.handle(record, out);
                    }
                });
        until(() -> listener.health().handled() == 1 || listener.stopped().isDone());
        assertThat(listener.stopped()).isNotDone();
        return rig.deadLetter();
    }

    private static RecordHandler<String, String> throwing(Exception failure) {
        return (record, out) -> {
            throw failure;
        };
    }

    private static final class Unprintable extends Exception {
        @Override
        public String getMessage() {
            throw new IllegalStateException("no message");
        }
    }
}
