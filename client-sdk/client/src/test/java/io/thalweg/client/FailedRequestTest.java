package io.thalweg.client;

import static io.thalweg.client.ListenerRig.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeBroker;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.MemberCommand.CommandCase;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client recovers from a lost or rejected request without a restart. */
@Timeout(120)
final class FailedRequestTest {
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final DeadlineClock clock = new DeadlineClock();
    private final FakeCluster cluster;
    private final FakeBroker broker;
    private final ThalwegClient client;
    private final Producer<String, String> producer;
    private final Consumer<String, String> consumer;

    FailedRequestTest() throws Exception {
        cluster = FakeCluster.start(1);
        cluster.createTopic("orders", 1);
        broker = cluster.broker(1);
        client = cluster.client().connect(clock::nanos);
        producer = client.producer(Serdes.string(), Serdes.string()).build();
        consumer = client.consumer(Serdes.string(), Serdes.string())
                .group("billing")
                .build();
        producer.send("orders", "k", "first").join();
    }

    @AfterEach
    void close() {
        client.close(Duration.ZERO);
        cluster.close();
    }

    @Test
    void shouldRepeatAJoinThatALiveCoordinatorNeverAnswers() {
        broker.ignoreMembers(CommandCase.JOIN);
        consumer.subscribe(List.of("orders"));
        until(() -> broker.hasReceived(CommandCase.JOIN));
        broker.ignoreMembers(CommandCase.COMMAND_NOT_SET);

        clock.advance(Duration.ofMinutes(1));

        assertThat(consumer.poll(LONG)).hasSize(1);
    }

    @Test
    void shouldRepeatAnOffsetLookupAfterAnInternalError() {
        broker.refuseLookups(1, ErrorReason.ERROR_REASON_INTERNAL);

        consumer.assign(List.of(ORDERS));

        assertThat(consumer.poll(LONG)).hasSize(1);
    }

    @Test
    void shouldNotMakeTheBrokerCountRecordsForASeek() {
        consumer.assign(List.of(ORDERS));
        consumer.seek(ORDERS, Position.earliest());

        assertThat(consumer.poll(LONG)).hasSize(1);
        assertThat(broker.countingLookups()).isZero();
    }

    @Test
    void shouldReportAnInternalErrorThatPersists() {
        broker.refuseLookups(Integer.MAX_VALUE, ErrorReason.ERROR_REASON_INTERNAL);

        consumer.assign(List.of(ORDERS));

        assertThatThrownBy(() -> consumer.poll(LONG)).hasMessageContaining("refused by the test");
    }

    @Test
    void shouldNotRepeatAnOldSeekWhenTheLookupOfAResetFails() {
        broker.fence(); // Its fetch streams stay silent.
        consumer.assign(List.of(ORDERS));
        consumer.seek(ORDERS, Position.latest());
        assertThat(consumer.position(ORDERS)).isEqualTo(1);
        producer.send("orders", "k", "expired").join();
        producer.send("orders", "k", "kept").join();
        cluster.partition("orders", 0).trimTo(2);
        broker.refuseLookups(1, ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND);

        broker.unfence();
        broker.breakStreams();

        assertThat(consumer.poll(LONG)).extracting(ConsumerRecord::value).containsExactly("kept");
    }

    @Test
    void shouldReceiveMetadataAfterTopicNamesHaveExceededTheLimit() {
        cluster.createTopic("invoices", 1);
        for (int i = 0; i < 2; i++) {
            producer.send(i + "x".repeat(600_000), "k", "v").exceptionally(_ -> null);
        }

        assertThat(producer.send("invoices", "k", "v")).succeedsWithin(LONG);
    }
}
