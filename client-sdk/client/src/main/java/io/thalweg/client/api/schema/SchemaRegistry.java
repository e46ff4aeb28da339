package io.thalweg.client.api.schema;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * The calls of the schema registry that serdes use. Thread-safe. A missing subject, version or id fails the future with
 * {@code SCHEMA_NOT_FOUND}.
 */
public interface SchemaRegistry {
    /**
     * Adds a version, or returns the subject's equal version. Fails with {@code SCHEMA_INVALID} or
     * {@code SCHEMA_INCOMPATIBLE}.
     */
    CompletableFuture<SchemaVersion> register(String subject, SchemaDefinition schema);

    /** Returns the subject's version that equals this schema. */
    CompletableFuture<SchemaVersion> find(String subject, SchemaDefinition schema);

    /**
     * Returns a view whose {@link #register} and {@link #find} also accept a version that differs only in form, such as
     * the order of Protobuf fields. Serdes use it, because code generators reprint schemas.
     */
    default SchemaRegistry matchingEqual() {
        return this;
    }

    /** Returns the schema of an id, with its dependencies. */
    CompletableFuture<ResolvedSchema> resolve(int id);

    /** Returns the id of the schema with this GUID, which Confluent's serializers can write into a header. */
    default CompletableFuture<Integer> idOf(UUID guid) {
        return CompletableFuture.failedFuture(
                ThalwegException.of(ErrorReason.SCHEMA_NOT_FOUND, "this registry has no GUIDs"));
    }

    /** Returns the versions of a subject, oldest first. */
    CompletableFuture<List<SchemaVersion>> versions(String subject, boolean includeDeleted);
}
