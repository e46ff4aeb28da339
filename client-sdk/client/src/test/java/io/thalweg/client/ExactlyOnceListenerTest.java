package io.thalweg.client;

import static io.thalweg.client.ListenerRig.until;
import static io.thalweg.proto.v1.ErrorReason.ERROR_REASON_FENCED_MEMBER;
import static io.thalweg.proto.v1.ErrorReason.ERROR_REASON_FORBIDDEN;
import static io.thalweg.proto.v1.ErrorReason.ERROR_REASON_TRANSACTION_ABORTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.ListenerHealth;
import io.thalweg.client.api.listener.Output;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.observe.Interceptor;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeTransactions;
import io.thalweg.client.fake.FakeTransactions.Call;
import io.thalweg.client.testing.FakeProducer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each order has one committed invoice or dead letter, whatever happens to the listener's transactions. */
@Timeout(120)
final class ExactlyOnceListenerTest {
    private static final String TOO_LARGE = "x".repeat(2 << 20);

    private final CountDownLatch release = new CountDownLatch(1);
    private final ListenerRig rig;
    private final FakeTransactions coordinator;

    ExactlyOnceListenerTest() throws Exception {
        rig = new ListenerRig();
        coordinator = rig.cluster.transactions();
    }

    @AfterEach
    void close() {
        rig.close();
    }

    private ListenerBuilder<String, String> listener() {
        return rig.listener().exactlyOnce();
    }

    /** Without an offset, the group would not notice that the first records of the partition have expired. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCommitTheStartOfAnEmptyPartition(boolean exactlyOnce) {
        rig.send(1, "a1");

        try (var _ = (exactlyOnce ? listener() : rig.listener()).start(rig::note)) {
            ListenerRig.until(() -> rig.hasCommit(0));
        }
    }

    private void bill(ConsumerRecord<String, String> record, Output out) {
        rig.note(record, out);
        String order = String.valueOf(record.value());
        out.send(rig.producer, "invoices", record.key(), order);
        if (order.endsWith("-large")) {
            out.send(rig.producer, "invoices", record.key(), TOO_LARGE);
        } else if (order.endsWith("-elsewhere")) {
            out.send(rig.producer, "elsewhere", record.key(), order);
        }
    }

    private List<String> invoices() {
        return coordinator.committed("invoices");
    }

    private void assertInvoices(long offset, String... expected) {
        until(() -> rig.committed(0) == offset);
        assertThat(invoices()).containsExactly(expected);
    }

    /** Lets the handlers see these orders before any of their output is sent. */
    private Listener handleBeforeSending(Function<ListenerBuilder<String, String>, Listener> start, String... orders) {
        coordinator.stall(true);
        rig.send(1, "z");
        // The stalled commit must be that of "z", not a periodic commit of positions.
        Listener listener = start.apply(listener().commitInterval(ListenerRig.NEVER));
        until(() -> coordinator.calls(Call.COMMIT) > 0);
        rig.send(0, orders);
        until(() -> rig.seen.containsAll(List.of(orders)));
        coordinator.stall(false);
        return listener;
    }

    @Test
    void shouldCommitAtOnceWhateverTheCommitInterval() {
        rig.send(0, "a1", "a2", "a3");

        Listener listener = listener().commitInterval(ListenerRig.NEVER).start(this::bill);

        assertInvoices(3, "a1", "a2", "a3");
        until(() -> listener.health().handled() == 3 && listener.health().inFlight() == 0);
    }

    @Test
    void shouldCommitTheStartPositionAndRecordsWithoutOutput() {
        rig.send(0, "old");
        listener().reset(OffsetReset.LATEST).start(rig::note);
        until(() -> rig.committed(0) == 1);

        rig.send(0, "a1");

        assertInvoices(2);
        assertThat(rig.seen).containsExactly("a1");
    }

    @Test
    void shouldSendTheSameOutputAgainAfterAnAbortWithoutCallingTheHandler() {
        rig.send(0, "a1", "a2");
        coordinator.refuseNext(Call.COMMIT, ERROR_REASON_TRANSACTION_ABORTED);
        coordinator.refuseNext(Call.COMMIT, ERROR_REASON_FENCED_MEMBER);
        coordinator.refuseNext(Call.COMMIT, ERROR_REASON_FORBIDDEN);
        rig.cluster.broker(1).refuseNext(1, ERROR_REASON_TRANSACTION_ABORTED);

        Listener listener = listener().commitInterval(ListenerRig.NEVER).start(this::bill);

        assertInvoices(2, "a1", "a2");
        assertThat(rig.seen).containsExactly("a1", "a2");
        until(() -> listener.health().state() == ListenerHealth.State.RUNNING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"repeated", "expired", "fenced", "evicted"})
    void shouldNotDuplicateATransactionWhoseResponseIsLost(String then) {
        coordinator.loseNextCommitResponse(() -> {
            switch (then) {
                case "expired" -> coordinator.expireIds();
                case "fenced" -> coordinator.fence();
                case "evicted" -> rig.cluster.evictMembers();
                default -> {}
            }
        });
        rig.send(0, "a1");
        listener().commitInterval(ListenerRig.NEVER).start(this::bill);
        until(() -> rig.committed(0) == 1);

        rig.send(0, "a2");

        assertInvoices(2, "a1", "a2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldContinueIfAnInputTopicIsDeletedWhileACommitIsInDoubt(boolean committed) {
        rig.cluster.createTopic("refunds", 1);
        // The revocation of the deleted topic waits for the request timeout.
        try (ThalwegClient client =
                rig.cluster.client().requestTimeout(Duration.ofSeconds(1)).connect()) {
            var producer = client.producer(Serdes.string(), Serdes.string()).build();
            coordinator.stall(true);
            rig.send(1, "z");
            client.listener(Serdes.string(), Serdes.string())
                    .group("billing")
                    .topics("orders", "refunds")
                    .exactlyOnce()
                    .commitInterval(ListenerRig.NEVER)
                    .start((record, out) -> {
                        out.send(producer, "invoices", record.key(), record.value());
                        rig.note(record, out);
                    });
            until(() -> coordinator.calls(Call.COMMIT) > 0);
            rig.producer.send("refunds", "r", "r1").join();
            rig.send(0, "a1");
            until(() -> rig.seen.containsAll(List.of("r1", "a1")));

            coordinator.deleteDuringCommit("refunds", committed);
            coordinator.stall(false);
            until(coordinator::hasDeletedTopic);
            rig.cluster.moveCoordinator(1); // The fake group reassigns when its members rejoin.
            rig.send(0, "a2");

            until(() -> rig.committed(0) == 2);
            assertThat(invoices()).filteredOn(invoice -> !invoice.equals("r1")).containsExactly("z", "a1", "a2");
        }
    }

    @Test
    void shouldShrinkTransactionsThatTimeOut() {
        coordinator.timeOutAbove(2);

        handleBeforeSending(builder -> builder.start(this::bill), "a1", "a2", "a3", "a4", "a5");

        assertInvoices(5, "z", "a1", "a2", "a3", "a4", "a5");
    }

    @Test
    void shouldCommitOtherKeysWhileAHandlerIsSlowAndNotRepeatThemAfterARestart() {
        rig.send(0, "a1", "b1", "c1");
        Listener first = listener().drain(Duration.ZERO).start((record, out) -> {
            if ("a1".equals(record.value())) {
                release.await();
            }
            bill(record, out);
        });
        until(() -> invoices().size() == 2);
        assertThat(coordinator.openRecords()).isZero();
        first.close();

        listener().start(this::bill);

        until(() -> rig.committed(0) == 3);
        assertThat(invoices()).containsExactlyInAnyOrder("a1", "b1", "c1");
    }

    @Test
    void shouldDiscardTheOutputOfFailedAttemptsAndCommitTheDeadLetter() {
        rig.send(0, "a1", "a2", "a3");

        listener()
                .retry(Retry.backoff(2, Duration.ofMillis(1)))
                .deadLetters("dead")
                .start((record, out) -> {
                    bill(record, out);
                    rig.failingAt("a2").handle(record, out);
                });

        assertInvoices(3, "a1", "a3");
        assertThat(coordinator.committed("dead")).containsExactly("a2");
    }

    @Test
    void shouldReplaceRejectedOutputWithADeadLetterAndKeepTheOrderOfItsKey() {
        handleBeforeSending(builder -> builder.deadLetters("dead").start(this::bill), "a1", "a2-large", "a3", "a4");

        assertInvoices(4, "z", "a1", "a3", "a4");
        assertThat(coordinator.committed("dead")).containsExactly("a2-large");
        assertThat(rig.deadLetter().message()).contains("output record 2 for topic invoices");
        assertThat(rig.seen).doesNotHaveDuplicates();
    }

    @Test
    void shouldStopInFrontOfRejectedOutputWithoutADeadLetterTopic() {
        Listener listener = handleBeforeSending(builder -> builder.start(this::bill), "a1", "a2-large", "a3");

        assertThat(ListenerRig.failureOf(listener).reason()).isEqualTo(ErrorReason.HANDLER_FAILED);
        assertInvoices(1, "z", "a1");
    }

    @Test
    void shouldHoldBackOnlyTheKeyWhoseOutputTopicIsMissing() {
        handleBeforeSending(builder -> builder.deadLetters("dead").start(this::bill), "a1-elsewhere", "a2", "b1");
        until(() -> invoices().contains("b1"));
        assertThat(invoices()).containsExactly("z", "b1");

        rig.cluster.createTopic("elsewhere", 1);

        assertInvoices(3, "z", "b1", "a1-elsewhere", "a2");
        assertThat(coordinator.committed("elsewhere")).containsExactly("a1-elsewhere");
    }

    @Test
    void shouldSplitABatchWhoseOutputIsRejected() {
        handleBeforeSending(
                builder -> builder.deadLetters("dead")
                        .startBatches(3, (records, out) -> records.forEach(record -> bill(record, out))),
                "a1",
                "b2-large",
                "c3",
                "d4",
                "e5",
                "f6",
                "g7");

        assertInvoices(7, "z", "a1", "c3", "d4", "e5", "f6", "g7");
        assertThat(coordinator.committed("dead")).containsExactly("b2-large");
    }

    @Test
    void shouldCommitRunningHandlersBeforeItCloses() {
        rig.send(0, "a1");
        Listener listener = listener().start((record, out) -> {
            bill(record, out);
            release.await();
        });
        until(() -> rig.seen.contains("a1"));

        CompletableFuture<Void> closed = listener.closeAsync();
        release.countDown();
        closed.join();

        assertThat(invoices()).containsExactly("a1");
        assertThat(rig.committed(0)).isOne();
    }

    @Test
    void shouldCloseInTimeWhileItsOutputIsNotAcknowledged() {
        rig.send(0, "a1");
        rig.cluster.broker(1).swallowAnswers(true);
        Listener first = listener().start(this::bill);
        until(() -> coordinator.openRecords() == 1);

        first.close(Duration.ofMillis(300));
        until(first.stopped()::isDone);
        rig.cluster.broker(1).swallowAnswers(false);
        listener().start(this::bill);

        assertInvoices(1, "a1");
    }

    @Test
    void shouldWriteEachInvoiceOnceWhileMembersJoinLeaveAndAreEvicted() {
        List<String> orders = new ArrayList<>();
        Listener previous = listener().start(this::bill);
        for (int round = 0; round < 6; round++) {
            for (int index = 0; index < 200; index++) {
                String order = (char) ('a' + index % 10) + "-" + orders.size();
                orders.add(order);
                rig.producer.send(ProducerRecord.of("orders", order.substring(0, 1), order)
                        .toPartition(index % 2));
            }
            Listener next = listener().start(this::bill);
            until(() -> !next.health().assignment().isEmpty());
            if (round % 3 == 2) {
                rig.cluster.evictMembers();
            }
            previous.close();
            previous = next;
        }

        until(() -> rig.committed(0) + rig.committed(1) == orders.size());
        Function<String, Character> key = order -> order.charAt(0);
        assertThat(invoices().stream().collect(Collectors.groupingBy(key)))
                .isEqualTo(orders.stream().collect(Collectors.groupingBy(key)));
    }

    @Test
    void shouldUseThePartitionerAndCompressionOfTheProducer() {
        rig.cluster.createTopic("wide", 3);
        var producer = rig.client
                .producer(Serdes.string(), Serdes.string())
                .partitioner((topic, key, partitions) -> partitions - 1)
                .compression(Compression.GZIP)
                .build();
        rig.send(0, "a1", "b1", "c1", "d1");

        listener().start((record, out) -> out.send(producer, "wide", record.key(), "v".repeat(500)));

        until(() -> rig.committed(0) == 4);
        assertThat(rig.cluster.partition("wide", 2).logEnd()).isEqualTo(4);
        assertThat(rig.cluster.partition("wide", 2).lastCodec()).isNotZero();
    }

    @Test
    void shouldRunInterceptorsForOutputAndCommits() {
        Interceptor interceptor = new Interceptor() {
            @Override
            public <K, V> ProducerRecord<K, V> onSend(
                    ProducerRecord<K, V> record, CompletionStage<RecordMetadata> outcome) {
                outcome.thenAccept(stored -> rig.seen.add("stored " + record.value()));
                return record;
            }

            @Override
            public void onCommit(String group, Map<TopicPartition, CommittedOffset> offsets) {
                rig.seen.add("committed " + group);
            }
        };
        rig.send(0, "a1");
        try (var client = rig.cluster.client().intercept(interceptor).connect()) {
            var producer = client.producer(Serdes.string(), Serdes.string()).build();

            client.listener(Serdes.string(), Serdes.string())
                    .group("billing")
                    .topics("orders")
                    .exactlyOnce()
                    .start((record, out) -> out.send(producer, "invoices", record.key(), record.value()));

            until(() -> rig.seen.containsAll(List.of("stored a1", "committed billing")));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStopWithoutSendingThroughAForeignProducer(boolean ofAnotherClient) {
        rig.send(0, "a1");
        try (var other = rig.cluster.client().connect()) {
            Producer<String, String> foreign = ofAnotherClient
                    ? other.producer(Serdes.string(), Serdes.string()).build()
                    : FakeProducer.of(Serdes.string(), Serdes.string());

            Listener listener =
                    listener().deadLetters("dead").start((record, out) -> out.send(foreign, "invoices", "k", "v"));

            assertThat(ListenerRig.failureOf(listener)).hasMessageContaining("producers of its own client");
        }
        assertThat(rig.cluster.partition("invoices", 0).logEnd()).isZero();
        assertThat(rig.committed(0)).isZero();
    }

    @Test
    void shouldStopIfTheBrokersHaveNoTransactions() {
        coordinator.removeSupport();
        rig.send(0, "a1");

        Listener listener = listener().start(this::bill);

        assertThat(ListenerRig.failureOf(listener).reason()).isEqualTo(ErrorReason.FEATURE_LEVEL_UNSUPPORTED);
        assertThat(rig.cluster.partition("invoices", 0).logEnd()).isZero();
    }
}
