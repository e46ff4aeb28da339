package io.thalweg.cli.apply;

import io.thalweg.cli.apply.file.Declaration;
import io.thalweg.cli.copy.ClusterSchemas;
import io.thalweg.cli.copy.SchemaIndex;
import io.thalweg.cli.copy.SchemaSource.VersionKey;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Exports the settings, the latest version of each subject, and the versions that these reference. */
final class ExistingSchemas {

    private ExistingSchemas() {}

    /** References use labels, because another cluster will give the versions other numbers. */
    static List<Declaration.Schema> read(SchemaAdmin registry) {
        var source = new ClusterSchemas(registry);
        var index = new SchemaIndex(source);
        List<Declaration.Schema> entries = new ArrayList<>();
        Set<VersionKey> latest = new HashSet<>();
        index.subjects().forEach((name, subject) -> {
            latest.add(new VersionKey(name, subject.latestVersion()));
            Boolean normalize = index.extras().normalize().get(name);
            if (subject.compatibility() != null || normalize != null) {
                String declared = name.equals(SchemaAdmin.GLOBAL) ? Declaration.Schema.ALL_SUBJECTS : name;
                entries.add(
                        new Declaration.Schema(0, declared, subject.compatibility(), normalize, null, List.of(), null));
            }
        });
        if (latest.isEmpty()) {
            return entries;
        }
        Set<VersionKey> referenced = index.dependencies(version -> latest.contains(VersionKey.of(version)));
        Map<VersionKey, String> labels = new HashMap<>();
        source.read(part -> part.versions().forEach(version -> {
            VersionKey key = VersionKey.of(version);
            if (referenced.contains(key)
                    && !version.deleted()
                    && index.subjects().containsKey(key.subject())) {
                labels.put(key, key.subject() + "-v" + key.version());
            }
            if (latest.contains(key) || labels.containsKey(key)) {
                entries.add(entry(version, labels));
            }
        }));
        return entries;
    }

    private static Declaration.Schema entry(SchemaVersion version, Map<VersionKey, String> labels) {
        SchemaDefinition schema = version.schema();
        List<Declaration.Reference> references = schema.references().stream()
                .map(each -> new Declaration.Reference(
                        each.name(),
                        each.subject(),
                        each.version(),
                        labels.get(new VersionKey(each.subject(), each.version()))))
                .toList();
        return new Declaration.Schema(
                0,
                version.subject(),
                null,
                null,
                new SchemaDefinition(schema.type(), schema.text()),
                references,
                labels.get(VersionKey.of(version)));
    }
}
