package io.thalweg.client;

import static io.thalweg.client.ListenerRig.until;
import static io.thalweg.proto.v1.ErrorReason.ERROR_REASON_TRANSACTION_ABORTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.PartitionsLostException;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.producer.TransactionalProducer;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeTransactions;
import io.thalweg.client.fake.FakeTransactions.Call;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A loop that consumes, transforms and produces in transactions. */
@Timeout(120)
final class TransactionOffsetsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final ListenerRig rig;
    private final FakeTransactions coordinator;

    TransactionOffsetsTest() throws Exception {
        rig = new ListenerRig();
        coordinator = rig.cluster.transactions();
    }

    @AfterEach
    void close() {
        rig.close();
    }

    private ConsumerBuilder<String, String> builder() {
        return rig.client
                .consumer(Serdes.string(), Serdes.string())
                .group("billing")
                .maxPollRecords(1);
    }

    private Consumer<String, String> member() {
        var consumer = builder().build();
        consumer.subscribe(List.of("orders"));
        return consumer;
    }

    private TransactionalProducer<String, String> producer() {
        return rig.client.producer(Serdes.string(), Serdes.string()).transactional("billing-1");
    }

    private static String next(Consumer<String, String> consumer) {
        List<String> values = new ArrayList<>();
        until(() -> {
            consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(String.valueOf(record.value())));
            return !values.isEmpty();
        });
        return values.get(0);
    }

    private static void copyNext(Consumer<String, String> consumer, TransactionalProducer<String, String> producer) {
        String order = next(consumer);
        producer.inTransaction(consumer, tx -> tx.send("invoices", "k", order));
    }

    @ParameterizedTest
    @EnumSource(names = {"ADD_OFFSETS", "COMMIT"})
    void shouldReturnTheRecordsOfAnAbortedTransactionAgain(Call failing) {
        rig.send(0, "a", "b", "c");
        var consumer = member();
        var producer = producer();
        copyNext(consumer, producer);
        coordinator.refuseNext(failing, ERROR_REASON_TRANSACTION_ABORTED);

        assertThatThrownBy(() -> copyNext(consumer, producer)).isInstanceOf(RetriableException.class);

        assertThat(rig.committed(0)).isOne();
        assertThat(consumer.lag()).isEqualTo(2);
        copyNext(consumer, producer);
        assertThat(coordinator.committed("invoices")).containsExactly("a", "b");
        assertThat(rig.committed(0)).isEqualTo(2);
    }

    @Test
    void shouldNotReturnRecordsAgainIfTheUnknownOutcomeWasACommit() {
        rig.send(0, "a", "b");
        var consumer = member();
        coordinator.loseNextCommitResponse(coordinator::expireIds);

        assertThatThrownBy(() -> copyNext(consumer, producer())).hasMessageContaining("may have committed");

        assertThat(next(consumer)).isEqualTo("b");
    }

    @Test
    void shouldGoBackToWhereItBeganIfNothingIsCommitted() {
        rig.send(0, "old");
        var consumer = builder().reset(OffsetReset.LATEST).build();
        consumer.assign(List.of(ORDERS));
        assertThat(consumer.position(ORDERS)).isOne();
        rig.send(0, "a", "b");
        assertThat(next(consumer)).isEqualTo("a");

        assertThatThrownBy(() -> producer().inTransaction(consumer, tx -> {
                    throw new IOException("database down");
                }))
                .isInstanceOf(IOException.class);

        assertThat(consumer.lag()).isEqualTo(2);
        assertThat(next(consumer)).isEqualTo("a");
    }

    @Test
    void shouldAbortIfTheMemberHasLostItsPartitions() {
        rig.send(0, "a");
        var consumer = member();
        var producer = producer();
        String order = next(consumer);

        assertThatThrownBy(() -> producer.inTransaction(consumer, tx -> {
                    tx.send("invoices", "k", order).join();
                    rig.cluster.evictMembers();
                }))
                .isInstanceOf(PartitionsLostException.class);

        until(() -> {
            consumer.poll(Duration.ZERO);
            return rig.cluster.memberCount() == 1;
        });
        copyNext(consumer, producer);
        assertThat(coordinator.committed("invoices")).containsExactly("a");
    }

    @Test
    void shouldCommitGivenOffsetsWithoutRecords() {
        var consumer = builder().build();

        producer().inTransaction(tx -> tx.commitOffsets(consumer, Map.of(ORDERS, CommittedOffset.of(7))));

        assertThat(rig.committed(0)).isEqualTo(7);
    }

    @Test
    void shouldAbortIfTheBodyPollsOrClosesTheConsumer() {
        rig.send(0, "a");
        var consumer = member();
        var producer = producer();

        assertThatThrownBy(() -> producer.inTransaction(consumer, tx -> tx.send("invoices", "k", next(consumer))))
                .hasMessageContaining("must not poll");
        assertThatThrownBy(() -> producer.inTransaction(consumer, tx -> {
                    tx.send("invoices", "k", "a");
                    consumer.close();
                }))
                .hasMessageContaining("closed");

        assertThat(coordinator.calls(Call.COMMIT)).isZero();
    }

    @Test
    void shouldRejectUnsuitableConsumers() {
        var producer = producer();
        try (var other = rig.cluster.client().connect()) {
            List<Consumer<String, String>> unsuitable = List.of(
                    builder().group("").build(),
                    builder().autoCommit(Duration.ofSeconds(1)).build(),
                    other.consumer(Serdes.string(), Serdes.string())
                            .group("billing")
                            .build());

            assertThat(unsuitable)
                    .allSatisfy(consumer -> assertThatThrownBy(() -> producer.inTransaction(consumer, tx -> {}))
                            .isInstanceOf(IllegalArgumentException.class));
        }
    }
}
