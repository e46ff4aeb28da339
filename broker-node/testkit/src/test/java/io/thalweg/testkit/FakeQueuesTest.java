package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.testing.FakeProducer;
import io.thalweg.client.testing.FakeTopics;
import java.time.Duration;
import java.time.Instant;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

final class FakeQueuesTest extends QueueContract {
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
    Consumer<byte[], byte[]> consumer(UnaryOperator<ConsumerBuilder<byte[], byte[]>> settings) {
        return topics.consumer(Serdes.bytes(), Serdes.bytes(), settings);
    }

    @Override
    ListenerBuilder<String, String> listener() {
        return topics.listener(Serdes.string(), Serdes.string());
    }

    @Override
    Instant now() {
        return topics.clock().instant();
    }

    @Override
    void step() {
        topics.runListeners();
        topics.clock().advance(Duration.ofMillis(50));
    }

    @Test
    void shouldHoldAKeyWhileItsOutputIsNotAcknowledged() {
        fill("a1", "a2");
        var output = FakeProducer.of(Serdes.string(), Serdes.string());
        output.failNext(ErrorReason.DELIVERY_EXPIRED);
        queue().start((record, out) -> out.send(output, "sent", record.key(), record.value()));

        topics.runListeners();
        assertThat(output.sent()).isEmpty();

        topics.runListeners();
        assertThat(output.sent()).extracting(ProducerRecord::value).containsExactly("a1", "a2");
    }

    @Test
    void shouldOutlastAnOutageOfAMinuteByDefault() {
        fill("a1");
        Instant recovery = now().plusSeconds(60);
        var listener = queue().deadLetters(dead).start((record, out) -> {
            if (now().isBefore(recovery)) {
                throw new IllegalStateException("the database is down");
            }
        });

        while (now().isBefore(recovery.plusSeconds(30))) {
            step();
        }

        assertThat(listener.health().handled()).isOne();
    }

    @Test
    void shouldFailAnAttemptThatTakesTooLongOnTheManualClock() {
        fill("a1");
        var listener = queue().retry(Retry.none())
                .deadLetters(dead)
                .handlerTimeout(Duration.ofSeconds(1))
                .start((record, out) -> topics.clock().advance(Duration.ofSeconds(2)));

        step();

        assertThat(listener.health().deadLetters()).isOne();
    }

    @Test
    void shouldRejectAListenerThatIsNotAQueue() {
        assertThatThrownBy(() -> listener().group(topic).topics(topic).start((record, out) -> {}))
                .hasMessageContaining("call queue()");
    }
}
