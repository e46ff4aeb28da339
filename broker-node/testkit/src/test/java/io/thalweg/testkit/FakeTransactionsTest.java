package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.consumer.Isolation;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.TransactionalProducer;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.testing.FakeTopics;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

final class FakeTransactionsTest extends TransactionContract {
    private final FakeTopics topics = new FakeTopics();

    @Override
    void create(String name) {
        topics.create(name, 1);
    }

    @Override
    Producer<String, String> producer() {
        return topics.producer(Serdes.string(), Serdes.string());
    }

    @Override
    TransactionalProducer<String, String> transactional(String id, Duration timeout) {
        return topics.transactional(Serdes.string(), Serdes.string(), settings -> settings.transactional(id, timeout));
    }

    @Override
    Consumer<String, String> consumer(UnaryOperator<ConsumerBuilder<String, String>> settings) {
        return topics.consumer(Serdes.string(), Serdes.string(), settings);
    }

    @Override
    void advance(Duration time) {
        topics.clock().advance(time);
    }

    @Test
    void shouldSimulateFailures() {
        createTopics();
        var writer = topics.transactional(Serdes.string(), Serdes.string(), "id");
        Function<String, ThalwegException> write = value -> catchThrowableOfType(
                ThalwegException.class, () -> writer.inTransaction(tx -> tx.send(output, "k", value)));

        writer.failNextSend(ErrorReason.CONNECTION_LOST);
        assertThat(write.apply("a").outcomeUnknown()).isFalse();
        writer.failNextCommit(ErrorReason.TRANSACTION_ABORTED);
        assertThat(write.apply("b").reason()).isEqualTo(ErrorReason.TRANSACTION_ABORTED);
        writer.loseNextCommitResponse();
        assertThat(write.apply("c").outcomeUnknown()).isTrue();

        assertThat(writer.committed()).containsExactly(ProducerRecord.of(output, "k", "c"));
        assertThat(read(reader(output, Isolation.READ_COMMITTED), 1)).containsExactly("c");
    }
}
