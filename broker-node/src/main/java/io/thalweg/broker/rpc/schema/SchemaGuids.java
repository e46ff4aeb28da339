package io.thalweg.broker.rpc.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.metadata.codec.SchemaExport;
import io.thalweg.metadata.command.SchemaError;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.proto.v1.SchemaDefinition;
import io.thalweg.proto.v1.SchemaReference;
import io.thalweg.proto.v1.SchemaVersion;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * An index of the GUIDs that Confluent's serializers write into headers. A GUID follows from a schema's text and
 * references, so the image has only those that differed in another registry. The first lookup hashes every version,
 * and later ones only new versions. Thread-safe.
 */
public final class SchemaGuids {

    private final Map<UUID, List<Integer>> idsByGuid = new HashMap<>();
    private long lastSequence;
    private int hashedVersions;

    /** The GUID that clients are given for a version. */
    public static String served(SchemaVersion version) {
        return version.getGuid().isEmpty() ? of(version.getSchema()).toString() : version.getGuid();
    }

    /** Adds the GUID of an import, unless it is empty or follows from the schema. */
    static StoredSchema attach(String guid, StoredSchema schema) {
        if (guid.isEmpty()) {
            return schema;
        }
        var definition = SchemaDefinition.newBuilder().setText(schema.text());
        schema.references()
                .forEach(link -> definition
                        .addReferencesBuilder()
                        .setName(link.name())
                        .setSubject(link.subject())
                        .setVersion(link.version()));
        try {
            UUID given = UUID.fromString(guid);
            return given.equals(of(definition.build())) ? schema : schema.withSourceGuid(given);
        } catch (IllegalArgumentException malformed) {
            throw SchemaRequests.rejected(SchemaError.INVALID_SCHEMA, "The GUID of a schema must be a UUID.");
        }
    }

    /** Clients compute the same hash. */
    public static UUID of(SchemaDefinition schema) {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM has no MD5, which schema GUIDs require", e);
        }
        digest.update(schema.getText().getBytes(UTF_8));
        for (SchemaReference reference : schema.getReferencesList()) {
            digest.update((reference.getName() + reference.getSubject()).getBytes(UTF_8));
            digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, reference.getVersion()));
        }
        ByteBuffer hash = ByteBuffer.wrap(digest.digest());
        return new UUID(hash.getLong(), hash.getLong());
    }

    /** Returns the ids of a GUID. An import can give a schema several. */
    synchronized List<Integer> ids(SchemaImage image, UUID guid) {
        if (hashedVersions > 2 * image.versionCount()) {
            idsByGuid.clear();
            lastSequence = 0;
            hashedVersions = 0;
        }
        image.createdAfter(lastSequence).forEachOrdered(version -> {
            UUID added = of(SchemaExport.version(image, version, true).getSchema());
            idsByGuid.computeIfAbsent(added, first -> new ArrayList<>(1)).add(version.id());
            lastSequence = version.sequence();
            hashedVersions++;
        });
        return Stream.concat(image.idsOfSourceGuid(guid), idsByGuid.getOrDefault(guid, List.of()).stream())
                .distinct()
                .filter(id -> image.schema(id) != null)
                .toList();
    }

    /** The size of the index, including versions that were deleted since it was last rebuilt. */
    synchronized int hashedVersions() {
        return hashedVersions;
    }
}
