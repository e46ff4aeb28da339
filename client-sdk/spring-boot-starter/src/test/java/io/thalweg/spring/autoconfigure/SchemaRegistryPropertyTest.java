package io.thalweg.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.BoolValue;
import com.google.protobuf.StringValue;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.testing.FakeSchemas;
import io.thalweg.client.testing.FakeTopics;
import io.thalweg.serde.protobuf.ProtobufSerde;
import io.thalweg.spring.ThalwegSerdes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.avro.Schema;
import org.apache.avro.specific.SpecificRecord;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;

final class SchemaRegistryPropertyTest {
    private static final String ENABLED = "thalweg.schema-registry.enabled=true";

    private final FakeSchemas registry = new FakeSchemas();

    /** Has a schema file. */
    record Parcel(int grams) {}

    record Weight(int grams) {}

    static class Formats {
        @Bean
        Serde<BoolValue> flags() {
            return ProtobufSerde.of(BoolValue.parser());
        }
    }

    /** What the Avro compiler generates for a record without fields. */
    public static final class Ping implements SpecificRecord {
        public static final Schema SCHEMA$ =
                Schema.createRecord("Ping", null, Ping.class.getPackageName(), false, List.of());

        @Override
        public Schema getSchema() {
            return SCHEMA$;
        }

        @Override
        public void put(int field, Object value) {
            throw new IndexOutOfBoundsException(field);
        }

        @Override
        public Object get(int field) {
            throw new IndexOutOfBoundsException(field);
        }
    }

    private void with(List<String> properties, ThrowingConsumer<ThalwegSerdes> test) throws IOException {
        try (var application = new OfflineApplication()) {
            application
                    .runner
                    .withPropertyValues(properties.toArray(String[]::new))
                    .withUserConfiguration(Formats.class)
                    .withBean(SchemaRegistry.class, () -> registry)
                    .run(context -> test.acceptThrows(context.getBean(ThalwegSerdes.class)));
        }
    }

    private List<SchemaType> types(String subject) {
        return registry.versions(subject, false).join().stream()
                .map(version -> version.schema().type())
                .toList();
    }

    @Test
    void shouldRegisterKeysAndValuesOfEachFormatButNoHeaders() throws IOException {
        with(List.of(ENABLED), serdes -> {
            var topics = new FakeTopics().create("out", 1);
            var producer = new SharedProducer(serdes, topics::producer).producer();
            producer.send("out", BoolValue.of(true), new Ping()).join();
            producer.send("out", new Parcel(1), StringValue.of("a")).join();

            assertThat(serdes.headerSerializer().serialize("out", new Parcel(1)))
                    .startsWith('{');
            assertThat(types("out-key")).containsExactly(SchemaType.PROTOBUF, SchemaType.JSON);
            assertThat(types("out-value")).containsExactly(SchemaType.AVRO, SchemaType.PROTOBUF);
        });
    }

    @Test
    void shouldReadJsonWithoutASchemaFile() throws IOException {
        with(List.of(ENABLED), serdes -> {
            byte[] parcel = serdes.serializer().serialize("out", new Parcel(5));

            assertThat(parcel).startsWith(0, 0, 0, 0, 1);
            assertThat(serdes.of(Weight.class).deserialize("out", ByteBuffer.wrap(parcel)))
                    .isEqualTo(new Weight(5));
            assertThat(serdes.serializer().serialize("out", new Weight(5))).startsWith('{');
        });
    }

    @Test
    void shouldRegisterNothingUnlessAllowed() throws IOException {
        with(
                List.of(),
                serdes -> assertThat(serdes.serializer().serialize("out", new Parcel(5)))
                        .startsWith('{'));
        with(
                List.of(ENABLED, "thalweg.schema-registry.auto-register=false"),
                serdes -> assertThatThrownBy(() -> serdes.serializer().serialize("out", new Parcel(5)))
                        .hasMessageContaining("cannot find"));
    }
}
