package io.thalweg.serde.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.schema.RegistrySerde;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.testing.FakeSchemas;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.junit.jupiter.api.Test;

final class AvroRegistryTest {
    private static final Schema V1 = employee("");
    private static final Schema V2 = employee(",{'name':'team','type':'string','default':'none'}");

    private final FakeSchemas registry = new FakeSchemas();

    private static Schema employee(String more) {
        return new Schema.Parser()
                .parse(("{'type':'record','name':'Employee','fields':[{'name':'name','type':'string'}" + more + "]}")
                        .replace('\'', '"'));
    }

    private static GenericRecord ada(Schema schema) {
        return new GenericRecordBuilder(schema).set("name", "ada").build();
    }

    private RegistrySerde<GenericRecord> serde(Schema schema) {
        return AvroSerde.of(schema).registry(registry);
    }

    private GenericRecord read(Schema schema, byte[] value) {
        return serde(schema).deserialize("staff", ByteBuffer.wrap(value));
    }

    @Test
    void shouldReadOlderAndNewerVersions() {
        byte[] older = serde(V1).serialize("staff", ada(V1));
        byte[] newer = serde(V2).serialize("staff", ada(V2));

        assertThat(older).containsExactly(0, 0, 0, 0, 1, 6, 'a', 'd', 'a');
        assertThat(read(V2, older)).isEqualTo(ada(V2));
        assertThat(read(V1, newer)).isEqualTo(ada(V1));
    }

    @Test
    void shouldWriteABranchOfTheLatestVersion() {
        registry.register("role", new SchemaDefinition(SchemaType.AVRO, V1.toString()))
                .join();
        var references = List.of(new SchemaReference("Employee", "role", 1));
        registry.register("staff-value", new SchemaDefinition(SchemaType.AVRO, "[\"int\",\"Employee\"]", references))
                .join();

        byte[] value = serde(V1).useLatestVersion().serialize("staff", ada(V1));

        assertThat(value).containsExactly(0, 0, 0, 0, 2, 2, 6, 'a', 'd', 'a');
        assertThat(read(V2, value)).isEqualTo(ada(V2));
        assertThatThrownBy(() -> serde(V2).useLatestVersion().preload("staff")).hasMessageContaining("same fields");
    }

    @Test
    void shouldNeedNoRegistryOnceTheSchemaIsCached() {
        var serde = serde(V1).preload("staff");
        serde.deserialize("staff", ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 1, 0}));
        registry.available(false);

        assertThat(serde.deserialize("staff", ByteBuffer.wrap(serde.serialize("staff", ada(V1)))))
                .isEqualTo(ada(V1));
    }

    @Test
    void shouldReadSingleObjectEncodingWithTheVersionsOfTheSubject() {
        byte[] old = AvroSerde.of(V1).serialize("staff", ada(V1));
        assertThatThrownBy(() -> read(V2, old)).hasMessageContaining("register the writer's schema");

        serde(V1).preload("staff");
        assertThat(read(V2, old)).isEqualTo(ada(V2));

        registry.available(false);
        assertThat(read(V1, old)).isEqualTo(ada(V1));
        assertThatThrownBy(() -> read(V2, old)).isInstanceOf(RetriableException.class);
    }

    @Test
    void shouldWriteAndResolveReferences() {
        Schema schema =
                employee(",{'name':'role','type':{'type':'enum','name':'hr.Role','symbols':['A']},'default':'A'}");
        String role = schema.getField("role").schema().toString();
        registry.register("role", new SchemaDefinition(SchemaType.AVRO, role)).join();

        byte[] value = AvroSerde.of(schema)
                .registry(registry, new SchemaReference("hr.Role", "role", 1))
                .serialize("staff", ada(schema));

        assertThat(registry.resolve(2).join().schema().text()).doesNotContain("symbols");
        assertThat(read(schema, value)).isEqualTo(ada(schema));
        assertThatThrownBy(() -> AvroSerde.of(schema).registry(registry, new SchemaReference("Role", "role", 1)))
                .hasMessageContaining("full name Role");
    }

    @Test
    void shouldRejectWhatItWouldMisread() {
        String hired = ",{'name':'hired','type':{'type':'long','logicalType':'timestamp-millis'},'default':0}";
        byte[] millis = serde(employee(hired)).serialize("staff", ada(employee(hired)));
        registry.register("other", new SchemaDefinition(SchemaType.JSON, "{}")).join();

        assertThatThrownBy(() -> read(employee(hired.replace("millis", "micros")), millis))
                .hasMessageContaining("Employee.hired");
        assertThatThrownBy(() -> read(V1, new byte[] {0, 0, 0, 0, 2, 0})).hasMessageContaining("JSON, not AVRO");
        assertThatThrownBy(() -> read(V1, new byte[] {0, 0, 0, 0, 1, -2, -1, -1, -1, 7}))
                .hasMessageContaining("truncated");
        assertThatThrownBy(() -> serde(V1).serialize("staff", ada(V2))).hasMessageContaining("differs");
    }

    @Test
    void shouldReadAnImportedSchemaThatOnlyEarlierAvroVersionsAccept() {
        String text = "{'type':'record','name':'Employee','fields':[{'name':'name','type':'string'},"
                + "{'name':'reports','type':['null',{'type':'array','items':{'type':'Employee'}}]}]}";
        registry.register("staff-value", new SchemaDefinition(SchemaType.AVRO, text.replace('\'', '"')))
                .join();

        assertThat(read(V1, new byte[] {0, 0, 0, 0, 1, 6, 'a', 'd', 'a', 0})).isEqualTo(ada(V1));
    }

    @Test
    void shouldReadAnIdInAHeaderUnlessItWasCopiedFromAnotherRecord() {
        byte[] prefixed = serde(V1).serialize("staff", ada(V1));
        byte[] header = {0, 0, 0, 0, 1};

        for (byte[] value : List.of(
                new byte[] {6, 'a', 'd', 'a'}, prefixed, AvroSerde.of(V1).serialize("staff", ada(V1)))) {
            assertThat(serde(V2).deserializeWithSchemaHeader("staff", ByteBuffer.wrap(value), header))
                    .isEqualTo(ada(V2));
        }
        registry.available(false);
        assertThatThrownBy(() -> serde(V2).deserializeWithSchemaHeader("staff", ByteBuffer.allocate(1), header))
                .isInstanceOf(RetriableException.class);
    }

    @Test
    void shouldRejectAFingerprintThatTheSubjectHasWithTwoUnits() {
        String millis = ",{'name':'hired','type':{'type':'long','logicalType':'timestamp-millis'},'default':0}";
        Schema micros = employee(millis.replace("millis", "micros"));
        serde(employee(millis)).preload("staff");
        serde(micros).preload("staff");
        byte[] value = AvroSerde.of(micros).serialize("staff", ada(micros));

        assertThatThrownBy(() -> read(employee(millis + ",{'name':'age','type':'int','default':0}"), value))
                .hasMessageContaining("Employee.hired");
    }

    @Test
    void shouldAskOnlyOnceForACopiedHeaderThatIsUnknownOrForbidden() {
        byte[] value = serde(V1).serialize("staff", ada(V1));
        byte[] header = new byte[17];
        header[0] = 1;
        for (ErrorReason reason : List.of(ErrorReason.SCHEMA_NOT_FOUND, ErrorReason.FORBIDDEN)) {
            var lookups = new AtomicInteger();
            var failing = (SchemaRegistry) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {SchemaRegistry.class}, (proxy, method, args) -> {
                        if (!method.getName().equals("idOf")) {
                            return method.invoke(registry, args);
                        }
                        lookups.incrementAndGet();
                        return CompletableFuture.failedFuture(ThalwegException.of(reason, "scripted"));
                    });
            var serde = AvroSerde.of(V1).registry(failing);

            for (int i = 0; i < 3; i++) {
                assertThat(serde.deserializeWithSchemaHeader("staff", ByteBuffer.wrap(value), header))
                        .isEqualTo(ada(V1));
            }
            assertThat(lookups).hasValue(1);
        }
    }

    @Test
    void shouldKeepTopicsAndIdsApartInOneSerde() {
        var serde = serde(V2);
        byte[] older = serde(V1).serialize("staff", ada(V1));
        byte[] newer = serde.serialize("staff", ada(V2));
        serde.serialize("alumni", ada(V2));

        assertThat(registry.versions("alumni-value", false).join()).hasSize(1);
        assertThat(serde.deserialize("staff", ByteBuffer.wrap(newer))).isEqualTo(ada(V2));
        assertThat(serde.deserialize("staff", ByteBuffer.wrap(older))).isEqualTo(ada(V2));
    }
}
