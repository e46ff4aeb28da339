package io.thalweg.client;

import static io.thalweg.client.ListenerRig.until;
import static io.thalweg.proto.v1.ErrorReason.ERROR_REASON_INVALID_REQUEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.schema.RegistrySerde;
import io.thalweg.client.api.schema.SchemaFormat;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.client.testing.FakeProducer;
import io.thalweg.client.testing.FakeSchemas;
import io.thalweg.proto.v1.AckOutcome;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An unavailable registry delays records. It never uses an attempt, makes a dead letter or skips a record. */
@Timeout(120)
final class RegistryOutageTest {
    private final ListenerRig rig;
    private final FakeSchemas registry = new FakeSchemas();
    private final RegistrySerde<String> writer = serde().preload("orders");

    RegistryOutageTest() throws Exception {
        rig = new ListenerRig();
        registry.available(false);
    }

    @AfterEach
    void close() {
        rig.close();
    }

    private RegistrySerde<String> serde() {
        return RegistrySerde.of(registry, SchemaFormat.json(Serdes.string(), "{}", List.of()));
    }

    private String framed(String value) {
        return new String(writer.serialize("orders", value), StandardCharsets.UTF_8);
    }

    /** Any failure that counts makes a dead letter. */
    private ListenerBuilder<String, String> listener(String kind) {
        ListenerBuilder<String, String> builder = rig.client
                .<String, String>listener(Serdes.string(), serde())
                .group("billing")
                .topics("orders")
                .concurrency(2)
                .retry(Retry.backoff(1, Duration.ZERO));
        return switch (kind) {
            case "queue" -> builder.queue();
            case "exactlyOnce" -> builder.deadLetters("dead").exactlyOnce();
            default -> builder.deadLetters("dead");
        };
    }

    private void offer(String... values) {
        rig.cluster.queues().offer(values);
        Stream.of(values)
                .forEach(value -> rig.producer.sendAndWait(
                        ProducerRecord.of("orders", "k", value).toPartition(0)));
    }

    private static void awaitOutage(Listener listener) {
        until(() -> listener.health().problem().isPresent() || listener.health().deadLetters() > 0);
        assertThat(listener.health().problem().map(ThalwegException::reason))
                .contains(ErrorReason.REGISTRY_UNAVAILABLE);
    }

    private void assertRecovers(Listener listener, int records) {
        awaitOutage(listener);
        registry.available(true);
        until(() -> listener.health().handled() == records
                && listener.health().problem().isEmpty());
        assertThat(listener.health().deadLetters()).isZero();
        assertThat(rig.cluster.queues().with(AckOutcome.RELEASE)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "exactlyOnce", "queue"})
    void shouldWaitForTheSchemaOfARecordInABatch(String kind) {
        offer("a", framed("b"), "c");

        assertRecovers(
                listener(kind).startBatches(3, (records, out) -> records.forEach(each -> rig.note(each, out))), 3);

        assertThat(rig.seen).containsExactly("a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "exactlyOnce", "queue"})
    void shouldWaitForTheSchemaOfOutput(String kind) {
        Producer<String, String> invoices =
                rig.client.<String, String>producer(Serdes.string(), serde()).build();
        offer("a");

        assertRecovers(listener(kind).start((record, out) -> out.send(invoices, "invoices", "k", "paid")), 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "queue"})
    void shouldWaitIfTheHandlerItselfSends(String kind) {
        Producer<String, String> invoices =
                rig.client.<String, String>producer(Serdes.string(), serde()).build();
        offer("a");

        assertRecovers(
                listener(kind)
                        .start((record, out) ->
                                invoices.send("invoices", "k", "paid").join()),
                1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "queue"})
    void shouldNotBlameTheRecordForAnInterruptedLookup(String kind) {
        registry.available(true);
        Set<String> interrupted = ConcurrentHashMap.newKeySet();
        UnaryOperator<String> interruptOnce = topic -> {
            if (interrupted.add(topic)) {
                Thread.currentThread().interrupt();
            }
            return topic;
        };
        Producer<String, String> invoices = rig.client
                .<String, String>producer(Serdes.string(), serde().subject(interruptOnce))
                .build();
        offer(framed("a"));

        ListenerBuilder<String, String> builder = rig.client
                .<String, String>listener(
                        Serdes.string(), (topic, data) -> serde().deserialize(interruptOnce.apply(topic), data))
                .group("billing")
                .topics("orders");
        Listener listener = (kind.equals("queue") ? builder.queue() : builder)
                .start((record, out) -> out.send(invoices, "invoices", "k", "paid"));

        until(() -> listener.health().handled() == 1 || listener.stopped().isDone());
        assertThat(interrupted).containsOnly("orders", "invoices");
        assertThat(rig.cluster.partition("invoices", 0).logEnd()).isOne();
    }

    @Test
    void shouldReturnAWaitingJobOnPause() {
        offer(framed("a"));
        Listener listener = listener("queue").start(rig::note);
        awaitOutage(listener);

        listener.pause();

        until(() -> rig.cluster.queues().locked() == 0
                && listener.health().problem().isEmpty());
        assertThat(rig.cluster.queues().with(AckOutcome.UNLOCK)).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReturnAWaitingJobWhoseLockCannotBeRenewed(boolean forOutput) {
        var invoices =
                rig.client.<String, String>producer(Serdes.string(), serde()).build();
        offer(forOutput ? "a" : framed("a"));

        awaitOutage(listener("queue").start((record, out) -> out.send(invoices, "invoices", "k", "paid")));

        assertUnlocksBeforeTheLockExpires();
    }

    @Test
    void shouldReturnAJobWhoseWorkerIsBlockedInACallToTheRegistry() throws Exception {
        try (FakeCluster other = FakeCluster.start(1);
                ThalwegClient client =
                        other.client().requestTimeout(ListenerRig.NEVER).connect()) {
            other.broker(1).stop();
            var blocking = RegistrySerde.of(client.schemas(), SchemaFormat.json(Serdes.string(), "{}", List.of()));
            offer("a");

            listener("queue").concurrency(1).start((record, out) -> {
                rig.note(record, out);
                blocking.preload("invoices");
            });
            until(() -> rig.seen.size() == 1);

            assertUnlocksBeforeTheLockExpires();
            until(() -> rig.seen.size() == 2);
        }
    }

    /** The lock lasts an hour. */
    private void assertUnlocksBeforeTheLockExpires() {
        var queue = rig.cluster.queues();
        int earlier = queue.applied().size();
        queue.refuse(AckOutcome.RENEW, ERROR_REASON_INVALID_REQUEST);
        rig.clock.advance(Duration.ofMinutes(25));
        until(() -> queue.refusedAcks() == 1);
        assertThat(queue.applied()).hasSize(earlier);

        rig.clock.advance(Duration.ofMinutes(20));

        until(() -> queue.applied().size() > earlier);
        assertThat(queue.applied()).allMatch(ack -> ack.getOutcome() == AckOutcome.UNLOCK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "queue"})
    void shouldNotRepeatLaterOutputWhileItWaits(String kind) {
        var invoices =
                rig.client.<String, String>producer(Serdes.string(), serde()).build();
        var mails = FakeProducer.of(Serdes.string(), Serdes.string());
        offer("a");

        Listener listener = listener(kind).start((record, out) -> {
            out.send(invoices, "invoices", "k", "paid");
            out.send(mails, "mails", "k", "thanks");
        });

        assertRecovers(listener, 1);
        assertThat(mails.sent()).hasSize(1);
    }

    @Test
    void shouldMakeADeadLetterOnlyWhenTheRegistrySaysThatTheIdIsUnknown() {
        offer("\0\0\0\0\7a");
        Listener listener = listener("group").start(rig::note);
        awaitOutage(listener);

        registry.available(true);

        DeadLetter letter = rig.deadLetter();
        assertThat(letter.message()).contains("no schema 7");
        assertThat(letter.attempts()).isOne();
    }

    @Test
    void shouldStopIfTheSchemaOfOutputIsIncompatible() {
        registry.available(true);
        registry.rejectNewVersions("field total has no default");
        Producer<String, String> invoices =
                rig.client.<String, String>producer(Serdes.string(), serde()).build();
        offer("a");

        Listener listener = listener("group").start((record, out) -> out.send(invoices, "invoices", "k", "paid"));

        assertThat(ListenerRig.failureOf(listener)).hasMessageContaining("invoices-value: field total");
        assertThat(listener.health().deadLetters()).isZero();
    }
}
