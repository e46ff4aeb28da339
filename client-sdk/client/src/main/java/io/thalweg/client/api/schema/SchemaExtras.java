package io.thalweg.client.api.schema;

import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The state that an export and an import carry in addition to versions and subjects.
 *
 * @param normalize the setting of each subject that has one; may include {@link SchemaAdmin#GLOBAL}
 * @param guids by schema id, the GUIDs that another registry assigned
 * @param countingWriters the ids of the Protobuf schemas whose writers are known to count map entries
 */
public record SchemaExtras(Map<String, Boolean> normalize, Map<Integer, UUID> guids, Set<Integer> countingWriters) {
    public static final SchemaExtras NONE = new SchemaExtras(Map.of(), Map.of(), Set.of());

    /** A part of an export, and its extras. */
    public record Exported<T>(T content, SchemaExtras extras) {}

    public SchemaExtras {
        normalize = Map.copyOf(normalize);
        guids = Map.copyOf(guids);
        countingWriters = Set.copyOf(countingWriters);
    }

    /** Returns these extras with other settings. */
    public SchemaExtras withNormalize(Map<String, Boolean> settings) {
        return new SchemaExtras(settings, guids, countingWriters);
    }
}
