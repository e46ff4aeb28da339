package io.thalweg.client;

import static io.thalweg.client.ListenerRig.NEVER;
import static io.thalweg.client.ListenerRig.failureOf;
import static io.thalweg.client.ListenerRig.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Header;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerHealth;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeBroker;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What becomes of a record: order, retries, output, dead letters. */
final class ListenerRecordsTest {
    private final ListenerRig rig;

    ListenerRecordsTest() throws Exception {
        rig = new ListenerRig();
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void shouldRunMoreKeysAtOnceThanThereArePartitionsAndKeepTheirOrder() {
        String[] orders = IntStream.range(0, 400)
                .mapToObj(n -> "" + "abcdefgh".charAt(n % 8) + (1000 + n))
                .toArray(String[]::new);
        rig.send(0, orders);
        CountDownLatch together = new CountDownLatch(4);
        Set<String> threads = ConcurrentHashMap.newKeySet();

        rig.listener().maxInFlight(40).start((record, out) -> {
            together.countDown();
            together.await();
            threads.add(Thread.currentThread().getName());
            rig.note(record, out);
        });

        until(() -> rig.committed(0) == orders.length);
        assertThat(threads).hasSize(4);
        assertThat(rig.seen).containsExactlyInAnyOrder(orders);
        rig.seen.stream()
                .collect(Collectors.groupingBy(order -> order.charAt(0)))
                .values()
                .forEach(ofKey -> assertThat(ofKey).isSorted());
    }

    @Test
    void shouldServeOtherPartitionsOfABrokerWhileOneIsStuckAndFull() {
        rig.send(0, "a1");
        // More than the 16 MiB that are fetched ahead.
        rig.send(0, Collections.nCopies(95, "a".repeat(200_000)).toArray(String[]::new));
        Listener listener =
                rig.listener().maxInFlight(4).retry(Retry.forever(NEVER)).start(rig.failingAt("a1"));
        until(() -> listener.health().retrying() == 1);

        rig.send(1, "b1");

        until(() -> rig.committed(1) == 1);
        assertThat(listener.health().inFlight()).isLessThanOrEqualTo(2);
    }

    @Test
    void shouldSendOnlyTheOutputOfTheAttemptThatSucceeds() {
        rig.send(0, "a1");
        AtomicInteger attempts = new AtomicInteger();

        rig.listener().retry(Retry.backoff(3, Duration.ofMillis(1))).start((record, out) -> {
            out.send(rig.producer, "invoices", record.key(), "attempt " + attempts.incrementAndGet());
            if (attempts.get() < 3) {
                throw new IOException();
            }
        });

        assertThat(rig.read("invoices", 1).get(0).value()).asString().isEqualTo("attempt 3");
    }

    @Test
    void shouldNotFinishARecordUntilItsOutputIsAcknowledged() {
        rig.send(0, "a1", "a2");
        FakeBroker leader =
                rig.cluster.broker(rig.cluster.partition("invoices", 0).leader());
        leader.refuseNext(Integer.MAX_VALUE, io.thalweg.proto.v1.ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS);
        Producer<String, String> hasty = rig.client
                .producer(Serdes.string(), Serdes.string())
                .deliveryTimeout(Duration.ofMillis(300))
                .build();
        Listener listener = rig.listener().retry(Retry.none()).start((record, out) -> {
            rig.note(record, out);
            out.send(hasty, "invoices", record.key(), record.value());
        });
        until(() -> listener.health().state() == ListenerHealth.State.DISCONNECTED);
        assertThat(rig.committed(0)).isZero();
        assertThat(rig.seen).containsExactly("a1");

        leader.refuseNext(0, io.thalweg.proto.v1.ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS);

        until(() -> rig.committed(0) == 2 && listener.health().state() == ListenerHealth.State.RUNNING);
        assertThat(rig.seen).containsExactly("a1", "a2");
    }

    @Test
    void shouldTellWhenceAndWhyInADeadLetterAndGoOnWithItsKey() {
        rig.send(1, "a0");
        rig.producer.sendAndWait(
                ProducerRecord.of("orders", "a", "a1").toPartition(1).header("shop", "north"));
        rig.send(1, "a2");

        rig.listener()
                .retry(Retry.backoff(3, Duration.ZERO))
                .deadLetters("dead")
                .start(rig.failingAt("a1"));

        DeadLetter letter = rig.deadLetter();
        assertThat(letter.stored().value()).asString().isEqualTo("a1");
        assertThat(letter.stored().headers())
                .map(Header::toString)
                .startsWith(
                        "shop=north", "thalweg.dead.topic=orders", "thalweg.dead.partition=1", "thalweg.dead.offset=1")
                .contains(
                        "thalweg.dead.group=billing",
                        "thalweg.dead.reason=handler",
                        "thalweg.dead.attempts=3",
                        "thalweg.dead.exception=java.io.IOException",
                        "thalweg.dead.message=database down");
        until(() -> rig.committed(1) == 3);
        assertThat(rig.seen).containsExactly("a0", "a2");
    }

    @Test
    void shouldCreateADeadLetterTopicThatIsMissingWhenItIsNeeded() {
        rig.send(0, "a0");
        Listener listener =
                rig.listener().retry(Retry.none()).deadLetters("dead").start(rig.failingAt("a1"));
        until(() -> listener.health().handled() == 1);

        rig.cluster.deleteTopic("dead");
        rig.send(0, "a1");

        until(() -> listener.health().deadLetters() == 1 || listener.stopped().isDone());
        assertThat(listener.stopped()).isNotDone();
        assertThat(rig.deadLetter().sourceOffset()).isOne();
    }

    @Test
    void shouldNotRetryAPoisonRecord() {
        rig.send(0, "no number");

        rig.client
                .listener(Serdes.string(), Serdes.integers())
                .group("billing")
                .topics("orders")
                .retry(Retry.forever(NEVER))
                .deadLetters("dead")
                .start((record, out) -> {});

        assertThat(rig.deadLetter().reason()).isEqualTo(DeadLetter.DESERIALIZATION);
    }

    @Test
    void shouldGiveUpARecordWhoseOutputIsTooLarge() {
        rig.send(0, "a1");

        rig.listener()
                .deadLetters("dead")
                .start((record, out) -> out.send(rig.producer, "invoices", "a", "x".repeat(2 << 20)));

        assertThat(rig.deadLetter().reason()).isEqualTo(DeadLetter.OUTPUT);
    }

    @Test
    void shouldEndInFrontOfAFailedRecordWithoutADeadLetterTopic() {
        rig.send(0, "a0", "a1", "a2");

        Listener listener = rig.listener().retry(Retry.none()).start(rig.failingAt("a1"));

        assertThat(failureOf(listener))
                .hasMessageContaining("offset 1 of orders-0")
                .hasCauseInstanceOf(IOException.class);
        assertThat(listener.health().state()).isEqualTo(ListenerHealth.State.FAILED);
        assertThat(rig.committed(0)).isEqualTo(1);
        until(() -> rig.cluster.memberCount() == 0);
    }

    @Test
    void shouldEndInFrontOfARecordWhoseDeadLetterIsRefused() {
        rig.cluster.createTopic("tiny", 1, Map.of("max.message.bytes", "200"));
        rig.send(0, "a1");

        Listener listener =
                rig.listener().retry(Retry.none()).deadLetters("tiny").start(rig.failingAt("a1"));

        assertThat(failureOf(listener).reason()).isEqualTo(ErrorReason.RECORD_TOO_LARGE);
        assertThat(rig.committed(0)).isZero();
    }

    @Test
    void shouldNotBlameRecordsForAMissingClass() {
        rig.send(0, "a1");

        Listener listener = rig.listener().deadLetters("dead").start((record, out) -> {
            throw new NoClassDefFoundError("driver");
        });

        assertThat(failureOf(listener)).hasCauseInstanceOf(NoClassDefFoundError.class);
        assertThat(rig.committed(0)).isZero();
    }

    @Test
    void shouldRefuseWrongSettings() {
        assertThatThrownBy(() -> rig.listener().group("").start(rig::note)).hasMessageContaining("call group");
        assertThatThrownBy(() -> rig.listener().topics().start(rig::note)).hasMessageContaining("call topics");
        assertThatThrownBy(() -> rig.listener().topics("a,b").start(rig::note))
                .hasMessageContaining("not a valid topic name");
        assertThatThrownBy(() -> rig.listener().concurrency(0).start(rig::note)).hasMessageContaining("concurrency");
        assertThatThrownBy(() -> rig.listener().deadLetters("orders").start(rig::note))
                .hasMessageContaining("its own dead");
    }
}
