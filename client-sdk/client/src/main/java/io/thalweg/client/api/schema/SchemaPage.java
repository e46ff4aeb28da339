package io.thalweg.client.api.schema;

import java.util.List;

/**
 * A part of an export.
 *
 * @param nextPageToken empty on the last page
 * @param highestId the highest id that the registry ever had
 * @param revision increases with every change of the registry
 * @param hasHiddenSubjects on the first page, whether the registry has subjects that the user may not describe
 */
public record SchemaPage(
        List<SchemaVersion> versions, String nextPageToken, int highestId, long revision, boolean hasHiddenSubjects) {
    public SchemaPage {
        versions = List.copyOf(versions);
    }
}
