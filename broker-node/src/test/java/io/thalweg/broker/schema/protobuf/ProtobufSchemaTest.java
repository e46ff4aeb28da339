package io.thalweg.broker.schema.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.type.Money;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProtobufSchemaTest {

    static final String PROTO3 = "syntax = 'proto3';";

    static ParsedSchema parse(String text) {
        return parse(text, Map.of());
    }

    static ParsedSchema parse(String text, Map<String, String> references) {
        return ProtobufSchema.parse(text, references, () -> {});
    }

    static String resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(ProtobufSchemaTest.class.getResourceAsStream("/" + name), name)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    static FileDescriptorProto compiledByProtoc(String name) throws IOException {
        return FileDescriptorSet.parseFrom(decode(resource("schema/protobuf/" + name + ".base64")))
                .getFile(0);
    }

    private static byte[] decode(String base64) {
        return Base64.getMimeDecoder().decode(base64);
    }

    private static String base64(FileDescriptorProto file) {
        return Base64.getEncoder().encodeToString(file.toByteArray());
    }

    @ParameterizedTest
    @ValueSource(strings = {"legacy", "orders"})
    void shouldAgreeWithProtocInBothDirections(String name) throws IOException {
        FileDescriptorProto expected = compiledByProtoc(name);

        String stored = parse(resource("schema/protobuf/" + name + ".proto")).text();

        assertThat(parse(base64(expected)).text()).isEqualTo(stored);
        var entriesLast = expected.toBuilder().setName("default");
        for (DescriptorProto.Builder message : entriesLast.getMessageTypeBuilderList()) {
            List<DescriptorProto> nested = message.getNestedTypeList().stream()
                    .sorted(Comparator.comparing(type -> type.getOptions().getMapEntry()))
                    .toList();
            message.clearNestedType().addAllNestedType(nested);
        }
        assertThat(FileDescriptorProto.parseFrom(decode(parse(stored).serialized())))
                .isEqualTo(expected.toBuilder().setName("default").build());
        assertThat(FileDescriptorProto.parseFrom(
                        decode(SerializedForm.positional(parse(stored).serialized()))))
                .isEqualTo(entriesLast.build());
    }

    /** Older serializers register these files. Google's jars contain both their sources and protoc's output. */
    @Test
    void shouldAcceptGooglesFilesInBothForms() throws Exception {
        for (FileDescriptor file : BuiltInProtos.GOOGLE.values()) {
            String fromText = parse(source(file)).text();

            // protoc omits the options of extension ranges from generated code.
            assertThat(parse(base64(file.toProto())).text())
                    .isEqualTo(fromText.replaceAll("(extensions [\\w ]+) \\[.*;", "$1;"));
        }
    }

    /** Reads from the jar of the generated class, because other jars contain older copies. */
    private static String source(FileDescriptor file) throws Exception {
        Class<?> generated = file.getPackage().equals("google.type") ? Money.class : FileDescriptorProto.class;
        try (FileSystem jar = FileSystems.newFileSystem(Path.of(
                generated.getProtectionDomain().getCodeSource().getLocation().toURI()))) {
            return Files.readString(jar.getPath(file.getName()));
        }
    }

    @Test
    void shouldKeepTheLayoutOnWhichIdsDepend() {
        assertThat(parse(
                                PROTO3
                                        + "package p; /* note */ message A{map<string,A>m=2[deprecated=true];oneof o{E e=1;}} enum E{Z=0;}")
                        .text())
                .isEqualTo("""
                        syntax = "proto3";
                        package p;

                        message A {
                          map<string, .p.A> m = 2 [deprecated = true];
                          oneof o {
                            .p.E e = 1;
                          }
                        }

                        enum E {
                          Z = 0;
                        }
                        """);
    }

    @Test
    void shouldNormalizeWithoutChangingMessageIndexesOrDefaults() throws IOException {
        ParsedSchema first = parse(PROTO3 + "message A { map<bool, A> a = 1; map<bool, A> b = 2; }");
        ParsedSchema second = parse(PROTO3 + "message A { map<bool, A> b = 2; map<bool, A> a = 1; }");
        String orders = parse(resource("schema/protobuf/orders.proto")).normalized();

        assertThat(second.normalized()).isEqualTo(first.normalized()).isNotEqualTo(second.text());
        assertThat(parse("enum E { B = 2; C = 3; A = 1; }").normalized()).containsSubsequence("B", "A", "C");
        assertThat(FileDescriptorProto.parseFrom(
                                decode(SerializedForm.positional(parse(orders).serialized())))
                        .getMessageType(1)
                        .getNestedTypeList())
                .extracting(DescriptorProto::getName)
                .containsExactly("Line", "Note", "Last", "History2ndEntry", "LinesBySkuEntry");
    }

    @Test
    void shouldPrintAnExplicitEntryAsAMapUnlessAMessageFollows() {
        String start = PROTO3 + "message A { repeated MEntry m = 1;"
                + " message MEntry { option map_entry = true; string key = 1; int32 value = 2; }";

        assertThat(parse(start + "}").text())
                .isEqualTo(parse(PROTO3 + "message A { map<string, int32> m = 1; }")
                        .text());
        assertThat(parse(start + "message B {} }").text()).containsSubsequence("message MEntry", "message B");
    }

    @Test
    void shouldResolveReferencesInEitherFormAndBuiltInFiles() {
        String price = PROTO3 + "import 'confluent/types/decimal.proto'; import 'confluent/meta.proto'; message Price {"
                + " confluent.type.Decimal d = 1 [(confluent.field_meta) = {params: [{value: '2', key: 'scale'}]}]; }";

        var schema = (ProtobufSchema) parse(
                PROTO3 + "import 'price.proto'; message A { Price p = 1; }",
                Map.of("price.proto", parse(price).serialized()));

        assertThat(parse(price).text()).contains("(confluent.field_meta) = {params: {key: \"scale\", value: \"2\"}}");
        assertThat(schema.descriptor()
                        .getMessageType(0)
                        .getField(0)
                        .getMessageType()
                        .getField(0)
                        .getMessageType()
                        .getFields())
                .extracting(field -> field.getNumber() + " " + field.getName())
                .containsExactly("1 value", "2 precision", "3 scale");
    }

    @Test
    void shouldAddMissingImportsOfGooglesTypes() {
        String message = "message A { map<string, google.protobuf.Duration> a = 1; }";

        assertThat(parse(PROTO3 + message).text())
                .isEqualTo(parse(PROTO3 + "import 'google/protobuf/duration.proto';" + message)
                        .text());
    }

    @Test
    void shouldAcceptRelativeNamesAndEmptyListsInAnOption() {
        assertThat(parse("""
                package p; import 'google/protobuf/descriptor.proto';
                message O { repeated int32 own = 1; extensions 5 to 9; }
                extend O { repeated int32 rep = 5; }
                extend google.protobuf.MessageOptions { optional O o = 5000; }
                message A { option (o) = {[rep]: [] own: [1]}; }
                message B { option (o) = {own: [], [rep]: [2]}; }""").text()).contains("(p.o) = {own: 1}", "(p.o) = {[p.rep]: 2}");
    }

    @Test
    void shouldKeepACustomOptionWhoseDefinitionIsNotImported() {
        ParsedSchema schema = parse(PROTO3 + "message A { int32 a = 1 [(x.y).z = {tags: ['PII'] n: 1}]; }");

        assertThat(parse(schema.serialized()).text()).contains("[(x.y).z = {tags: [\"PII\"], n: 1}]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            message A { int32 a = 1 }                  | expected ';'
            message A { B b = 1; }                     | A.b: the type B is neither defined nor imported
            message A { int32 a = 1; int32 b = 1; }    | A.b: Field number 1 has already been used
            message A { reserved 1 to 3; bool a = 3; } | A.a: the field's number is reserved
            message A { reserved 'a'; bool a = 3; }    | A.a: the field's name is reserved
            message A { bool a = 536870912; }          | the highest field number
            message A { int32 a = 1 [default = 2]; }   | does not allow default values
            message A { int32 a = 1 [pakced = true]; } | A.a: the option pakced is invalid
            message A { map<float, A> a = 1; }         | a map key must be
            message A { repeated group G = 1 {} }      | groups are not supported
            message A { oneof o { group G = 1 {} } }   | groups are not supported
            enum E { A = 1; }                          | must be 0
            message A {} /* open                       | unterminated comment
            import 'loop.proto';                       | 'loop.proto' imports itself
            import 'schema/protobuf/orders.proto';     | neither built in nor a reference
            import 'src/test/resources/schema/protobuf/orders.proto'; | neither built in nor a reference
            """)
    void shouldRejectWithTheCause(String text, String message) {
        assertThatThrownBy(() -> parse(PROTO3 + text, Map.of("loop.proto", "import 'loop.proto';")))
                .isInstanceOf(SchemaException.class)
                .hasMessageContaining(message);
    }

    @Test
    void shouldRejectEditionsAndOtherData() {
        assertRejected("edition = '2023';", "edition");
        assertRejected(
                base64(FileDescriptorProto.newBuilder().setSyntax("editions").build()), "editions");
        assertRejected("nonsense", "neither Protobuf text nor");
    }

    @Test
    @Timeout(30)
    void shouldBoundTheCostOfLargeInput() {
        assertThat(parse("message A {".repeat(64) + "}".repeat(64)).text()).contains("message A");
        assertThat(parse("//x\n".repeat(120_000) + "message A {}").text()).contains("message A");
        assertThat(parse("option go_package = '" + "a\\n".repeat(20_000) + "';").text())
                .contains("a\\n");
        assertRejected("message A {".repeat(65) + "}".repeat(65), "64 levels");
        assertRejected("option (a) = " + "[".repeat(100_000), "64 levels");
        assertRejected("option (a)" + ".b".repeat(100) + " = 1;", "64 levels");
        assertRejected("message A {}".repeat(5_001), "top-level declarations");
        assertRejected("package " + "p".repeat(513) + ";", "512 characters");
        assertRejected("option (a) = 1;".repeat(10_000), "options exceed");
        assertRejected("message A { optional int64 a = 1 [default = " + "9".repeat(500_000) + "]; }", "512 characters");
    }

    private static void assertRejected(String text, String message) {
        assertThatThrownBy(() -> parse(text))
                .isInstanceOf(SchemaException.class)
                .hasMessageContaining(message);
    }
}
