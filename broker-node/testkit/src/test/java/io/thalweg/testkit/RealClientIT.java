package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerBuilder;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.serde.Deserializer;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.api.serde.Serializer;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The contract of the fakes on a real broker, and the JUnit extension that runs it. */
@ThalwegTest(topics = "orders")
final class RealClientIT extends ClientContract {
    private ThalwegClient client;

    @BeforeEach
    void connect(ThalwegClient given) {
        client = given;
    }

    @Override
    void create(String name, int partitions) {
        client.admin().createTopic(NewTopic.named(name).partitions(partitions)).join();
    }

    @Override
    SchemaRegistry schemas() {
        return client.schemas();
    }

    @Override
    void createValidated(String name) {
        client.admin()
                .createTopic(NewTopic.named(name)
                        .partitions(1)
                        .config("key.schema.validation", "id")
                        .config("value.schema.validation", "id"))
                .join();
    }

    @Override
    void createCompacted(String name) {
        client.admin()
                .createTopic(NewTopic.named(name).partitions(1).config("cleanup.policy", "compact"))
                .join();
    }

    @Override
    Producer<String, String> producer(
            Serializer<String> values, UnaryOperator<ProducerBuilder<String, String>> settings) {
        return settings.apply(client.producer(Serdes.string(), values)).build();
    }

    @Override
    <V> Consumer<String, V> consumer(Deserializer<V> values, UnaryOperator<ConsumerBuilder<String, V>> settings) {
        return settings.apply(client.consumer(Serdes.string(), values)).build();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AVRO     | {"type": "string"} | is not defined
            JSON     | {"$schema": "https://json-schema.org/draft/2020-12/schema", "type": "string"} | enumeration
            PROTOBUF | import "google/type/date.proto"; message M { optional string a = 1; } | strung
            """)
    void shouldParseEachFormatWithTheShadedLibraries(SchemaType type, String text, String reason) {
        String subject = "shaded-" + type;
        var misspelled = new SchemaDefinition(type, text.replace("string", "strung"));

        assertThat(schemas()
                        .register(subject, new SchemaDefinition(type, text))
                        .join()
                        .id())
                .isPositive();
        assertThatThrownBy(() -> schemas().register(subject, misspelled).join()).hasMessageContaining(reason);
    }

    @Nested
    final class OnTheSameCluster {
        @RepeatedTest(2)
        void shouldFindNothingOfTheTestBefore(ThalwegCluster cluster) {
            var member = client.consumer(Serdes.string(), Serdes.string())
                    .group("billing")
                    .build();
            member.subscribe(List.of("orders"));

            var stored = client.producer(Serdes.string(), Serdes.string())
                    .build()
                    .send("orders", "k", "v")
                    .join();

            assertThat(stored.offset()).isZero();
            assertThat(member.poll(Duration.ofMinutes(1))).hasSize(1);
            assertThat(cluster.client().admin().describeGroup("billing").join().members())
                    .hasSize(1);
            member.commit();
        }
    }
}
