package io.thalweg.client;

import static io.thalweg.client.ListenerRig.failureOf;
import static io.thalweg.client.ListenerRig.staysTrue;
import static io.thalweg.client.ListenerRig.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.BatchHandler;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.serde.Deserializer;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.api.serde.Serializer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Batch listeners: size, order, commits, and how the record at fault is found. */
final class ListenerBatchesTest {
    private final ListenerRig rig;

    ListenerBatchesTest() throws Exception {
        rig = new ListenerRig();
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    /** Lets the listener take all records before it forms a batch. */
    private Listener feed(Listener listener, String... orders) {
        listener.pause();
        rig.send(0, orders);
        until(() -> listener.health().inFlight() == orders.length);
        listener.resume();
        return listener;
    }

    private String note(List<ConsumerRecord<String, String>> records) {
        String batch = records.stream().map(ConsumerRecord::value).collect(Collectors.joining(" "));
        rig.seen.add(batch);
        return batch;
    }

    private BatchHandler<String, String> failingWith(String order) {
        return (records, out) -> {
            if (note(records).contains(order)) {
                throw new IOException("database down");
            }
        };
    }

    @Test
    void shouldPassRecordsInOffsetOrderUpToTheBatchSize() {
        Listener listener = feed(rig.listener().startBatches(3, failingWith("none")), "a1", "b1", "a2", "a3", "c1");

        until(() -> rig.committed(0) == 5);
        assertThat(rig.seen).containsExactly("a1 b1 a2", "a3 c1");
        assertThat(listener.health().handled()).isEqualTo(5);
        assertThat(listener.health().inFlight()).isZero();
    }

    @Test
    void shouldCommitNothingOfARunningBatchAndAllOfItOnClose() {
        CountDownLatch release = new CountDownLatch(1);
        Listener listener = rig.listener().startBatches(2, (records, out) -> {
            out.send(rig.producer, "invoices", null, note(records));
            release.await();
        });
        feed(listener, "a1", "b1", "c1");
        until(() -> !rig.seen.isEmpty());
        staysTrue(() -> rig.committed(0) == 0);

        listener.closeAsync();
        release.countDown();
        listener.close();

        assertThat(rig.committed(0)).isEqualTo(2);
        assertThat(rig.read("invoices", 1).get(0).value()).asString().isEqualTo("a1 b1");
    }

    @Test
    void shouldRetryABatchAndThenGiveUpOnlyTheRecordAtFault() {
        Retry twice = Retry.backoff(2, Duration.ofMillis(1));
        Listener listener = rig.listener().retry(twice).deadLetters("dead").startBatches(3, failingWith("b1"));
        feed(listener, "a1", "b1", "c1", "d1", "e1");

        until(() -> rig.committed(0) == 5);
        assertThat(rig.seen).containsExactly("a1 b1 c1", "a1 b1 c1", "a1", "b1", "b1", "c1", "d1 e1");
        assertThat(rig.deadLetter().sourceOffset()).isOne();
        assertThat(listener.health().deadLetters()).isOne();
    }

    @Test
    void shouldStopAtTheRecordAtFaultWithoutADeadLetterTopic() {
        Listener listener = rig.listener().retry(Retry.none()).startBatches(3, failingWith("b1"));
        feed(listener, "a1", "b1", "c1");

        assertThat(failureOf(listener).details()).containsEntry("offset", "1");
        assertThat(rig.committed(0)).isOne();
    }

    @Test
    void shouldLeaveARecordThatCannotBeDeserializedOutOfItsBatch() {
        Deserializer<String> strict =
                (topic, data) -> reject("c1", Serdes.string().deserialize(topic, data));
        Listener listener = rig.client
                .<String, String>listener(Serdes.string(), strict)
                .group("billing")
                .topics("orders")
                .deadLetters("dead")
                .startBatches(9, failingWith("none"));
        feed(listener, "a1", "b1", "c1", "d1", "e1");

        until(() -> rig.committed(0) == 5);
        assertThat(rig.seen).containsExactly("a1 b1", "d1 e1");
        assertThat(rig.deadLetter().sourceOffset()).isEqualTo(2);
    }

    @Test
    void shouldGiveUpOnlyTheRecordWhoseOutputCannotBeSerialized() {
        Serializer<String> strict = (topic, text) -> Serdes.string().serialize(topic, reject("b1", text));
        Producer<String, String> invoices =
                rig.client.<String, String>producer(Serdes.string(), strict).build();
        Listener listener = rig.listener()
                .deadLetters("dead")
                .startBatches(
                        3,
                        (records, out) ->
                                records.forEach(record -> out.send(invoices, "invoices", null, record.value())));
        feed(listener, "a1", "b1", "c1");

        until(() -> rig.committed(0) == 3);
        assertThat(rig.deadLetter().sourceOffset()).isOne();
        assertThat(listener.health().handled()).isEqualTo(2);
    }

    private static String reject(String bad, String text) {
        if (text.equals(bad)) {
            throw new IllegalArgumentException("cannot process " + text);
        }
        return text;
    }

    @Test
    void shouldRejectAnEmptyBatchSize() {
        assertThatThrownBy(() -> rig.listener().startBatches(0, failingWith("none")))
                .hasMessageContaining("must be positive");
    }
}
