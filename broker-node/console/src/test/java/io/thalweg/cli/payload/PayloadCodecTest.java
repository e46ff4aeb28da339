package io.thalweg.cli.payload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.schema.ResolvedSchema;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.schema.SchemaVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.DecoderFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PayloadCodecTest {
    static final String AVRO = """
            {"type":"record","name":"Order","fields":[
              {"name":"id","type":"long"},
              {"name":"note","type":["null","string"],"default":null},
              {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":22,"scale":2}},
              {"name":"day","type":{"type":"int","logicalType":"date"}},
              {"name":"at","type":{"type":"long","logicalType":"timestamp-micros"}},
              {"name":"state","type":{"type":"enum","name":"State","symbols":["NEW","PAID"]},"default":"PAID"},
              {"name":"hash","type":{"type":"fixed","name":"Hash","size":2}},
              {"name":"rates","type":{"type":"map","values":{"type":"array","items":["float","boolean"]}}},
              {"name":"next","type":["null","Order"],"default":null}]}""";
    static final String ORDER = """
            {"id":9007199254740993,"note":"größer","price":-12345678901234567890.50,"day":"2026-01-02",\
            "at":"1969-12-31T23:59:59.999999Z","state":"PAID","hash":"AP8=","rates":{"a":[0.1,true,"NaN"]},\
            "next":null}""";
    static final String PROTOBUF = """
            syntax = "proto3";
            package shop;
            import "google/protobuf/timestamp.proto";
            message A { int32 item_count = 1; google.protobuf.Timestamp at = 2; }
            message B { map<string, int32> counts = 1; message C { string text = 1; } }""";

    static PayloadCodec codec(SchemaType type, String text, @Nullable String message) {
        return new PayloadCodec(new ResolvedSchema(7, new SchemaDefinition(type, text), List.of()), message);
    }

    @Test
    void shouldWriteAvroThatTheLibraryReadsAndPrintItUnchanged() throws IOException {
        PayloadCodec codec = codec(SchemaType.AVRO, AVRO, null);

        byte[] bytes = codec.encode(ORDER.getBytes(UTF_8));

        var read = new GenericDatumReader<GenericData.Record>(new Schema.Parser().parse(AVRO))
                .read(null, DecoderFactory.get().binaryDecoder(bytes, 5, bytes.length - 5, null));
        assertThat(List.of(read.get("id"), read.get("day"), read.get("at")))
                .containsExactly(9007199254740993L, 20455, -1L);
        assertThat(codec.decode(bytes, Assertions::fail)).isEqualTo(ORDER);
        String wrappedAndDefault =
                ORDER.replace("\"größer\"", "{\"string\":\"größer\"}").replace("\"state\":\"PAID\",", "");
        assertThat(codec.encode(wrappedAndDefault.getBytes(UTF_8))).isEqualTo(bytes);
        assertThat(encode(codec(SchemaType.AVRO, "\"bytes\"", null), "\"AP8=\""))
                .isEqualTo("00ff");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            9007199254740993 | 1.5                  | $.id must have the type long
            9007199254740993 | 99999999999999999999 | $.id is not a valid long
            "note"           | "nose"               | $.nose is not a field
            "größer"         | 1                    | $.note must have the type null or string
            .50              | .505                 | $.price is not a valid decimal
            .50              | e999999999           | $.price is not a valid decimal
            999Z             | 9999Z                | $.at is not a valid timestamp-micros
            PAID             | LOST                 | [NEW, PAID]
            AP8=             | AA==                 | must have 2 bytes
            0.1              | 1e50                 | $.rates.a[0]
            null}            | {}}                  | $.next.id is missing
            null}            | null}}               | not JSON
            """)
    void shouldNameTheAvroFieldThatDoesNotMatch(String valid, String invalid, String message) {
        assertThatThrownBy(() -> encode(codec(SchemaType.AVRO, AVRO, null), ORDER.replace(valid, invalid)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void shouldRejectAvroThatExpandsWithoutLimit() {
        PayloadCodec nulls = codec(SchemaType.AVRO, "{\"type\":\"array\",\"items\":\"null\"}", null);
        PayloadCodec chain = codec(SchemaType.AVRO, """
                {"type":"record","name":"N","fields":[{"name":"n","type":["null","N"]}]}""", null);

        assertThatThrownBy(() -> decode(nulls, "80897a00")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> decode(chain, "02".repeat(100_000))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void shouldWriteZigzagMessageIndexesAndReadEveryClientsEncoding() {
        PayloadCodec first = codec(SchemaType.PROTOBUF, PROTOBUF, null);

        assertThat(encode(first, "{\"itemCount\":7}")).isEqualTo("000807");
        assertThat(encode(codec(SchemaType.PROTOBUF, PROTOBUF, "B.C"), "{\"text\":\"<\"}"))
                .isEqualTo("0402000a013c");
        assertThat(List.of("000807", "0807")).map(hex -> decode(first, hex)).containsOnly("{\"item_count\":7}");
        assertThat(List.of("0402000a013c", "0201000a013c"))
                .map(hex -> decode(first, hex))
                .containsOnly("{\"text\":\"<\"}");
        assertThatThrownBy(() -> decode(first, "007807")).hasMessageContaining("no field of shop.A");
        assertThatThrownBy(() -> codec(SchemaType.PROTOBUF, PROTOBUF, "D")).hasMessageContaining("shop.B.C");
    }

    @Test
    void shouldCountDeclaredMapEntriesAndReportRecordsThatMayHaveSkippedThem() {
        PayloadCodec codec = codec(SchemaType.PROTOBUF, """
                syntax = "proto3";
                message E { repeated MEntry m = 1;
                  message MEntry { option map_entry = true; string key = 1; string value = 2; }
                  message Credit { int32 credit = 1; } message Debit { int32 debit = 1; }
                  message Note { string note = 1; } }""", "E.Credit");
        List<String> notes = new ArrayList<>();

        assertThat(encode(codec, "{\"credit\":5}")).isEqualTo("0400020805");
        assertThat(codec.decode(codec.encode("{\"credit\":5}".getBytes(UTF_8)), notes::add))
                .isEqualTo("{\"credit\":5}");
        assertThat(notes).singleElement().asString().contains("E.Credit is ambiguous: it is E.Debit");
        assertThat(List.of("0400040805", "0400000805", "0400040a0161"))
                .map(hex -> decode(codec, hex))
                .containsExactly("{\"debit\":5}", "{\"credit\":5}", "{\"note\":\"a\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ["double","long"]                   | 9007199254740993 | 9007199254740993
            ["int","long"]                      | {"long":5}       | {"long":5}
            ["int","long"]                      | {"int":5}        | 5
            ["bytes","string"]                  | "text"           | "text"
            ["bytes","string"]                  | {"bytes":"text"} | {"bytes":"text"}
            ["long",{"type":"map","values":"long"}] | {"long":5}   | {"long":5}
            "long"                              | 1200.0           | 1200
            {"type":"long","logicalType":"local-timestamp-millis"} | "1970-01-01T00:00:01" | 1000
            {"type":"bytes","logicalType":"decimal","precision":9,"scale":8} | "0" | 0.00000000
            """)
    void shouldKeepAvroValuesAndNameOnlyAmbiguousBranches(String schema, String input, String printed) {
        PayloadCodec codec = codec(SchemaType.AVRO, schema, null);

        assertThat(decode(codec, encode(codec, input))).isEqualTo(printed);
    }

    @Test
    void shouldRejectTextThatAvroWouldChange() {
        PayloadCodec uuid = codec(SchemaType.AVRO, "{\"type\":\"string\",\"logicalType\":\"uuid\"}", null);

        assertThatThrownBy(() -> encode(uuid, "\"11111111-2222-4333-8444-55555555555\""))
                .hasMessageContaining("8-4-4-4-12");
        assertThatThrownBy(() -> encode(codec(SchemaType.AVRO, "\"string\"", null), "\"\\ud800\""))
                .hasMessageContaining("surrogate");
        assertThatThrownBy(() -> encode(codec(SchemaType.PROTOBUF, PROTOBUF, "B.C"), "{\"text\":\"\\ud800\"}"))
                .hasMessageContaining("surrogate");
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldNotTryEveryCombinationOfNestedUnions() {
        PayloadCodec codec = codec(SchemaType.AVRO, """
                {"type":"record","name":"A","fields":[{"name":"n","type":["A",
                  {"type":"record","name":"B","fields":[{"name":"n","type":["A","B"]}]}]}]}""", null);

        assertThatThrownBy(() -> encode(codec, "{\"n\":".repeat(60) + 1 + "}".repeat(60)))
                .hasMessageContaining("A or B");
        assertThatThrownBy(() -> decode(codec, "02".repeat(100_000))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void shouldReportRecordsThatMayHaveCountedAnUndeclaredEntry() {
        var schema = new ResolvedSchema(7, new SchemaDefinition(SchemaType.PROTOBUF, """
                syntax = "proto3";
                message E { map<string, string> m = 1;
                  message Credit { int32 credit = 1; } message Debit { int32 debit = 1; } }"""), List.of());
        var codec = new PayloadCodec(schema, null);
        List<String> notes = new ArrayList<>();

        assertThat(codec.decode(HexFormat.of().parseHex("00000000070400020805"), notes::add))
                .contains("debit");
        assertThat(notes).singleElement().asString().contains("E.Debit is ambiguous: it is E.Credit");
        assertThat(decode(codec, "0400040805")).contains("debit");
        assertThat(decode(new PayloadCodec(schema, null, new MessageChoice("E.Credit", Map.of())), "0400020805"))
                .contains("credit");
    }

    @Test
    void shouldValidateJsonByItsDraftAndWithRelativeReferences() {
        var positive = new SchemaDefinition(SchemaType.JSON, "{\"$schema\":\"urn:own\",\"minimum\":1}");
        var pair = new SchemaDefinition(SchemaType.JSON, """
                {"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"own:/a/pair",
                 "prefixItems":[{"$ref":"positive"}]}""", List.of(new SchemaReference("positive", "p", 1)));
        var codec = new PayloadCodec(
                new ResolvedSchema(7, pair, List.of(new SchemaVersion("p", 1, 1, positive, false))), null);

        assertThat(decode(codec, encode(codec, "[1.50, 0]"))).isEqualTo("[1.50,0]");
        assertThatThrownBy(() -> encode(codec, "[0]")).hasMessageContainingAll("/0", "minimum");
        assertThatThrownBy(() -> encode(codec(SchemaType.JSON, "{\"allOf\":[{\"$ref\":\"#\"}]}", null), "1"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static String encode(PayloadCodec codec, String json) {
        return HexFormat.of().formatHex(codec.encode(json.getBytes(UTF_8))).replaceFirst("^0000000007", "");
    }

    private static String decode(PayloadCodec codec, String hex) {
        return codec.decode(HexFormat.of().parseHex("0000000007" + hex), Assertions::fail);
    }
}
