package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.ListenerHealth.State;
import io.thalweg.client.api.listener.Ordering;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The queues of the fakes behave like those of the real client on real brokers. */
@Timeout(120)
abstract class QueueContract {
    private static final AtomicInteger NAMES = new AtomicInteger();

    final String topic = "jobs-" + NAMES.incrementAndGet();
    final String dead = topic + ".dead";
    final Queue<String> seen = new ConcurrentLinkedQueue<>();

    abstract void create(String name);

    abstract Producer<String, String> producer();

    abstract Consumer<byte[], byte[]> consumer(UnaryOperator<ConsumerBuilder<byte[], byte[]>> settings);

    abstract ListenerBuilder<String, String> listener();

    abstract Instant now();

    /** Lets the listeners work, and a little time pass. */
    abstract void step();

    ListenerBuilder<String, String> queue() {
        return listener().group(topic).topics(topic).queue();
    }

    /** Creates the topic. The key of a job is its first letter. */
    void fill(String... jobs) {
        create(topic);
        Producer<String, String> producer = producer();
        Stream.of(jobs).forEach(job -> producer.send(topic, job.substring(0, 1), job));
        producer.flush().join();
    }

    void until(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(5))
                .forever()
                .until(() -> {
                    step();
                    return condition.call();
                });
    }

    private DeadLetter deadLetter() {
        var consumer = consumer(UnaryOperator.identity());
        consumer.assign(List.of(new TopicPartition(dead, 0)));
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        until(() -> {
            consumer.poll(Duration.ofMillis(20)).forEach(records::add);
            return !records.isEmpty();
        });
        return DeadLetter.read(records.get(0)).orElseThrow();
    }

    @Test
    void shouldReportAMissingTopicAndReadTheOthers() {
        fill("a1");
        String missing = topic + ".later";

        Listener listener = queue().topics(topic, missing).start((record, out) -> {});

        until(() -> listener.health().handled() == 1 && listener.health().state() == State.WAITING_FOR_TOPIC);
        assertThat(listener.health().problem().orElseThrow()).hasMessageContaining(missing);
        create(missing);
        until(() -> listener.health().state() == State.RUNNING);
    }

    @Test
    void shouldBackOffAndHoldOnlyTheKeyUntilTheDeliveryLimit() {
        fill("a1", "a2", "b1");
        Queue<Instant> failures = new ConcurrentLinkedQueue<>();

        Listener listener = queue().concurrency(1)
                .retry(Retry.backoff(3, Duration.ofMillis(100)))
                .deadLetters(dead)
                .start((record, out) -> {
                    seen.add(String.valueOf(record.value()));
                    if ("a1".equals(record.value())) {
                        failures.add(now());
                        throw new IOException("mail server down");
                    }
                });

        until(() -> listener.health().handled() == 2 && listener.health().deadLetters() == 1);
        assertThat(seen).containsExactlyInAnyOrder("a1", "a1", "a1", "a2", "b1").endsWith("a2");
        List<Instant> times = List.copyOf(failures);
        assertThat(Duration.between(times.get(0), times.get(2))).isGreaterThan(Duration.ofMillis(250));
        DeadLetter letter = deadLetter();
        assertThat(letter.reason()).isEqualTo(DeadLetter.DELIVERY_LIMIT);
        assertThat(letter.attempts()).isEqualTo(3);
        assertThat(letter.group()).isEqualTo(topic);
        assertThat(letter.message()).isEqualTo("java.io.IOException: mail server down");
        assertThat(letter.trace()).isEmpty();
        assertThat(letter.stored().value()).asString(StandardCharsets.UTF_8).isEqualTo("a1");
    }

    @Test
    void shouldRejectIntoATopicThatExists() {
        fill("a1");
        create(dead);

        queue().retry(Retry.backoff(3, Duration.ZERO).unless(IOException.class))
                .deadLetters(dead)
                .start((record, out) -> {
                    throw new IOException("no such address");
                });

        DeadLetter letter = deadLetter();
        assertThat(letter.reason()).isEqualTo(DeadLetter.REJECTED);
        assertThat(letter.attempts()).isOne();
    }

    @Test
    void shouldDeliverAScheduledRecordAtItsTime() {
        fill();
        Instant due = now().plusMillis(500).truncatedTo(ChronoUnit.MILLIS);
        producer().sendAndWait(ProducerRecord.of(topic, "a", "a1").createdAt(due));
        Queue<Instant> handled = new ConcurrentLinkedQueue<>();

        queue().scheduled().start((record, out) -> handled.add(now()));

        until(() -> !handled.isEmpty());
        assertThat(handled.element()).isAfterOrEqualTo(due);
    }

    @Test
    void shouldStartAtTheLatestRecord() {
        fill("a1");
        Listener listener =
                queue().reset(OffsetReset.LATEST).start((record, out) -> seen.add(String.valueOf(record.value())));
        until(() -> listener.health().state() == State.RUNNING);

        producer().sendAndWait(ProducerRecord.of(topic, "a", "a2"));

        until(() -> !seen.isEmpty());
        assertThat(seen).containsExactly("a2");
    }

    @Test
    void shouldPassARecordOnAfterAListenerStopsAtIt() {
        fill("a1");
        Retry once = Retry.none();
        Listener failing = queue().retry(once).start((record, out) -> {
            throw new IOException("mail server down");
        });
        assertThat(failureOf(failing)).isEqualTo(ErrorReason.HANDLER_FAILED);

        Listener next = queue().retry(once).startBatches(10, (records, out) -> {});

        until(() -> next.health().handled() == 1);
    }

    @Test
    void shouldFailIfTheGroupHasOtherSettingsOrIsAConsumerGroup() {
        fill("a1");
        Listener first = queue().start((record, out) -> {});
        until(() -> first.health().handled() == 1);
        consumer(settings -> settings.group(dead)).commit(Map.of(new TopicPartition(topic, 0), CommittedOffset.of(0)));

        assertThat(failureOf(queue().ordered(Ordering.NONE).start((record, out) -> {})))
                .isEqualTo(ErrorReason.INVALID_CONFIG);
        assertThat(failureOf(queue().group(dead).start((record, out) -> {}))).isEqualTo(ErrorReason.WRONG_GROUP_TYPE);
    }

    private ErrorReason failureOf(Listener listener) {
        until(() -> listener.health().state() == State.FAILED);
        return listener.health().problem().orElseThrow().reason();
    }

    @Test
    void shouldNotCountAnUnavailableRegistryTowardTheDeliveryLimit() {
        fill("a1", "a2");
        Listener listener = queue().retry(Retry.backoff(1, Duration.ZERO))
                .deadLetters(dead)
                .start((record, out) -> {
                    seen.add(String.valueOf(record.value()));
                    if (seen.size() == 1) {
                        throw ThalwegException.of(ErrorReason.REGISTRY_UNAVAILABLE, "no quorum");
                    }
                });

        until(() -> listener.health().handled() + listener.health().deadLetters() == 2);

        assertThat(seen).containsExactly("a1", "a1", "a2");
    }
}
