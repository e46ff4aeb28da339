package io.thalweg.metadata.command;

import io.thalweg.metadata.model.schema.SchemaConfig;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.metadata.model.schema.Subject;
import io.thalweg.metadata.model.schema.SubjectVersion;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A change of the schema registry. A {@code revision} is that of the subject when the proposer checked the change. If
 * the subject has changed since, the command is rejected with {@code STALE_VERSION}, and the proposer checks again.
 */
public sealed interface SchemaChange {
    default Command command() {
        return new Command.ChangeSchemas(this);
    }

    /** Adds the next version, with the id of an equal schema or else the next id. */
    record Register(String subject, long revision, SchemaConfig.Compatibility checked, StoredSchema schema)
            implements SchemaChange {}

    /** Deletes one version or, with {@link #ALL}, all versions and the settings. */
    record Delete(String subject, long revision, int version, boolean permanent) implements SchemaChange {
        public static final int ALL = 0;
    }

    /** Replaces the settings of a subject, or the global ones. */
    record Configure(String subject, long revision, SchemaConfig config) implements SchemaChange {}

    /**
     * Adds versions with given ids and numbers, and merges the settings of subjects. Their sequences and revisions are
     * ignored.
     *
     * @param schemas the schema of each version, by id
     * @param undeletes whether a version that is not deleted ends the soft deletion of an existing one
     * @param releasedId the id of a permanently deleted schema, which imports may give to another schema from now on
     */
    record Import(
            Map<Integer, StoredSchema> schemas,
            List<SubjectVersion> versions,
            List<Subject> subjects,
            int highestId,
            boolean undeletes,
            @Nullable Integer releasedId)
            implements SchemaChange {
        /** Copies the collections. */
        public Import {
            schemas = Collections.unmodifiableMap(new TreeMap<>(schemas));
            versions = List.copyOf(versions);
            subjects = List.copyOf(subjects);
        }

        public Import(
                Map<Integer, StoredSchema> schemas,
                List<SubjectVersion> versions,
                List<Subject> subjects,
                int highestId) {
            this(schemas, versions, subjects, highestId, false);
        }

        public Import(
                Map<Integer, StoredSchema> schemas,
                List<SubjectVersion> versions,
                List<Subject> subjects,
                int highestId,
                boolean undeletes) {
            this(schemas, versions, subjects, highestId, undeletes, null);
        }
    }
}
