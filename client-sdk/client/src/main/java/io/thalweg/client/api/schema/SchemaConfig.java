package io.thalweg.client.api.schema;

import org.jspecify.annotations.Nullable;

/**
 * The settings of a subject or of the registry. The effective values apply the global settings and the defaults.
 *
 * @param compatibility null if unset
 * @param mode null if unset
 */
public record SchemaConfig(
        @Nullable Compatibility compatibility,
        @Nullable SchemaMode mode,
        Compatibility effectiveCompatibility,
        SchemaMode effectiveMode) {}
