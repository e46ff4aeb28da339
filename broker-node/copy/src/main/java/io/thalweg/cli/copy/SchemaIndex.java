package io.thalweg.cli.copy;

import io.thalweg.cli.copy.SchemaSource.VersionKey;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaExtras;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.schema.SubjectSummary;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/** The content of a registry without the schema texts. */
public final class SchemaIndex {

    private final Map<VersionKey, SchemaVersion> versions = new LinkedHashMap<>();
    private final Map<String, SubjectSummary> subjects = new TreeMap<>();
    private final SchemaExtras extras;
    private int highestId;

    public SchemaIndex(SchemaSource source) {
        Map<String, Boolean> normalize = new HashMap<>();
        Map<Integer, UUID> guids = new HashMap<>();
        Set<Integer> countingWriters = new HashSet<>();
        source.read(part -> {
            part.versions().forEach(this::add);
            for (SubjectSummary subject : part.subjects()) {
                if (subjects.putIfAbsent(subject.subject(), subject) == null) {
                    normalize.computeIfAbsent(subject.subject(), part.extras().normalize()::get);
                }
            }
            part.extras().guids().forEach(guids::putIfAbsent);
            countingWriters.addAll(part.extras().countingWriters());
            highestId = Math.max(highestId, part.highestId());
        });
        extras = new SchemaExtras(normalize, guids, countingWriters);
    }

    public SchemaExtras extras() {
        return extras;
    }

    private void add(SchemaVersion version) {
        var outline = new SchemaDefinition(
                version.schema().type(), "", version.schema().references());
        versions.putIfAbsent(
                VersionKey.of(version),
                new SchemaVersion(version.subject(), version.version(), version.id(), outline, version.deleted()));
    }

    /** The subjects by name, including the global settings. */
    public Map<String, SubjectSummary> subjects() {
        return subjects;
    }

    Map<VersionKey, SchemaVersion> versions() {
        return versions;
    }

    public boolean isEmpty() {
        return versions.isEmpty();
    }

    int highestId() {
        return highestId;
    }

    /** Returns the versions that the selected ones reference, directly or indirectly. */
    public Set<VersionKey> dependencies(Predicate<SchemaVersion> selected) {
        List<SchemaVersion> referrersFirst = new ArrayList<>(versions.values());
        Collections.reverse(referrersFirst);
        Set<VersionKey> referenced = new HashSet<>();
        for (SchemaVersion version : referrersFirst) {
            if (selected.test(version) || referenced.contains(VersionKey.of(version))) {
                referenced.addAll(VersionKey.referencedBy(version));
            }
        }
        return referenced;
    }
}
