package io.thalweg.broker.schema;

import static io.thalweg.broker.schema.SchemaFormat.AVRO;
import static io.thalweg.broker.schema.SchemaFormat.JSON;
import static io.thalweg.broker.schema.TestSchemas.CHECKER;
import static io.thalweg.broker.schema.TestSchemas.parse;
import static io.thalweg.broker.schema.TestSchemas.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import io.thalweg.fuzzing.FuzzRules;
import java.util.List;
import java.util.Map;

/** Any text is either rejected with a message, or has a stable identity and can be compared. */
final class SchemaTextFuzzTest implements FuzzRules {

    private final Map<SchemaFormat, ParsedSchema> originals = Map.of(
            AVRO, parse(AVRO, record("a.R", """
                    {'name':'next','type':['null','R'],'default':null,'aliases':['n'],'order':'ignore'},
                    {'name':'e','type':{'type':'enum','name':'b.E','symbols':['A','B'],'default':'A'}},
                    {'name':'m','type':{'type':'map','values':'b.E','x':1.5},'default':{'k':'A'}},
                    {'name':'d','type':{'type':'fixed','name':'F','size':8,'logicalType':'decimal','precision':9}}""")),
            JSON, parse(JSON, """
                    {'$id':'urn:a','type':'object','required':['a'],'additionalProperties':false,
                     'properties':{'a':{'$ref':'#/x/y'},'b':{'oneOf':[{'$ref':'#'},{'enum':[1e3,'x']}]}},
                     'x':{'y':{'items':[{'minimum':1.5}],'patternProperties':{'^x-':true}}}}"""));

    @Override
    public List<byte[]> seeds() {
        return originals.values().stream()
                .map(ParsedSchema::text)
                .sorted()
                .map(text -> text.getBytes(UTF_8))
                .toList();
    }

    @Override
    public void feed(byte[] input) {
        originals.forEach((format, original) -> {
            ParsedSchema schema;
            try {
                schema = read(format, new String(input, UTF_8));
            } catch (SchemaException rejected) {
                return;
            }
            ParsedSchema stored = read(format, schema.text());
            assertThat(stored.text()).isEqualTo(schema.text());
            assertThat(read(format, schema.normalized()).text()).isEqualTo(stored.normalized());
            assertThat(CHECKER.check(stored, original)).isEqualTo(CHECKER.check(schema, original));
            assertThat(CHECKER.check(original, stored)).isEqualTo(CHECKER.check(original, schema));
        });
    }

    private static ParsedSchema read(SchemaFormat format, String text) {
        return CHECKER.parse(SchemaSource.of(format, text, Map.of()));
    }
}
