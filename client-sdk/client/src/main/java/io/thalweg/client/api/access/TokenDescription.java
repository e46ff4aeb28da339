package io.thalweg.client.api.access;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An API token without its secret.
 *
 * @param expires the expiry time, or null if the token never expires
 */
public record TokenDescription(
        String id,
        String user,
        String description,
        Instant created,
        @Nullable Instant expires) {}
