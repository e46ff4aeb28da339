package io.thalweg.client;

import static io.thalweg.client.ListenerRig.until;
import static io.thalweg.proto.v1.ErrorReason.ERROR_REASON_FORBIDDEN;
import static io.thalweg.proto.v1.ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS;
import static io.thalweg.proto.v1.ErrorReason.ERROR_REASON_TRANSACTION_LIMIT_REACHED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.producer.Acks;
import io.thalweg.client.api.producer.Keyless;
import io.thalweg.client.api.producer.ProducerBuilder;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.producer.Transaction;
import io.thalweg.client.api.producer.TransactionalProducer;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.api.serde.Serializer;
import io.thalweg.client.fake.FakeTransactions;
import io.thalweg.client.fake.FakeTransactions.Call;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The outcome of a transaction, and the next one, after each kind of failure. */
@Timeout(120)
final class TransactionalProducerTest {
    private final ListenerRig rig;
    private final FakeTransactions coordinator;

    TransactionalProducerTest() throws Exception {
        rig = new ListenerRig();
        coordinator = rig.cluster.transactions();
    }

    @AfterEach
    void close() {
        rig.close();
    }

    private ProducerBuilder<String, String> builder() {
        return rig.client.producer(Serdes.string(), Serdes.string());
    }

    private TransactionalProducer<String, String> producer() {
        return builder().transactional("billing-1");
    }

    private static void write(TransactionalProducer<String, String> producer, String value) {
        producer.inTransaction(tx -> tx.send("invoices", "k", value));
    }

    private static ThalwegException assertAborts(ErrorReason reason, Runnable transaction) {
        ThalwegException failure = catchThrowableOfType(ThalwegException.class, transaction::run);
        assertThat(failure).extracting(ThalwegException::reason).isEqualTo(reason);
        assertThat(failure.outcomeUnknown()).isFalse();
        return failure;
    }

    private void assertContinues(TransactionalProducer<String, String> producer, String... before) {
        write(producer, "next");
        assertThat(coordinator.committed("invoices"))
                .containsExactlyElementsOf(
                        Stream.concat(Stream.of(before), Stream.of("next")).toList());
    }

    @Test
    void shouldCommitSeveralTopicsAndTypesWithoutWaitingForTheLinger() {
        var producer = builder().linger(ListenerRig.NEVER).transactional("billing-1");
        Serializer<Integer> decimal = (topic, number) -> Serdes.string().serialize(topic, number.toString());

        producer.inTransaction(tx -> {
            tx.send("invoices", "k", "a");
            tx.using(Serdes.string(), decimal).send("orders", "k", 7);
        });

        assertThat(coordinator.committed("orders")).containsExactly("7");
        assertContinues(producer, "a");
        assertThat(coordinator.calls(Call.INIT)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"ADAPTIVE, 3", "STICKY, 1"})
    void shouldSpreadRecordsWithoutAKeyAsConfigured(Keyless keyless, int partitionsUsed) {
        rig.cluster.createTopic("wide", 3);
        var producer = builder().linger(ListenerRig.NEVER).keyless(keyless).transactional("billing-1");

        producer.inTransaction(tx -> Stream.of("a", "b", "c").forEach(value -> tx.send("wide", null, value)));

        assertThat(Stream.of(0, 1, 2)
                        .filter(index -> rig.cluster.partition("wide", index).logEnd() > 0))
                .hasSize(partitionsUsed);
    }

    @Test
    void shouldAbortAndRethrowWhatTheBodyThrows() {
        var producer = producer();

        assertThatThrownBy(() -> producer.inTransaction(tx -> {
                    tx.send("invoices", "k", "stored").join();
                    tx.send("missing", "k", "queued");
                    throw new IOException("database down");
                }))
                .isInstanceOf(IOException.class);

        assertThat(coordinator.openRecords()).isZero();
        assertContinues(producer);
    }

    @Test
    void shouldAbortIfOneSendFailsEvenIfTheApplicationCompletesItsFuture() {
        var producer = producer();

        assertAborts(
                ErrorReason.RECORD_TOO_LARGE,
                () -> producer.inTransaction(tx -> {
                    tx.send("invoices", "k", "small");
                    tx.send("orders", "k", "x".repeat(2 << 20))
                            .complete(new RecordMetadata(new TopicPartition("orders", 0), 0, 0));
                }));
        assertAborts(
                ErrorReason.SERIALIZATION,
                () -> producer.inTransaction(tx -> {
                    tx.send("invoices", "k", "small");
                    Serializer<String> broken = (topic, text) -> {
                        throw new IllegalArgumentException("broken");
                    };
                    tx.using(Serdes.string(), broken).send("orders", "k", "v");
                }));

        assertThat(coordinator.calls(Call.COMMIT)).isZero();
        assertContinues(producer);
    }

    @Test
    void shouldReportADefiniteFailureIfASendHasAnUnknownOutcome() {
        var producer = builder().deliveryTimeout(Duration.ofSeconds(1)).transactional("billing-1");
        write(producer, "a");
        rig.cluster.broker(1).swallowAnswers(true);

        assertAborts(ErrorReason.TIMED_OUT, () -> write(producer, "lost"));

        rig.cluster.broker(1).swallowAnswers(false);
        assertContinues(producer, "a");
    }

    @Test
    void shouldResendBatchesWithinTheTransaction() {
        var producer = producer();
        rig.cluster.broker(1).refuseNext(1, ERROR_REASON_NOT_ENOUGH_REPLICAS);
        rig.cluster.broker(1).swallowAnswers(true);

        producer.inTransaction(tx -> {
            tx.send("invoices", "k", "a");
            rig.cluster.broker(1).awaitRequests(1);
            rig.cluster.broker(1).breakStreams();
            rig.cluster.broker(1).awaitRequests(2);
            rig.cluster.broker(1).swallowAnswers(false);
            rig.cluster.broker(1).breakStreams();
        });

        assertContinues(producer, "a");
    }

    @Test
    void shouldAbortInsteadOfTakingAnotherProducerIdIfTheSequenceIsLost() {
        var producer = producer();

        assertAborts(
                ErrorReason.TRANSACTION_ABORTED,
                () -> producer.inTransaction(tx -> {
                    tx.send("invoices", "k", "a").join();
                    rig.cluster.partition("invoices", 0).forgetProducers();
                    tx.send("invoices", "k", "b");
                }));

        assertThat(rig.cluster.partition("invoices", 0).logEnd()).isOne();
        assertContinues(producer);
    }

    @Test
    void shouldRepeatACommitWhoseResponseIsLost() {
        var producer = producer();
        coordinator.loseNextCommitResponse(() -> {});

        write(producer, "a");

        assertThat(coordinator.calls(Call.COMMIT)).isEqualTo(2);
        assertContinues(producer, "a");
    }

    @Test
    void shouldFinishACommitInTheBackgroundAfterReportingAnUnknownOutcome() {
        try (var client =
                rig.cluster.client().requestTimeout(Duration.ofSeconds(1)).connect()) {
            // The delivery timeout also limits the send, so the connections are opened first.
            write(client.producer(Serdes.string(), Serdes.string()).transactional("billing-1"), "first");
            var producer = client.producer(Serdes.string(), Serdes.string())
                    .deliveryTimeout(Duration.ofSeconds(3))
                    .transactional("billing-1");
            coordinator.stall(true);

            var failure = catchThrowableOfType(ThalwegException.class, () -> write(producer, "a"));
            coordinator.stall(false);

            assertThat(failure.outcomeUnknown()).isTrue();
            until(() -> coordinator.committed("invoices").contains("a"));
            assertContinues(producer, "first", "a");
        }
    }

    @Test
    void shouldNotReportAnAbortIfItIsFencedWhileRepeatingACommit() {
        var producer = producer();
        coordinator.loseNextCommitResponse(coordinator::fence);

        var failure = catchThrowableOfType(ThalwegException.class, () -> write(producer, "a"));

        assertThat(failure.outcomeUnknown()).isTrue();
        assertThat(coordinator.committed("invoices")).containsExactly("a");
        assertAborts(ErrorReason.PRODUCER_FENCED, () -> write(producer, "b"));
    }

    @Test
    void shouldRepeatAnUnresolvedCommitBeforeTheNextTransaction() {
        var producer = producer();
        coordinator.loseNextCommitResponse(() -> coordinator.refuseNext(Call.COMMIT, ERROR_REASON_FORBIDDEN));

        var failure = catchThrowableOfType(ThalwegException.class, () -> write(producer, "a"));

        assertThat(failure.outcomeUnknown()).isTrue();
        assertContinues(producer, "a");
    }

    @Test
    void shouldNeverRepeatACommitThatWasReportedAsFailed() {
        var producer = producer();
        coordinator.refuseNext(Call.COMMIT, ERROR_REASON_FORBIDDEN);
        coordinator.refuseNext(Call.ABORT, ERROR_REASON_FORBIDDEN);

        assertAborts(ErrorReason.FORBIDDEN, () -> write(producer, "a"));

        assertContinues(producer);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldContinueAfterATimeout(boolean sendsAfterIt) {
        var producer = producer();

        assertAborts(
                ErrorReason.TRANSACTION_ABORTED,
                () -> producer.inTransaction(tx -> {
                    tx.send("invoices", "k", "a").join();
                    coordinator.timeOut();
                    if (sendsAfterIt) {
                        tx.send("invoices", "k", "b");
                    }
                }));

        assertContinues(producer);
    }

    @Test
    void shouldContinueAfterItsIdHasExpired() {
        var producer = producer();
        write(producer, "a");
        coordinator.expireIds();

        assertAborts(ErrorReason.TRANSACTION_ABORTED, () -> write(producer, "b"));

        assertContinues(producer, "a");
    }

    @Test
    void shouldStayFencedWithoutFencingItsSuccessor() {
        var zombie = producer();
        var successor = producer();

        assertAborts(
                ErrorReason.PRODUCER_FENCED,
                () -> zombie.inTransaction(tx -> {
                    tx.send("invoices", "k", "zombie").join();
                    write(successor, "a");
                }));

        assertContinues(successor, "a");
        coordinator.expireIds();
        assertAborts(ErrorReason.PRODUCER_FENCED, () -> write(zombie, "zombie"));
    }

    @Test
    void shouldNotRunTheBodyIfItCannotBegin() {
        var producer = producer();
        coordinator.refuseNext(Call.INIT, ERROR_REASON_TRANSACTION_LIMIT_REACHED);

        assertAborts(ErrorReason.TRANSACTION_LIMIT_REACHED, () -> producer.inTransaction(tx -> rig.seen.add("body")));

        assertThat(rig.seen).isEmpty();
        assertContinues(producer);
    }

    @Test
    void shouldNotSendTheRestOfATransactionToARecreatedTopic() {
        var producer = builder().linger(ListenerRig.NEVER).transactional("billing-1");
        write(producer, "a");

        assertAborts(
                ErrorReason.TRANSACTION_ABORTED,
                () -> producer.inTransaction(tx -> {
                    var queued = tx.send("invoices", "k", "b");
                    rig.cluster.deleteTopic("invoices");
                    rig.cluster.createTopic("invoices", 1);
                    until(queued::isDone);
                }));

        assertContinues(producer, "a");
    }

    @Test
    void shouldAbortATransactionThatOutlastsTheClose() {
        var producer = producer();

        assertAborts(
                ErrorReason.CLOSED,
                () -> producer.inTransaction(tx -> {
                    tx.send("invoices", "k", "a").join();
                    CompletableFuture.runAsync(() -> producer.close(Duration.ZERO))
                            .join();
                }));

        until(() -> coordinator.openRecords() == 0);
        assertThat(coordinator.committed("invoices")).isEmpty();
        assertAborts(ErrorReason.CLOSED, () -> write(producer, "b"));
    }

    @Test
    void shouldRejectMisuse() {
        var producer = producer();
        List<Transaction<String, String>> leaked = new ArrayList<>();
        producer.inTransaction(leaked::add);

        assertThatThrownBy(() -> leaked.get(0).send("invoices", "k", "late")).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> producer.inTransaction(tx -> write(producer, "nested")))
                .hasMessageContaining("nested");
        assertThatThrownBy(() -> builder().acks(Acks.LEADER).transactional("id"))
                .hasMessageContaining("acks ALL");
        assertThatThrownBy(() -> builder().transactional(" ")).hasMessageContaining("blank");
        assertThatThrownBy(() -> builder().transactional("id", Duration.ZERO)).hasMessageContaining("timeout");
        assertThat(coordinator.calls(Call.COMMIT))
                .as("an empty transaction needs no request")
                .isZero();
        assertContinues(producer);
    }
}
