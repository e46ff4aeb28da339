package io.thalweg.cli.payload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.schema.ResolvedSchema;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.testing.FakeSchemas;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SchemaLookupTest {
    private static final byte[] ONE = HexFormat.of().parseHex("000000000102");

    private final FakeSchemas registry = new FakeSchemas();
    private final List<String> notes = new ArrayList<>();
    private long nanos;
    private int calls;
    private int revisionCalls;
    private long revision = 1;
    private boolean hasQuorum = true;

    private interface TopicLookup {
        @Nullable
        String decode(byte[] bytes);
    }

    private TopicLookup lookup(String topic, boolean required) {
        var lookup = new SchemaLookup(admin(), "value", required, notes::add, () -> nanos);
        return bytes -> lookup.decode(bytes, () -> List.of(topic));
    }

    /** Like a broker, it needs a quorum for lists, and always knows its revision. */
    private SchemaAdmin admin() {
        registry.register("counts-value", new SchemaDefinition(SchemaType.AVRO, "\"int\""))
                .join();
        return (SchemaAdmin) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SchemaAdmin.class}, (proxy, method, arguments) -> {
                    String name = method.getName();
                    if (name.equals("revision")) {
                        revisionCalls++;
                        return CompletableFuture.completedFuture(revision);
                    }
                    calls++;
                    if (!hasQuorum && List.of("versions", "subjectsOf").contains(name)) {
                        return CompletableFuture.failedFuture(
                                ThalwegException.of(ErrorReason.NO_METADATA_QUORUM, "no quorum"));
                    }
                    return switch (name) {
                        case "get" -> registry.resolve((int) arguments[0]).thenApply(ResolvedSchema::schema);
                        case "subjectsOf" -> CompletableFuture.completedFuture(List.of("counts-value"));
                        default -> method.invoke(registry, arguments);
                    };
                });
    }

    @Test
    void shouldNotMistakeALongForDataOfAnotherSubject() {
        byte[] number = HexFormat.of().parseHex("0000000001808001");

        assertThat(lookup("ids", false).decode(number)).isNull();
        assertThat(lookup("ids", false).decode(ONE)).isNull();
        assertThat(lookup("ids", true).decode(number)).isEqualTo("8192");
        assertThat(lookup("counts", false).decode(number)).isEqualTo("8192");
    }

    @ParameterizedTest
    @ValueSource(ints = {Long.BYTES, 16})
    void shouldLimitLookupsForOtherBinaryData(int length) {
        TopicLookup lookup = lookup("counts", false);

        for (int id = 2; id < 10_000; id++) {
            assertThat(lookup.decode(ByteBuffer.allocate(length).putInt(1, id).array()))
                    .isNull();
        }

        assertThat(lookup.decode(ONE)).isEqualTo("1");
        assertThat(calls).isLessThanOrEqualTo(SchemaLookup.MAX_MISSES + 2);
        assertThat(revisionCalls).isOne();
        assertThat(notes).isEmpty();
    }

    @Test
    void shouldFailDuringAnOutageOfAnEmptyRegistryOnlyIfSchemasAreRequired() {
        TopicLookup optional = lookup("counts", false);
        TopicLookup required = lookup("counts", true);
        revision = 0;
        registry.available(false);

        assertThatThrownBy(() -> required.decode(ONE)).isInstanceOf(ThalwegException.class);
        assertThat(optional.decode(ONE)).isNull();
        assertThat(notes).isEmpty();

        registry.available(true);
        assertThat(optional.decode(ONE)).isNull();
        revision = 1;
        nanos += SchemaLookup.RETRY_NANOS;
        assertThat(optional.decode(ONE)).isEqualTo("1");
    }

    @Test
    void shouldDecodeTheTopicsSubjectWithoutAQuorum() {
        hasQuorum = false;

        assertThat(lookup("counts", false).decode(ONE)).isEqualTo("1");
        assertThatThrownBy(() -> lookup("ids", false).decode(ONE)).isInstanceOf(ThalwegException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {Long.BYTES, 16})
    void shouldKeepPrintingOtherBinaryDataThroughAnOutage(int length) {
        byte[] other = ByteBuffer.allocate(length).putInt(1, 7).array();
        TopicLookup lookup = lookup("ids", false);
        assertThat(lookup.decode(other)).isNull();

        registry.available(false);
        nanos += SchemaLookup.RETRY_NANOS;

        assertThat(lookup.decode(other)).isNull();
    }
}
