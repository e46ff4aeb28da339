package io.thalweg.broker.schema;

import static io.thalweg.broker.schema.SchemaFormat.AVRO;
import static io.thalweg.broker.schema.TestSchemas.CHECKER;
import static io.thalweg.broker.schema.TestSchemas.parse;
import static io.thalweg.broker.schema.TestSchemas.problems;
import static io.thalweg.broker.schema.TestSchemas.record;
import static io.thalweg.broker.schema.TestSchemas.source;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.schema.format.Incompatibility;
import io.thalweg.broker.schema.format.ParsedSchema;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AvroSchemaTest {

    @Test
    void shouldIdentifyASchemaByItsReprintedText() {
        assertThat(parse(AVRO, "{ 'type': 'string' } // comment").text()).isEqualTo("\"string\"");
        assertThat(parse(AVRO, "{'fields':[],'namespace':'a','name':'R','type':'record'}")
                        .text())
                .isEqualTo(parse(AVRO, record("a.R", "")).text());
        assertThat(Stream.of("'int'", "'int','default':1", "'int','doc':'x'", "{'type':'int','logicalType':'date'}")
                        .map(type -> parse(AVRO, record("R", "{'name':'a','type':" + type + "}"))
                                .normalized()))
                .doesNotHaveDuplicates();
    }

    @Test
    void shouldNormalizeTheOrderOfProperties() {
        ParsedSchema schema = parse(AVRO, "{'type':'int','b':1,'a':2}");

        assertThat(schema.normalized())
                .isNotEqualTo(schema.text())
                .isEqualTo(parse(AVRO, "{'type':'int','a':2,'b':1}").text());
    }

    @Test
    void shouldAcceptWhatEarlierAvroVersionsAccepted() {
        String fields = "{'name':'a','type':'string','default':null},{'name':'b','type':['null',{'type':'R'}]}";

        assertThat(parse(AVRO, record("my-server.R", fields)).text()).contains("my-server", "[\"null\",\"R\"]");
    }

    @Test
    void shouldCheckReferencedTypesWithoutPrintingThem() {
        String order = record("Order", "{'name':'price','type':['null','a.Money']}");
        List<ParsedSchema> versions = Stream.of("", "{'name':'unit','type':'int'}")
                .map(fields -> source(AVRO, order, Map.of("a.Money", source(AVRO, record("a.Money", fields)))))
                .map(CHECKER::parse)
                .toList();

        assertThat(versions.get(1).text()).isEqualTo(order.replace('\'', '"'));
        assertThat(CHECKER.check(versions.get(0), versions.get(1))).isEmpty();
        assertThat(CHECKER.check(versions.get(1), versions.get(0)))
                .extracting(Incompatibility::field)
                .containsExactly("Order.price.unit");
        assertThatThrownBy(() -> parse(AVRO, order)).hasMessageContaining("'a.Money' is not defined");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'name':'b','type':'int','default':1               | ok
            'name':'b','type':['int','null'],'default':null   | ok
            'name':'b','type':'long','aliases':['a']          | ok
            'name':'b','type':'int'                           | R.b: the writer lacks this field, and the reader has no
            'name':'b','type':'int','default':null            | default does not have the field's type
            'name':'a','type':'string'                        | R.a: the reader's type string cannot read
            'name':'a','type':['null','string']               | R.a: the reader's union lacks the writer's type int
            'name':'a','type':'int','aliases':['z']           | R.a: the field's name and aliases match several
            """)
    void shouldNameTheFieldAndTheReason(String field, String expected) {
        String writer = record("R", "{'name':'a','type':'int'},{'name':'z','type':'int'}");

        assertThat(problems(AVRO, record("R", "{" + field + "}"), writer)).contains(expected);
    }

    @Test
    void shouldRejectALogicalTypeThatChangesTheValues() {
        String millis = "['null',{'type':'long','logicalType':'timestamp-millis'}]";
        String decimal = "{'type':'bytes','logicalType':'decimal','precision':8,'scale':2}";

        assertThat(problems(AVRO, millis.replace("millis", "micros"), millis)).contains("millis as timestamp-micros");
        assertThat(problems(AVRO, decimal.replace('2', '3'), decimal)).contains("scale 2", "scale 3");
        assertThat(problems(AVRO, decimal.replace('8', '7'), decimal)).contains("precision 7");
        assertThat(problems(AVRO, decimal.replace("2", "'4'"), decimal)).contains("scale 4");
        assertThat(problems(AVRO, decimal.replace('8', '1'), decimal)).contains("invalid");
        assertThat(problems(AVRO, decimal.replace('8', '9'), decimal)).isEqualTo("ok");
        assertThat(problems(AVRO, millis, "'long'")).isEqualTo("ok");
    }

    @Test
    void shouldAgreeWithTheCheckerOfAvro() {
        List<String> texts = Stream.of(
                        "'int'",
                        "'long'",
                        "'double'",
                        "'string'",
                        "'bytes'",
                        "{'type':'fixed','name':'F','size':1}",
                        "{'type':'fixed','name':'F','size':2}",
                        "{'type':'enum','name':'E','symbols':['A']}",
                        "{'type':'enum','name':'E','symbols':['A','B']}",
                        "{'type':'enum','name':'G','symbols':['A'],'default':'A','aliases':['E']}",
                        record("R", ""),
                        record("S", ""),
                        record("x.R", "{'name':'next','type':['null','R']}"))
                .flatMap(type -> Stream.of(
                        type,
                        "['null'," + type + "]",
                        "{'type':'array','items':" + type + "}",
                        "{'type':'map','values':" + type + "}",
                        record("Outer", "{'name':'a','type':" + type + "}")))
                .toList();
        List<ParsedSchema> ours = texts.stream().map(text -> parse(AVRO, text)).toList();
        List<Schema> theirs = ours.stream()
                .map(schema -> new Schema.Parser().parse(schema.text()))
                .toList();

        for (int reader = 0; reader < texts.size(); reader++) {
            for (int writer = 0; writer < texts.size(); writer++) {
                var expected =
                        SchemaCompatibility.checkReaderWriterCompatibility(theirs.get(reader), theirs.get(writer));
                assertThat(CHECKER.check(ours.get(reader), ours.get(writer)).isEmpty())
                        .as("%s reads %s", texts.get(reader), texts.get(writer))
                        .isEqualTo(expected.getResult().getIncompatibilities().isEmpty());
            }
        }
    }

    @Test
    @Timeout(15)
    void shouldCompareTheLargestEnumQuickly() {
        String symbols = IntStream.range(0, 55_000)
                .mapToObj(index -> "'s" + index + "'")
                .collect(Collectors.joining(",", "{'type':'enum','name':'E','symbols':[", "]}"));

        assertThat(problems(AVRO, symbols, symbols.replace("'s7'", "'other'"))).contains("lacks the symbols [other]");
    }

    @ParameterizedTest
    @ValueSource(ints = {300, 3_000})
    void shouldTakeLinearTimeForTypesThatAreUsedRepeatedly(int types) {
        String chain = IntStream.range(0, types)
                .mapToObj(index -> record(
                        "T" + (index + 1), "{'name':'a','type':'T%1$d'},{'name':'b','type':'T%1$d'}".formatted(index)))
                .collect(Collectors.joining(",", ",", "]"));
        AtomicLong steps = new AtomicLong();
        SchemaChecker checker =
                new SchemaChecker(() -> assertThat(steps.incrementAndGet()).isLessThan(20L * types));

        assertThat(checker.check(
                        checker.parse(source(AVRO, "[" + record("T0", "{'name':'x','type':'int'}") + chain)),
                        checker.parse(source(AVRO, "[" + record("T0", "") + chain))))
                .hasSize(1);
    }
}
