package io.thalweg.broker.schema.protobuf;

import static io.thalweg.broker.schema.protobuf.ProtobufSchemaTest.PROTO3;
import static io.thalweg.broker.schema.protobuf.ProtobufSchemaTest.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.schema.format.Incompatibility;
import io.thalweg.broker.schema.format.ParsedSchema;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProtobufCompatibilityTest {

    /** The columns are the writer's fields, the reader's fields, and the start of the only problem. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            int32 a = 1;             | string b = 2;               |
            int32 a = 1;             | optional uint64 b = 1;      |
            int32 a = 1;             | E a = 1; enum E { Z = 0; }  |
            string a = 1;            | repeated bytes a = 1;       |
            fixed32 a = 1;           | sfixed32 a = 1;             |
            M a = 1;                 | repeated M a = 1; message N {} |
            optional int32 a = 1;    | int32 a = 1;                |
            map<bool, M> a = 1;      | map<bool, M> b = 1;         |
            map<bool, M> a = 1;      | reserved 1;                 |
            M a = 1;                 | oneof o { M a = 1; M b = 2; } |
            oneof o { M a = 1; M b = 2; } | oneof p { M a = 1; M b = 2; M c = 3; } |
            required bool a = 1;     | optional bool a = 1;        |
            int32 a = 1;             | sint32 a = 1;               | M.a: field 1 is sint32 in the reader, but int32
            float a = 1;             | double a = 1;               | M.a: field 1 is double
            float a = 1;             | fixed32 a = 1;              | M.a: field 1 is fixed32
            bytes a = 1;             | M a = 1;                    | M.a: field 1 is .M
            M a = 1;                 | N a = 1; message N {}       | M.a: field 1 is .M.N
            repeated int32 a = 1;    | int32 a = 1;                | M.a: field 1 is int32 in the reader, but repeated
            repeated M a = 1;        | map<bool, M> a = 1;         | M.a: field 1 is a map
            map<bool, M> a = 1;      | map<bool, bool> a = 1;      | M.AEntry.value: field 2 is bool
            message N {}             | bool a = 1;                 | M.N: the writer has this message
            message N { M a = 1; }   | message N { bool a = 1; }   | M.N.a: field 1 is bool
            optional bool a = 1;     | required bool a = 1;        | M.a: the reader requires
            optional bool a = 1;     | required bool b = 2;        | M.b: the reader requires
            required bool a = 1;     | optional bool b = 2;        | M.a: the writer requires
            oneof o { M a = 1; M b = 2; } | oneof o { M a = 1; }   | M.b: the field is in the writer's oneof
            oneof o { M a = 1; } M b = 2; | oneof o { M a = 1; M b = 2; } | M.b: the writer can set both
            M a = 1; M b = 2;        | oneof o { M a = 1; M b = 2; } | M.b: the writer can set both
            """)
    void shouldApplyTheRules(String writer, String reader, @Nullable String problem) {
        String start = ((writer + reader).contains("required") ? "" : PROTO3) + "message M {";

        List<Incompatibility> problems =
                parse(start + reader + "}").problemsReading(parse(start + writer + "}"), () -> {});

        if (problem == null) {
            assertThat(problems).isEmpty();
        } else {
            assertThat(problems).singleElement().asString().startsWith(problem);
        }
    }

    @Test
    void shouldFindAChangeInAReferencedFile() {
        String text = PROTO3 + "import 'b.proto'; message A { B b = 1; }";
        ParsedSchema writer = parse(text, Map.of("b.proto", PROTO3 + "message B { bool x = 1; } message Unused {}"));
        ParsedSchema reader = parse(text, Map.of("b.proto", PROTO3 + "message B { string x = 1; }"));

        assertThat(reader.problemsReading(writer, () -> {}))
                .extracting(Incompatibility::field)
                .containsExactly("B.x");
    }

    @ParameterizedTest
    @CsvSource({"B, bool x, 0", "B, string x, 1", "B, bool y, 1", "C, bool x, 1"})
    void shouldLetOnlyAnUnchangedImportMoveToAnotherPackage(String name, String field, int problems) {
        String start = PROTO3 + "import 'b.proto'; message A { ";
        ParsedSchema writer =
                parse(start + "p.B b = 1; }", Map.of("b.proto", PROTO3 + "package p; message B { bool x = 1; }"));
        ParsedSchema reader = parse(
                start + "q." + name + " b = 1; }",
                Map.of("b.proto", PROTO3 + "package q; message " + name + " { " + field + " = 1; }"));

        assertThat(reader.problemsReading(writer, () -> {})).hasSize(problems);
    }

    @Test
    void shouldRejectAChangedPackage() {
        assertThat(parse("package a; message M {}").problemsReading(parse("package b; message M {}"), () -> {}))
                .extracting(Incompatibility::field)
                .containsExactly("package");
    }
}
