package io.thalweg.broker.storage.folder;

import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Whose data a folder holds.
 *
 * <p>Release 0.4.0 supports format 5, but would damage the metadata of feature level 5. Release 0.5.0 supports no
 * higher format, and must open such a directory after a rollback. A <em>guarded</em> {@code node.json} tells them
 * apart: 0.4.0 reads broker 0 in it, and rejects the directory before it opens anything else. 0.5.0 cannot parse its
 * {@code generation}, which 0.4.0 ignores, and uses the unguarded {@code node.copy.json} instead.
 *
 * @param format version of the layout of the folder
 * @param clusterId the cluster
 * @param brokerId the broker
 * @param storageId made once with the folder; another folder of the same broker has another
 * @param generation of the cluster; stored only if it is not 0
 * @param guarded whether release 0.4.0 must reject the directory despite its format
 */
record FolderIdentity(int format, UUID clusterId, int brokerId, UUID storageId, long generation, boolean guarded) {
    /** The newest layout that this version reads. */
    static final int FORMAT = DirectoryFormats.SUPPORTED.newest();

    FolderIdentity(int format, UUID clusterId, int brokerId, UUID storageId) {
        this(format, clusterId, brokerId, storageId, 0, false);
    }

    String toJson() {
        if (guarded) {
            return json(0, String.format(Locale.ROOT, """
                    ,
                      "generation": "feature level 5 needs version 0.5.0 or later",
                      "actualBroker": %d,
                      "actualGeneration": %d""", brokerId, generation));
        }
        return json(brokerId, generation == 0 ? "" : ",\n  \"generation\": " + generation);
    }

    private String json(int broker, String moreFields) {
        return FlatJson.sealed(String.format(Locale.ROOT, """
                {
                  "format": %d,
                  "cluster": "%s",
                  "broker": %d,
                  "storage": "%s"%s
                }
                """, format, clusterId, broker, storageId, moreFields));
    }

    FolderIdentity withFormat(int newFormat, boolean newGuarded) {
        return new FolderIdentity(newFormat, clusterId, brokerId, storageId, generation, newGuarded);
    }

    FolderIdentity withGeneration(long next) {
        return new FolderIdentity(format, clusterId, brokerId, storageId, next, guarded);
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
                    guarded);
        } catch (IllegalArgumentException e) {
            return format > FORMAT ? new FolderIdentity(format, new UUID(0, 0), 0, new UUID(0, 0)) : null;
        }
    }
}
