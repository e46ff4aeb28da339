package io.thalweg.client.api.schema;

import org.jspecify.annotations.Nullable;

/**
 * A subject, with its own settings, which are null if unset.
 *
 * @param versions the number of versions that are not deleted
 * @param type the type of the latest version, or null if there is none; its number and id are then 0
 * @param highestVersion the highest number that the subject ever had
 */
public record SubjectSummary(
        String subject,
        @Nullable Compatibility compatibility,
        @Nullable SchemaMode mode,
        int versions,
        int latestVersion,
        int latestId,
        @Nullable SchemaType type,
        int highestVersion) {
    /** Returns a summary with the values that an import uses. */
    public static SubjectSummary forImport(
            String subject, @Nullable Compatibility compatibility, @Nullable SchemaMode mode, int highestVersion) {
        return new SubjectSummary(subject, compatibility, mode, 0, 0, 0, null, highestVersion);
    }
}
