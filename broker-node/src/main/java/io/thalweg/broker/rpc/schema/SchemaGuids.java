package io.thalweg.broker.rpc.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.metadata.codec.SchemaExport;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.proto.v1.SchemaDefinition;
import io.thalweg.proto.v1.SchemaReference;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * An index of the GUIDs that Confluent's serializers write into headers. A GUID follows from a schema's text and
 * references, so it is not stored. The first lookup hashes every version, and later ones only new versions.
 * Thread-safe.
 */
public final class SchemaGuids {

    private final Map<UUID, List<Integer>> idsByGuid = new HashMap<>();
    private long lastSequence;
    private int hashedVersions;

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

    /** Returns the ids in the order of their creation. An import can give a schema several. */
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
        return idsByGuid.getOrDefault(guid, List.of()).stream()
                .distinct()
                .filter(id -> image.schema(id) != null)
                .toList();
    }

    /** The size of the index, including versions that were deleted since it was last rebuilt. */
    synchronized int hashedVersions() {
        return hashedVersions;
    }
}
