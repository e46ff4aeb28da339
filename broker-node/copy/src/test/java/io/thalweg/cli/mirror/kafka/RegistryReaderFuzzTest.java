package io.thalweg.cli.mirror.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.copy.SchemaSource;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.Json;
import io.thalweg.client.api.schema.Compatibility;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.schema.SubjectSummary;
import io.thalweg.fuzzing.FuzzRules;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The responses of other registries, as a JSON object with one member for each path. */
final class RegistryReaderFuzzTest implements FuzzRules {

    private static final String REGISTRY = """
            {"/config": {"compatibilityLevel": "FULL", "normalize": false},
             "/subjects?deleted=true": ["a", "b/c"],
             "/subjects/a/versions?deleted=true": [4],
             "/subjects/a/versions/4?deleted=true": {"id": 7, "schema": "A", "ruleSet": {"domainRules": []},
               "references": [{"name": "B", "subject": "b/c", "version": 1}]},
             "/subjects/b%2Fc/versions?deleted=true": [1],
             "/subjects/b%2Fc/versions?deleted=false": [1],
             "/subjects/b%2Fc/versions/1?deleted=true": {"id": 9, "schema": "B", "schemaType": "JSON",
               "guid": "00000000-0000-0007-0000-000000000009", "metadata": {"properties": {"owner": "ann"}}}}
            """;

    private final Set<String> notes = ConcurrentHashMap.newKeySet();
    private boolean withoutRules;

    @Override
    public List<byte[]> seeds() {
        return List.of(REGISTRY.getBytes(UTF_8));
    }

    @Override
    public void feed(byte[] input) {
        Object json;
        try {
            json = Json.parse(input);
        } catch (IllegalArgumentException e) {
            return;
        }
        try {
            read(json);
        } catch (CommandFailure e) {
            assertThat(e.reason()).isIn("UNEXPECTED_RESPONSE", "SCHEMA_INVALID");
        }
    }

    @Test
    void shouldReadAnExcludedReferenceFirstDespiteItsHigherId() {
        var referrer = new SchemaDefinition(SchemaType.AVRO, "A", List.of(new SchemaReference("B", "b/c", 1)));

        SchemaSource.Part part = read(Json.parse(seeds().get(0)));

        assertThat(part.versions())
                .containsExactly(
                        new SchemaVersion("b/c", 1, 9, new SchemaDefinition(SchemaType.JSON, "B"), false),
                        new SchemaVersion("a", 4, 7, referrer, true));
        assertThat(part.subjects()).contains(SubjectSummary.forImport("", Compatibility.FULL, null, 0));
        assertThat(notes).singleElement().asString().contains("b/c", "metadata");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            []                  | [{"kind": "TRANSFORM"}]                 | subject a has a ruleSet
            "normalize": false  | "defaultRuleSet": {"domainRules": [{}]} | global configuration has a ruleSet
            ["a",               | [":.test:a",                            | context
            "b/c", "version": 1 | "a", "version": 4                       | circular
            "version": 1        | "version": 2                            | does not have
            JSON                | XSD                                     | uses XSD
            /subjects?          | /other?                                 | no path /subjects
            """)
    void shouldRejectWhatItCannotCopy(String part, String replacement, String message) {
        Object json = Json.parse(REGISTRY.replace(part, replacement).getBytes(UTF_8));

        assertThatThrownBy(() -> read(json)).isInstanceOf(CommandFailure.class).hasMessageContaining(message);
    }

    @Test
    void shouldKeepGuidsAndNormalizeAndOmitRulesOnRequest() {
        withoutRules = true;

        SchemaSource.Part part = read(Json.parse(REGISTRY.replace("[]", "[{}]").getBytes(UTF_8)));

        assertThat(part.extras().guids()).isEqualTo(Map.of(9, new UUID(7, 9)));
        assertThat(part.extras().normalize()).isEqualTo(Map.of("", false));
        assertThat(notes).anyMatch(note -> note.contains("subject a is copied without its rules"));
    }

    @Test
    void shouldListAllSubjectsWhetherOrNotTheServerPaginates() {
        List<String> all = IntStream.range(0, 150).mapToObj(n -> "s" + n).toList();
        String path = "/subjects?deleted=true";

        assertThat(read(Map.of(path, all.subList(0, 100), path + "&offset=100", all.subList(100, 150)))
                        .subjects())
                .hasSize(151);
        assertThat(read(Map.of(path, all, path + "&offset=150", all)).subjects())
                .hasSize(151);
    }

    private SchemaSource.Part read(@Nullable Object json) {
        Map<?, ?> responses = json instanceof Map<?, ?> map ? map : Map.of();
        return new RegistryReader(responses::get, subject -> !subject.equals("b/c"), withoutRules, notes::add).read();
    }
}
