package io.thalweg.client.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.PartitionsLostException;
import io.thalweg.client.api.RejectedException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What tests can make the fakes do. {@code ClientContract} of the test kit has what they share with the client. */
final class FakesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final FakeTopics topics = new FakeTopics().create("orders", 1);
    private final FakeProducer<String, String> producer = topics.producer(Serdes.string(), Serdes.string());

    private static ErrorReason failureOf(CompletableFuture<?> future) {
        assertThat(future).isCompletedExceptionally();
        return future.handle((value, failure) -> ThalwegException.from(failure).reason())
                .join();
    }

    private FakeConsumer<String, String> member(Duration autoCommit) {
        var consumer = topics.consumer(
                Serdes.string(),
                Serdes.string(),
                settings -> settings.group("billing").autoCommit(autoCommit));
        consumer.subscribe(List.of("orders"));
        return consumer;
    }

    @Test
    void shouldFailSendsAsTold() {
        var alone = FakeProducer.of(Serdes.string(), Serdes.string());
        alone.failNext(ErrorReason.DISK_FULL);
        alone.loseNextAnswer();

        assertThat(failureOf(alone.send("any", "k", "refused"))).isEqualTo(ErrorReason.DISK_FULL);
        assertThat(failureOf(alone.send("any", "k", "stored"))).isEqualTo(ErrorReason.CONNECTION_LOST);
        assertThat(alone.sent()).containsExactly(ProducerRecord.of("any", "k", "stored"));
    }

    @Test
    void shouldExpireEachHeldSendByTheClock() {
        producer.hold();
        var old = producer.send("orders", "k", "old");
        topics.clock().advance(Duration.ofSeconds(119));
        var young = producer.send("orders", "k", "young");
        var flushed = producer.flush();
        assertThat(old).isNotDone();

        topics.clock().withZone(ZoneId.of("Asia/Tokyo")).advance(Duration.ofSeconds(1));

        assertThat(failureOf(old)).isEqualTo(ErrorReason.DELIVERY_EXPIRED);
        assertThat(flushed).isNotDone();
        producer.release();
        assertThat(flushed).isCompleted();
        assertThat(young.join().createdAt()).isEqualTo("2000-01-01T00:01:59Z");
    }

    @Test
    void shouldFailHeldSendsAtClose() {
        producer.hold();
        var held = producer.send("orders", "k", "v");

        assertThatThrownBy(producer::close).hasMessageContaining("not delivered");

        assertThat(failureOf(held)).isEqualTo(ErrorReason.CLOSED);
    }

    @Test
    void shouldCommitAutomaticallyByTheClock() {
        topics.changeLeader(ORDERS);
        producer.send("orders", "k", "v");
        var consumer = member(Duration.ofSeconds(5));
        consumer.poll(Duration.ZERO);
        consumer.poll(Duration.ZERO);
        assertThat(topics.committed("billing")).isEmpty();

        topics.clock().advance(Duration.ofSeconds(5));
        consumer.poll(Duration.ZERO);

        assertThat(topics.committed("billing")).containsEntry(ORDERS, CommittedOffset.of(2));
    }

    @Test
    void shouldDeliverAgainAfterALostMembership() {
        producer.send("orders", "k", "v");
        var consumer = member(Duration.ZERO);
        consumer.poll(Duration.ZERO);

        consumer.loseMembership();

        assertThatThrownBy(consumer::commit).isInstanceOf(PartitionsLostException.class);
        assertThat(consumer.poll(Duration.ZERO)).hasSize(1);
    }

    @Test
    void shouldFailPollsAndCommitsAsToldAndEndALoopWhenDrained() {
        producer.send("orders", "k", "v");
        var consumer = member(Duration.ZERO);
        consumer.failNextPoll(ErrorReason.FORBIDDEN);
        consumer.failNextCommit(ErrorReason.TIMED_OUT);
        consumer.whenDrained(consumer::close);

        assertThatThrownBy(() -> consumer.poll(Duration.ZERO)).isInstanceOf(RejectedException.class);
        assertThat(consumer.poll(Duration.ZERO)).hasSize(1);
        assertThat(failureOf(consumer.commitAsync())).isEqualTo(ErrorReason.TIMED_OUT);
        assertThat(consumer.poll(Duration.ofDays(1))).isEmpty();
        assertThat(consumer.isClosed()).isTrue();
        assertThat(topics.committed("billing")).isEmpty();
    }
}
