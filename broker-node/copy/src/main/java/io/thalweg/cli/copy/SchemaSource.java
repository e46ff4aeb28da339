package io.thalweg.cli.copy;

import io.thalweg.client.api.schema.SchemaExtras;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.schema.SubjectSummary;
import java.util.List;
import java.util.function.Consumer;

/** A schema registry, or a stored copy of one. It is read in parts, because its texts may not fit into the heap. */
public interface SchemaSource {

    /**
     * A part of a registry. If several parts have the same version or subject, the first one counts.
     *
     * @param subjects their settings and highest versions; the empty subject has the global settings
     * @param highestId a lower bound of the highest id that the registry ever had
     * @param extras those of this part's versions and subjects
     */
    record Part(List<SchemaVersion> versions, List<SubjectSummary> subjects, int highestId, SchemaExtras extras) {}

    /** Identifies a version. */
    record VersionKey(String subject, int version) {

        public static VersionKey of(SchemaVersion version) {
            return new VersionKey(version.subject(), version.version());
        }

        public static List<VersionKey> referencedBy(SchemaVersion version) {
            return version.schema().references().stream()
                    .map(reference -> new VersionKey(reference.subject(), reference.version()))
                    .toList();
        }
    }

    /** Reads everything, each version after those that it references. A registry that was never used has no parts. */
    void read(Consumer<Part> parts);
}
