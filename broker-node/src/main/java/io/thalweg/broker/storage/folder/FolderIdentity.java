package io.thalweg.broker.storage.folder;

import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Whose data a folder holds.
 *
 * <p>At feature level 5, release 0.6.0 stored the broker and the generation as {@code actualBroker} and
 * {@code actualGeneration}.
 *
 * @param format version of the layout of the folder
 * @param clusterId the cluster
 * @param brokerId the broker
 * @param storageId made once with the folder; another folder of the same broker has another
 * @param generation of the cluster; stored only if it is not 0
 * @param upgrading whether the upgrade step has begun, and the cluster is not yet known to have completed it
 */
record FolderIdentity(int format, UUID clusterId, int brokerId, UUID storageId, long generation, boolean upgrading) {
    /** The newest layout that this version reads. */
    static final int FORMAT = DirectoryFormats.SUPPORTED.newest();

    FolderIdentity(int format, UUID clusterId, int brokerId, UUID storageId) {
        this(format, clusterId, brokerId, storageId, 0, false);
    }

    String toJson() {
        return FlatJson.sealed(json -> {
            json.writeNumberProperty("format", format)
                    .writeStringProperty("cluster", clusterId.toString())
                    .writeNumberProperty("broker", brokerId)
                    .writeStringProperty("storage", storageId.toString());
            if (generation != 0) {
                json.writeNumberProperty("generation", generation);
            }
            if (upgrading) {
                json.writeNumberProperty("upgrading", 1);
            }
        });
    }

    FolderIdentity withFormat(int newFormat, boolean newUpgrading) {
        return new FolderIdentity(newFormat, clusterId, brokerId, storageId, generation, newUpgrading);
    }

    FolderIdentity withGeneration(long next) {
        return new FolderIdentity(format, clusterId, brokerId, storageId, next, upgrading);
    }

    /** The identity in a file's content, or null if it is none. A newer format need only name its number; an older
     * one says the same as this. */
    static @Nullable FolderIdentity ofJson(String json) {
        Map<String, String> fields = FlatJson.readSealed(json);
        boolean guarded = fields.containsKey("actualBroker");
        int format = 0;
        try {
            format = Integer.parseInt(fields.getOrDefault("format", ""));
            return new FolderIdentity(
                    format,
                    UUID.fromString(fields.getOrDefault("cluster", "")),
                    Integer.parseInt(fields.getOrDefault(guarded ? "actualBroker" : "broker", "")),
                    UUID.fromString(fields.getOrDefault("storage", "")),
                    Long.parseLong(fields.getOrDefault(guarded ? "actualGeneration" : "generation", "0")),
                    fields.containsKey("upgrading"));
        } catch (IllegalArgumentException e) {
            return format > FORMAT ? new FolderIdentity(format, new UUID(0, 0), 0, new UUID(0, 0)) : null;
        }
    }
}
