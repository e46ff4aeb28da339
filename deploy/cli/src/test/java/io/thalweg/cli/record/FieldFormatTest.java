package io.thalweg.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.schema.ResolvedSchema;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.testing.FakeSchemas;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FieldFormatTest {
    private static final byte[] ONE = HexFormat.of().parseHex("000000000102");

    private final FakeSchemas registry = new FakeSchemas();
    private int calls;

    @Test
    void shouldFailInsteadOfSwitchingTheFormat() {
        FieldFormat format = defaultFormat(new ByteArrayOutputStream(), false);
        registry.available(false);

        assertThatThrownBy(() -> format.format(ONE))
                .isInstanceOfSatisfying(
                        CommandFailure.class,
                        failure -> assertThat(failure.remedy()).contains("--value-format text"));
    }

    @Test
    void shouldDecodeWithTheSchemaInAHeaderAndLookItUpOnce() {
        var err = new ByteArrayOutputStream();
        FieldFormat format = defaultFormat(err, true);
        byte[] data = {'B'};

        for (int round = 0; round < 3; round++) {
            assertThat(format.select("counts", guidHeader("value", 1)).format(data))
                    .isEqualTo("33");
            assertThat(format.select("counts", guidHeader("value", 2)).format(data))
                    .isEqualTo("B");
            assertThat(format.select("counts", guidHeader("key", 1)).format(data))
                    .isEqualTo("B");
        }

        assertThat(calls).isEqualTo(4);
        assertThat(err.toString(UTF_8)).containsOnlyOnce("cannot be decoded");
        assertThat(format.select("counts", guidHeader("value", 1)).format(ONE)).isEqualTo("1");
    }

    private static Headers guidHeader(String part, int guid) {
        return Headers.empty().with("__" + part + "_schema_id", HexFormat.of().parseHex("01%032x".formatted(guid)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNameTheOptionForTheStoredBytesOnlyInAPipe(boolean isTerminal) {
        var err = new ByteArrayOutputStream();

        assertThat(defaultFormat(err, isTerminal).format(ONE)).isEqualTo("1");
        assertThat(err.toString(UTF_8).contains("--value-format text")).isEqualTo(!isTerminal);
    }

    private FieldFormat defaultFormat(OutputStream err, boolean isTerminal) {
        var terminal = Terminal.of(
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                new PrintStream(err, true, UTF_8),
                isTerminal,
                true);
        return FieldFormat.decoding(null, false, admin(), "value", terminal).select("counts", Headers.empty());
    }

    /** Counts the lookups, and takes a GUID for the ID in its low bits. */
    private SchemaAdmin admin() {
        registry.register("counts-value", new SchemaDefinition(SchemaType.AVRO, "\"int\""))
                .join();
        return (SchemaAdmin) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SchemaAdmin.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("revision")) {
                        return CompletableFuture.completedFuture(1L);
                    }
                    calls++;
                    return switch (method.getName()) {
                        case "get" -> registry.resolve((int) arguments[0]).thenApply(ResolvedSchema::schema);
                        case "idOf" ->
                            CompletableFuture.completedFuture((int) ((UUID) arguments[0]).getLeastSignificantBits());
                        case "subjectsOf" -> CompletableFuture.completedFuture(List.of("counts-value"));
                        default -> method.invoke(registry, arguments);
                    };
                });
    }
}
