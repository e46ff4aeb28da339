package io.thalweg.testkit;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.serde.Serdes;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;

@ThalwegTest
final class RealRecoveryIT extends RecoveryContract {
    private ThalwegClient client;

    @BeforeEach
    void connect(ThalwegClient given) {
        client = given;
    }

    @Override
    void fill(String name) {
        client.admin().createTopic(NewTopic.named(name).partitions(1)).join();
        client.producer(Serdes.string(), Serdes.string())
                .build()
                .send(name, "key", "value")
                .join();
    }

    @Override
    Consumer<String, String> consumer(UnaryOperator<ConsumerBuilder<String, String>> settings) {
        return settings.apply(client.consumer(Serdes.string(), Serdes.string())).build();
    }

    /** Time passes by itself. */
    @Override
    void letTimePass() {}
}
