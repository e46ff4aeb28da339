package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaExtras;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.schema.SchemaVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** The checks of {@link SchemaCopyIT} for {@link SchemaExtras}. */
record CopiedExtras(CopiedCluster source, CopiedCluster target) {
    private static final SchemaDefinition EVENT = new SchemaDefinition(SchemaType.PROTOBUF, """
            syntax = "proto3";
            message E { repeated MEntry m = 1;
              message MEntry { option map_entry = true; string key = 1; string value = 2; }
              message Credit { int32 credit = 1; } message Debit { int32 debit = 1; } }""");

    void checkRestore(Path store) throws IOException {
        SchemaVersion tagged = fill("extras");
        SchemaAdmin original = source.client().schemas();
        SchemaVersion counting = original.register("extras-value", EVENT).join();
        // The same text without its extras is what release 0.4.0 stored.
        int mixed = counting.id() + 1;
        original.importSchemas(
                        List.of(new SchemaVersion("extras-value", 2, mixed, counting.schema(), false)), List.of(), 0)
                .join();
        CommandRun.withInput(
                        "%010x0400020805%n%010x0400020805%n".formatted(counting.id(), mixed),
                        source.command("produce extras --value-format hex"))
                .ended(0);

        source.run("backup create --without-access --topic extras", store).ended(0);
        // This backup reuses the schema files. Release 0.4.0 must reject both.
        source.run("backup create --without-access --topic extras", store).ended(0);
        try (var manifests = Files.list(store.resolve("manifests"))) {
            assertThat(manifests)
                    .hasSize(2)
                    .allSatisfy(file -> assertThat(file).content().contains("\"format\":3"));
        }
        target.run("backup restore --topic extras --prefix old-", store).ended(0);

        assertCopied(tagged, "old-extras-key");
        assertThat(target.run("export").json().findValues("normalize")).isNotEmpty();
        String credit = "{\"credit\":5}";
        String debit = "{\"debit\":5}";
        assertThat(consume(""))
                .containsExactly(credit, "{\"@ambiguous\":{\"E.Credit\":" + credit + ",\"E.Debit\":" + debit + "}}");
        assertThat(consume(" --map-entries-counted " + mixed + "=false")).containsExactly(credit, debit);
        original.deleteSubject("extras-value", false).join();
    }

    private List<String> consume(String options) {
        String words = "consume old-extras --from earliest --until-end" + options + " --profile";
        return CommandRun.of(CopiedCluster.arguments(words, target.name()))
                .ended(0)
                .out()
                .lines()
                .toList();
    }

    void checkMirror(String topic, String[] command) {
        SchemaVersion tagged = fill(topic);
        SchemaAdmin original = source.client().schemas();
        SchemaAdmin copy = target.client().schemas();
        original.deleteVersion(tagged.subject(), 1, false).join();
        CommandRun.of(command).ended(0);
        assertCopied(tagged, tagged.subject());

        original.setNormalize(tagged.subject(), null).join();
        original.importSchemas(List.of(tagged), List.of(), 0, SchemaExtras.NONE, true)
                .join();
        CommandRun.of(command).ended(0);

        assertThat(copy.normalize(tagged.subject()).join()).isEmpty();
        assertThat(copy.versions(tagged.subject(), true).join()).containsExactly(tagged);
    }

    private SchemaVersion fill(String topic) {
        source.run("topic create " + topic + " --partitions 1").ended(0);
        source.run("schema config " + topic + "-key --normalize true").ended(0, "\"effectiveNormalize\":true");
        SchemaAdmin original = source.client().schemas();
        SchemaVersion version =
                original.register(topic + "-key", SchemaCopyIT.avro(topic, "a")).join();
        var extras = new SchemaExtras(Map.of(), Map.of(version.id(), new UUID(7, version.id())), Set.of());
        original.importSchemas(List.of(version), List.of(), 0, extras, false).join();
        return version;
    }

    private void assertCopied(SchemaVersion version, String subject) {
        SchemaAdmin copy = target.client().schemas();
        assertThat(copy.idOf(new UUID(7, version.id())).join()).isEqualTo(version.id());
        assertThat(copy.normalize(subject).join()).contains(true);
    }
}
