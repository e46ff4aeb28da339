package io.thalweg.broker.schema;

import static io.thalweg.broker.schema.SchemaFormat.JSON;
import static io.thalweg.broker.schema.TestSchemas.CHECKER;
import static io.thalweg.broker.schema.TestSchemas.parse;
import static io.thalweg.broker.schema.TestSchemas.problems;
import static io.thalweg.broker.schema.TestSchemas.source;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.thalweg.broker.schema.format.Incompatibility;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.json.JsonText;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

final class JsonSchemaTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'type':'integer'                | 'type':'number'                     | type is integer
            'type':'string'                 | 'type':['string','null']            | null or string
            'type':'string'                 | 'oneOf':[{'type':'null'},{'type':'string'}] | writer's is null
            'type':['string','null']        | 'anyOf':[{'type':'null'},{'maxItems':1}] | unrestricted
            'oneOf':[{'const':1}]           | 'oneOf':[{'const':2},{'const':1}]   | lacks the writer's value 2
            'enum':[1.0]                    | 'enum':[1,2]                        | lacks the writer's value 2
            'enum':['a']                    | 'type':'string'                     | 'enum'
            'exclusiveMaximum':5            | 'maximum':5                         | 'exclusiveMaximum' 5
            'minimum':2                     | 'minimum':1                         | 'minimum' 2
            'maxLength':2                   | 'minLength':0                       | no such limit
            'required':['a','b']            | 'required':['a']                    | $.b: the property is 'required'
            'properties':{'a':{'const':1}}  | 'title':'open'                      | "additionalProperties": false
            'additionalProperties':false    | 'title':'open'                      | additionalProperties
            'additionalProperties':false    | 'additionalProperties':false,'properties':{'a':{}} | $.a: only the writer
            'unevaluatedProperties':false   | 'unevaluatedProperties':false,'properties':{'a':{}} | $.a: only the writer
            'items':{'type':'integer'}      | 'items':{'type':'number'}           | $[]: the reader's type
            'items':[{},{'maximum':1}]      | 'items':[{}]                        | $[1]: the reader has 'maximum'
            'allOf':[{'minimum':1}]         | 'allOf':[{'minimum':0}]             | 'minimum' 1
            'multipleOf':0.5                | 'multipleOf':0.25                   | 'multipleOf'
            'not':{'enum':[1,2]}            | 'not':{'const':1}                   | 'not'
            'contains':{},'minContains':2   | 'contains':{}                       | 'minContains'
            'contains':{},'maxContains':1   | 'contains':{},'maxContains':2       | 'maxContains'
            'dependencies':{'a':['b','c']}  | 'dependencies':{'a':['c']}          | 'dependencies'
            'propertyNames':{'maxLength':1} | 'propertyNames':{'maxLength':2}     | 'propertyNames'
            'examples':'a','maximum':1      | 'items':{'examples':{}}             | 'maximum'
            'pattern':'a+'                  | 'description':'any'                 | 'pattern'
            'not':{'const':1},'maximum':1   | 'not':{'const':1,'title':'x'}       | 'maximum'
            """)
    void shouldAllowWideningAndExplainNarrowing(String narrow, String wide, String reason) {
        assertThat(problems(JSON, "{" + wide + "}", "{" + narrow + "}")).isEqualTo("ok");
        assertThat(problems(JSON, "{" + narrow + "}", "{" + wide + "}")).contains(reason);
    }

    @Test
    void shouldRejectANewBranchThatMakesOneOfAmbiguous() {
        assertThat(problems(JSON, "{'oneOf':[{'type':'integer'},{'type':'number'}]}", "{'oneOf':[{'type':'integer'}]}"))
                .contains("several branches");
    }

    @ParameterizedTest
    @ValueSource(strings = {"m.json#/$defs/a%20b", "urn:money#amount", "https://example.com/m.json#amount"})
    void shouldFindAChangeBehindAnUnchangedReference(String address) {
        String order = "{'$id':'https://example.com/o.json','properties':{'next':{'$ref':'#'},'price':{'$ref':'"
                + address + "'}}}";
        List<ParsedSchema> versions = Stream.of("integer", "number")
                .map(type ->
                        source(JSON, "{'$id':'urn:money','$defs':{'a b':{'$anchor':'amount','type':'" + type + "'}}}"))
                .map(money -> CHECKER.parse(source(JSON, order, Map.of("m.json", money))))
                .toList();

        assertThat(CHECKER.check(versions.get(1), versions.get(0))).isEmpty();
        assertThat(CHECKER.check(versions.get(0), versions.get(1)))
                .extracting(Incompatibility::field)
                .containsExactly("$.price");
    }

    @ParameterizedTest
    @ValueSource(strings = {"draft-04", "draft-06", "draft-07", "draft/2019-09", "draft/2020-12"})
    void shouldValidateAgainstTheDeclaredDraft(String draft) {
        String start = "{'$schema':'https://json-schema.org/" + draft + "/schema#','properties':{'a':";
        String deep = start + "{'properties':{'a':".repeat(63) + "{}" + "}}".repeat(64);

        assertThat(problems(JSON, deep, deep.replace("{}", "{'minimum':1}"))).isEqualTo("ok");
        assertThatThrownBy(() -> parse(JSON, start + "{'type':'text'}}}"))
                .hasMessageContainingAll("#/properties/a", draft);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'type':'record','name':'A','fields':[]} | set the schema type to AVRO.
            {'type':'object'                         | expected close marker for Object
            {'required':['a'}                        | expected ']'
            """)
    void shouldExplainCommonMistakes(String text, String ending) {
        assertThatThrownBy(() -> parse(JSON, text)).hasMessageEndingWith(ending);
    }

    @Test
    void shouldOpenNoUrlAndNoFile(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("other.json"), "false");
        try (ServerSocketChannel server = ServerSocketChannel.open()) {
            server.bind(new InetSocketAddress("127.0.0.1", 0)).configureBlocking(false);
            String url = "http://127.0.0.1:" + server.socket().getLocalPort() + "/other.json";

            for (String address : List.of(url, file.toUri().toString(), "classpath:draft-07/schema")) {
                assertThatThrownBy(() -> parse(JSON, "{'$ref':'" + address + "'}"))
                        .hasMessageContainingAll(address, "opens no URL or file");
                assertThat(parse(JSON, "{'$schema':'" + address + "'}").text()).contains(address);
            }

            assertThat(server.accept()).isNull();
        }
    }

    @Test
    void shouldKeepNumbersExactAndNormalizeTheOrder() {
        assertThat(parse(JSON, "{'type': 'number', 'maximum': 0.10000000000000000001}")
                        .normalized())
                .isEqualTo("{\"maximum\":0.10000000000000000001,\"type\":\"number\"}");
    }

    @Test
    void shouldLetAPropertyMoveToAPatternThatAcceptsItsValues() {
        String writer = "{'additionalProperties':false,'properties':{'x-a':{'type':'integer'}}}";
        String reader = "{'additionalProperties':false,'patternProperties':{'^x-':{'type':'number'}}}";

        assertThat(problems(JSON, reader, writer)).isEqualTo("ok");
        assertThat(problems(JSON, reader.replace("number", "string"), writer)).contains("patternProperties");
        assertThat(problems(JSON, reader.replace("^x-", "^x-[0-9]"), writer)).contains("only the writer");
        assertThat(problems(JSON, reader.replace("false", "true"), writer.replace("false", "true")))
                .contains("patternProperties");
    }

    @Test
    void shouldNeverAcceptAReaderThatRejectsADocumentOfTheWriter() {
        List<JsonNode> documents = Stream.of("null", "true", "0", "1", "1.5", "2", "''", "'a'", "'bb'", "[]", "{}")
                .flatMap(value -> Stream.of("@", "[@]", "[1,@]", "{'a':@}", "{'b':@}", "{'a':1,'b':@}")
                        .map(shape -> JsonText.read(shape.replace("@", value).replace('\'', '"'))))
                .toList();
        SchemaRegistry validators = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2019_09);
        Random random = new Random(1);
        List<ParsedSchema> schemas = Stream.generate(() -> parse(JSON, randomSchema(random, 2)))
                .limit(Integer.getInteger("schemas", 200))
                .toList();
        List<List<JsonNode>> valid = schemas.stream()
                .map(schema -> validators.getSchema(JsonText.read(schema.text())))
                .map(validator -> documents.stream()
                        .filter(document -> validator.validate(document).isEmpty())
                        .toList())
                .toList();

        int compatible = 0;
        for (int reader = 0; reader < schemas.size(); reader++) {
            for (int writer = 0; writer < schemas.size(); writer++) {
                if (CHECKER.check(schemas.get(reader), schemas.get(writer)).isEmpty()) {
                    compatible++;
                    assertThat(valid.get(reader).containsAll(valid.get(writer)))
                            .as(
                                    "%s reads %s",
                                    schemas.get(reader).text(),
                                    schemas.get(writer).text())
                            .isTrue();
                }
            }
        }
        assertThat(compatible).isGreaterThan(3 * schemas.size());
    }

    private static String randomSchema(Random random, int depth) {
        List<String> keywords = List.of("""
                'type':'integer' 'type':'number' 'type':['string','null'] 'type':'object' 'type':'array' 'const':1.5
                'enum':[1,'a',null] 'minimum':1 'exclusiveMinimum':1 'maximum':1 'minLength':1 'maxItems':1 'not':@
                'required':['a'] 'properties':{'a':@} 'properties':{'a':@,'b':@} 'additionalProperties':@ 'items':@
                'patternProperties':{'^a':@} 'items':[@] 'additionalItems':@ 'anyOf':[@,@] 'allOf':[@,@] 'contains':@
                'multipleOf':2 'multipleOf':0.5 'propertyNames':@ 'dependentSchemas':{'a':@} 'contains':@,'minContains':2
                'unevaluatedProperties':@ 'uniqueItems':true 'if':@,'then':@ 'items':{'$ref':'#'}""".split("\\s"));
        if (depth == 0 || (depth == 1 && random.nextInt(4) == 0)) {
            return String.valueOf(random.nextBoolean());
        }
        String schema = random.ints(1L + random.nextInt(depth + 1), 0, keywords.size())
                .mapToObj(keywords::get)
                .collect(Collectors.joining(",", "{", "}"));
        return schema.chars()
                .mapToObj(next -> next == '@' ? randomSchema(random, depth - 1) : Character.toString(next))
                .collect(Collectors.joining());
    }
}
