package io.thalweg.broker.storage.folder;

import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Whose data a folder holds.
 *
 * @param format version of the layout of the folder
 * @param clusterId the cluster
 * @param brokerId the broker
 * @param storageId made once with the folder; another folder of the same broker has another
 * @param generation of the cluster; stored only if it is not 0
 */
record FolderIdentity(int format, UUID clusterId, int brokerId, UUID storageId, long generation) {
    /** The newest layout that this version reads. */
    static final int FORMAT = DirectoryFormats.SUPPORTED.newest();

    FolderIdentity(int format, UUID clusterId, int brokerId, UUID storageId) {
        this(format, clusterId, brokerId, storageId, 0);
    }

    String toJson() {
        String optional = generation == 0 ? "" : ",\n  \"generation\": " + generation;
        return FlatJson.sealed(String.format(Locale.ROOT, """
                {
                  "format": %d,
                  "cluster": "%s",
                  "broker": %d,
                  "storage": "%s"%s
                }
                """, format, clusterId, brokerId, storageId, optional));
    }

    FolderIdentity withFormat(int newFormat) {
        return new FolderIdentity(newFormat, clusterId, brokerId, storageId, generation);
    }

    FolderIdentity withGeneration(long next) {
        return new FolderIdentity(format, clusterId, brokerId, storageId, next);
    }

    /** The identity in a file's content, or null if it is none. A newer format need only name its number; an older
     * one says the same as this. */
    static @Nullable FolderIdentity ofJson(String json) {
        Map<String, String> fields = FlatJson.readSealed(json);
        int format = 0;
        try {
            format = Integer.parseInt(fields.getOrDefault("format", ""));
            return new FolderIdentity(
                    format,
                    UUID.fromString(fields.getOrDefault("cluster", "")),
                    Integer.parseInt(fields.getOrDefault("broker", "")),
                    UUID.fromString(fields.getOrDefault("storage", "")),
                    Long.parseLong(fields.getOrDefault("generation", "0")));
        } catch (IllegalArgumentException e) {
            return format > FORMAT ? new FolderIdentity(format, new UUID(0, 0), 0, new UUID(0, 0)) : null;
        }
    }
}
