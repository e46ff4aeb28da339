package io.thalweg.client.api.schema;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Manages the schema registry. Thread-safe. A subject is authorized as the topic of
 * its name, less {@code -key} or {@code -value}.
 */
public interface SchemaAdmin extends SchemaRegistry {
    /** In place of a subject, selects the global settings. */
    String GLOBAL = "";

    /** Returns the schema of an id. A Protobuf schema is the text of a {@code .proto} file. */
    CompletableFuture<SchemaDefinition> get(int id);

    /** Returns a version that is not deleted. The number may be {@link SchemaVersion#LATEST}. */
    CompletableFuture<SchemaVersion> get(String subject, int version);

    /**
     * Returns the reasons why the schema is incompatible with the subject; empty if it is compatible.
     *
     * @param level null for the subject's level
     */
    CompletableFuture<List<String>> check(String subject, SchemaDefinition schema, @Nullable Compatibility level);

    /**
     * Lists the subjects that the user may read, by name.
     *
     * @param includeEmpty also lists subjects that have only settings, or whose versions are all deleted
     */
    CompletableFuture<List<SubjectSummary>> subjects(String prefix, boolean includeEmpty);

    /** Lists the subjects that have a version with this id, even a soft-deleted one, and that the user may read. */
    default CompletableFuture<List<String>> subjectsOf(int id) {
        return unsupported("list the subjects of an id");
    }

    /**
     * Deletes a version, and returns its number. A soft-deleted schema stays readable by id.
     *
     * @param permanent removes a version that is already soft-deleted; its records may become unreadable
     */
    CompletableFuture<Integer> deleteVersion(String subject, int version, boolean permanent);

    /** Deletes the settings of a subject and, as {@link #deleteVersion} does, all versions. Returns their numbers. */
    CompletableFuture<List<Integer>> deleteSubject(String subject, boolean permanent);

    /** Returns the settings of a subject, which need not exist, or the {@link #GLOBAL} settings. */
    CompletableFuture<SchemaConfig> config(String subject);

    /** Sets the level of a subject, or the {@link #GLOBAL} level. Null unsets it. */
    CompletableFuture<SchemaConfig> setCompatibility(String subject, @Nullable Compatibility level);

    /**
     * Sets the mode of a subject, or the {@link #GLOBAL} mode. Null unsets it.
     *
     * @param force allows {@code IMPORT} although versions exist
     */
    CompletableFuture<SchemaConfig> setMode(String subject, @Nullable SchemaMode mode, boolean force);

    /** Returns a subject's own setting {@code normalize}, or the {@link #GLOBAL} one; empty if it is unset. */
    default CompletableFuture<Optional<Boolean>> normalize(String subject) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /**
     * Sets whether the schemas of a subject, or with {@link #GLOBAL} of all subjects, are normalized before they are
     * compared and stored. Null unsets it.
     */
    default CompletableFuture<SchemaConfig> setNormalize(String subject, @Nullable Boolean normalize) {
        return unsupported("normalize schemas");
    }

    /**
     * Returns a page of all versions, including soft-deleted ones, each after those that it references.
     *
     * @param pageToken empty for the first page
     */
    CompletableFuture<SchemaPage> exportSchemas(String pageToken);

    /** Like {@link #exportSchemas}, with the extras of the page's versions. */
    default CompletableFuture<SchemaExtras.Exported<SchemaPage>> exportWithExtras(String pageToken) {
        return unsupported("export extras");
    }

    /** Returns all subjects that the user may read, and {@link #GLOBAL}, with their extras. */
    default CompletableFuture<SchemaExtras.Exported<List<SubjectSummary>>> exportSubjects() {
        return unsupported("export extras");
    }

    /**
     * Adds versions with their ids and numbers, without compatibility checks. The call is atomic and idempotent,
     * and takes at most 500 versions, 500 subjects and 768 KiB. It fails with
     * {@code SCHEMA_CONFLICT} if an id or a version exists with another schema.
     *
     * @param subjects settings to apply unless they are null, and highest versions; may include {@link #GLOBAL}
     * @param highestId the registry will assign only higher ids
     */
    CompletableFuture<ImportedSchemas> importSchemas(
            List<SchemaVersion> versions, List<SubjectSummary> subjects, int highestId);

    /**
     * Also imports the extras of these versions and subjects.
     *
     * @param undelete whether a version that is not deleted ends the soft deletion of an existing one
     */
    default CompletableFuture<ImportedSchemas> importSchemas(
            List<SchemaVersion> versions,
            List<SubjectSummary> subjects,
            int highestId,
            SchemaExtras extras,
            boolean undelete) {
        return unsupported("import extras");
    }

    /**
     * Returns a number that increases with every change of the registry, and is 0 before the first.
     *
     * @param fresh true costs an entry in the metadata log; false returns what one broker knows, which may be behind
     */
    CompletableFuture<Long> revision(boolean fresh);

    private static <T> CompletableFuture<T> unsupported(String action) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("this SchemaAdmin cannot " + action));
    }

    /**
     * Lets an import give the id of a permanently deleted schema to another schema. Records that have the id, and
     * clients that have cached it, then use the wrong schema. Requires ALTER on the cluster.
     */
    default CompletableFuture<Void> releaseId(int id) {
        return unsupported("release schema ids");
    }
}
