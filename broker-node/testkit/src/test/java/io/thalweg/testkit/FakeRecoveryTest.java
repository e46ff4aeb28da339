package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.testing.FakeTopics;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

final class FakeRecoveryTest extends RecoveryContract {
    private final FakeTopics topics = new FakeTopics();

    @Override
    void fill(String name) {
        topics.create(name, 1);
        topics.producer(Serdes.string(), Serdes.string())
                .send(name, "key", "value")
                .join();
    }

    @Override
    Consumer<String, String> consumer(UnaryOperator<ConsumerBuilder<String, String>> settings) {
        return topics.consumer(Serdes.string(), Serdes.string(), settings);
    }

    @Override
    void letTimePass() {
        topics.clock().advance(Duration.ofMinutes(1));
    }

    @Test
    void shouldStayAfterTheEndOfItsThreadIfAskedTo() throws Exception {
        Consumer<String, String> consumer = readOnThreadThatEnds(settings -> settings.leaveOnThreadExit(false));

        letTimePass();

        assertThatCode(consumer::commit).doesNotThrowAnyException();
    }
}
