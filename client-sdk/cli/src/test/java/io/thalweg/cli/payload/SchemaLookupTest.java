package io.thalweg.cli.payload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.testing.FakeSchemas;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SchemaLookupTest {
    private static final byte[] ONE = HexFormat.of().parseHex("000000000102");

    private final FakeSchemas registry = new FakeSchemas();
    private final List<String> notes = new ArrayList<>();
    private long nanos;
    private int calls;

    private SchemaLookup lookup(String subject, boolean required) {
        registry.register("counts-value", new SchemaDefinition(SchemaType.AVRO, "\"int\""))
                .join();
        var counting = (SchemaRegistry) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SchemaRegistry.class}, (proxy, method, arguments) -> {
                    calls++;
                    return method.invoke(registry, arguments);
                });
        return new SchemaLookup(counting, subject, required, notes::add, () -> nanos);
    }

    @Test
    void shouldNotMistakeALongForDataOfAnotherSubject() {
        byte[] number = HexFormat.of().parseHex("0000000001808001");

        assertThat(lookup("ids-value", false).decode(number)).isNull();
        assertThat(lookup("ids-value", false).decode(ONE)).isEqualTo("1");
        assertThat(lookup("ids-value", true).decode(number)).isEqualTo("8192");
        assertThat(lookup("counts-value", false).decode(number)).isEqualTo("8192");
    }

    @ParameterizedTest
    @ValueSource(ints = {Long.BYTES, 16})
    void shouldLimitLookupsForOtherBinaryData(int length) {
        SchemaLookup lookup = lookup("counts-value", false);

        for (int id = 2; id < 10_000; id++) {
            assertThat(lookup.decode(ByteBuffer.allocate(length).putInt(1, id).array()))
                    .isNull();
        }

        assertThat(lookup.decode(ONE)).isEqualTo("1");
        assertThat(calls).isLessThanOrEqualTo(SchemaLookup.MAX_MISSES + 2);
        assertThat(notes).isEmpty();
    }

    @Test
    void shouldFailDuringAnOutageOnlyIfSchemasAreRequired() {
        SchemaLookup optional = lookup("counts-value", false);
        SchemaLookup required = lookup("counts-value", true);
        registry.available(false);

        assertThatThrownBy(() -> required.decode(ONE)).isInstanceOf(ThalwegException.class);
        assertThat(optional.decode(ONE)).isNull();
        assertThat(notes).singleElement().asString().contains("undecoded");

        registry.available(true);
        assertThat(optional.decode(ONE)).isNull();
        nanos += SchemaLookup.RETRY_NANOS;
        assertThat(optional.decode(ONE)).isEqualTo("1");
    }
}
