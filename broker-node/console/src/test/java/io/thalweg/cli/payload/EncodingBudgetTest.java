package io.thalweg.cli.payload;

import static io.thalweg.cli.payload.PayloadCodecTest.codec;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.schema.SchemaType;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each costly input is small enough to end without a budget, so that a missing check fails instead of hanging. */
final class EncodingBudgetTest {
    private static final int STEPS = 1_000;

    @Test
    void shouldEncodeAnOrdinaryDocumentAsWithoutABudget() {
        PayloadCodec codec = codec(SchemaType.AVRO, PayloadCodecTest.AVRO, null);
        byte[] json = PayloadCodecTest.ORDER.getBytes(UTF_8);

        assertThat(codec.encode(json, new EncodingBudget(STEPS))).isEqualTo(codec.encode(json));
    }

    @Test
    void shouldStopAPatternThatBacktracks() {
        assertStopped(SchemaType.JSON, "{\"pattern\":\"a*a*a*a*b\"}", "\"" + "a".repeat(60) + "\"");
    }

    @Test
    void shouldStopReferencesThatMultiply() {
        String levels = IntStream.range(0, 12)
                .mapToObj(level ->
                        "\"d%d\":{\"allOf\":[{\"$ref\":\"#/definitions/d%d\"},{\"$ref\":\"#/definitions/d%<d\"}]}"
                                .formatted(level, level + 1))
                .collect(Collectors.joining(","));

        assertStopped(
                SchemaType.JSON, "{\"$ref\":\"#/definitions/d0\",\"definitions\":{" + levels + ",\"d12\":{}}}", "1");
    }

    @Test
    void shouldStopDefaultsAndDecimalsThatExpand() {
        assertStopped(SchemaType.AVRO, """
                {"type":"array","items":{"type":"record","name":"R","fields":[
                  {"name":"text","type":"string","default":"%s"}]}}""".formatted("x".repeat(10_000)), "[{},{},{}]");
        assertStopped(SchemaType.AVRO, """
                {"type":"bytes","logicalType":"decimal","precision":2000,"scale":1999}""", "1");
    }

    /** Nulls have no bytes, so only the default's own measure can stop it. */
    @Test
    void shouldStopNestedDefaultsBeforeTheyAreBuilt() {
        String type = """
                {"type":"record","name":"R0","fields":[{"name":"a","type":"null","default":null}]}""";
        for (int level = 1; level <= 12; level++) {
            type = """
                    {"type":"record","name":"R%d","fields":[
                      {"name":"a","type":%s,"default":{}},{"name":"b","type":"R%d","default":{}}]}""".formatted(level, type, level - 1);
        }

        assertStopped(SchemaType.AVRO, type, "{}");
        assertStopped(SchemaType.AVRO, """
                {"type":"record","name":"R","fields":[
                  {"name":"a","type":{"type":"fixed","name":"F","size":5000},"default":""}]}""", "{}");
    }

    @Test
    void shouldRefuseADefaultThatContainsItselfButNotARecursiveType() {
        String schema = """
                {"type":"record","name":"R","fields":[{"name":"next","type":%s,"default":%s}]}""";
        PayloadCodec endless = codec(SchemaType.AVRO, schema.formatted("\"R\"", "{}"), null);
        PayloadCodec list = codec(SchemaType.AVRO, schema.formatted("[\"null\",\"R\"]", "null"), null);
        byte[] json = "{}".getBytes(UTF_8);

        assertThatThrownBy(() -> endless.encode(json)).hasMessageContaining("nested too deeply");
        assertThat(list.encode(json, new EncodingBudget(STEPS))).hasSize(PayloadCodec.HEADER_BYTES + 1);
    }

    @Test
    void shouldStopUnionsThatRememberLongFailures() {
        assertStopped(SchemaType.AVRO, """
                {"type":"array","items":[{"type":"record","name":"A","fields":[{"name":"%s","type":"int"}]},
                  {"type":"record","name":"B","fields":[]}]}""".formatted("x".repeat(10_000)), "[{},{},{}]");
    }

    @Test
    void shouldStopManyEmptyMessagesWithManyOptionalFields() {
        String fields = IntStream.rangeClosed(2, 500)
                .mapToObj(number -> "optional bool f%d = %<d;".formatted(number))
                .collect(Collectors.joining());

        assertStopped(
                SchemaType.PROTOBUF,
                "syntax = \"proto3\"; message M { repeated M all = 1; " + fields + " }",
                "{\"all\":[" + "{},".repeat(99) + "{}]}");
    }

    private static void assertStopped(SchemaType type, String schema, String json) {
        PayloadCodec codec = codec(type, schema, null);

        assertThatThrownBy(() -> codec.encode(json.getBytes(UTF_8), new EncodingBudget(STEPS)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("too much work");
    }
}
