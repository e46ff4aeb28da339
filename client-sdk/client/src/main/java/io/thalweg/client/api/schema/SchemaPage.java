package io.thalweg.client.api.schema;

import java.util.List;

/**
 * A part of an export.
 *
 * @param nextPageToken empty on the last page
 * @param highestId the highest id that the registry ever had
 * @param revision increases with every change of the registry
 */
public record SchemaPage(List<SchemaVersion> versions, String nextPageToken, int highestId, long revision) {
    public SchemaPage {
        versions = List.copyOf(versions);
    }
}
