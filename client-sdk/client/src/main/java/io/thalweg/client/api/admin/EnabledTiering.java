package io.thalweg.client.api.admin;

import java.util.List;

/**
 * The result of {@link Admin#enableTiering}.
 *
 * @param location the bucket and path, or the directory
 * @param endpoint the URL of the S3 server; empty for a directory
 * @param tierId identifies this cluster's objects at the location
 * @param changed false if tiering was already enabled
 * @param warnings name the brokers that were not checked, and the topics whose settings prevent uploads
 */
public record EnabledTiering(String location, String endpoint, String tierId, boolean changed, List<String> warnings) {
    /** Copies the warnings. */
    public EnabledTiering {
        warnings = List.copyOf(warnings);
    }
}
