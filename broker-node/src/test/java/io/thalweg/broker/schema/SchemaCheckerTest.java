package io.thalweg.broker.schema;

import static io.thalweg.broker.schema.SchemaFormat.AVRO;
import static io.thalweg.broker.schema.SchemaFormat.JSON;
import static io.thalweg.broker.schema.TestSchemas.CHECKER;
import static io.thalweg.broker.schema.TestSchemas.parse;
import static io.thalweg.broker.schema.TestSchemas.source;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.schema.format.SchemaException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SchemaCheckerTest {

    @Test
    void shouldIgnoreAByteOrderMarkAndLineEndings() {
        for (SchemaFormat format : List.of(AVRO, JSON)) {
            assertThat(parse(format, "\uFEFF{\r\n\t'type': 'string'\r\n}\r\n").text())
                    .isEqualTo(parse(format, "{'type':'string'}").text());
        }
    }

    @Test
    void shouldExplainWhyATextIsRejected() {
        Map<String, String> reasons = Map.of(
                " ",
                "empty",
                "{\n'type' 'string'}",
                "line 2, column 8",
                "{'type':'string'} {}",
                "Invalid JSON",
                "{'type':'string','doc':'" + "é".repeat(300_000) + "'}",
                "the limit is 524288",
                "{'type':'array','items':".repeat(10_000),
                "more than 64 levels");
        for (SchemaFormat format : List.of(AVRO, JSON)) {
            reasons.forEach((text, reason) -> assertThatThrownBy(() -> parse(format, text))
                    .isInstanceOf(SchemaException.class)
                    .hasMessageContaining(reason));
        }
    }

    @Test
    void shouldLimitTheDepthAndSizeOfReferences() {
        assertThat(CHECKER.parse(chain(64, "")).text()).contains("a63");
        assertThatThrownBy(() -> CHECKER.parse(chain(65, ""))).hasMessageContaining("chain of more than 64");
        assertThatThrownBy(() -> CHECKER.parse(chain(5, " ".repeat(400_000)))).hasMessageContaining("in total");
    }

    @Test
    void shouldPreferADirectReferenceToAnIndirectOneOfTheSameName() {
        SchemaSource customer = source(JSON, "{}", Map.of("money", source(JSON, "false")));
        SchemaSource order =
                source(JSON, "{'$ref':'money'}", Map.of("customer", customer, "money", source(JSON, "{}")));

        assertThat(CHECKER.check(CHECKER.parse(order), parse(JSON, "{}"))).isEmpty();
    }

    @Test
    void shouldNotMixFormats() {
        assertThat(CHECKER.check(parse(JSON, "{}"), parse(AVRO, "'int'"))).hasSize(1);
        assertThatThrownBy(() -> CHECKER.parse(source(JSON, "{}", Map.of("a", source(AVRO, "'int'")))))
                .hasMessageContaining("'a' has the format AVRO");
    }

    /** Each schema references the previous one twice, so the number of paths is exponential. */
    private static SchemaSource chain(int length, String padding) {
        SchemaSource schema = source(JSON, "{}");
        for (int index = 0; index < length; index++) {
            schema = source(
                    JSON, "{'$ref':'a" + index + "'}" + padding, Map.of("a" + index, schema, "b" + index, schema));
        }
        return schema;
    }
}
