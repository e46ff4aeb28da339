package io.thalweg.broker.storage.folder;

import io.thalweg.broker.log.RestartMarker;
import io.thalweg.broker.log.ShutdownKind;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The restart marker as a file's content. */
final class MarkerJson {
    private MarkerJson() {}

    static String write(RestartMarker marker) {
        return FlatJson.sealed(json -> json.writeStringProperty("state", marker.inUse() ? "IN_USE" : "CLEAN")
                .writeStringProperty("boot", marker.bootId())
                .writeStringProperty("storage", marker.storageId().toString())
                .writeNumberProperty("epoch", marker.lastEpoch())
                .writeStringProperty("debt", marker.debt().name()));
    }

    /** The marker, or null if the content is none. */
    static @Nullable RestartMarker read(String json) {
        Map<String, String> fields = FlatJson.readSealed(json);
        try {
            return new RestartMarker(
                    !"CLEAN".equals(fields.get("state")),
                    fields.getOrDefault("boot", ""),
                    UUID.fromString(fields.getOrDefault("storage", "")),
                    Long.parseLong(fields.getOrDefault("epoch", "")),
                    ShutdownKind.valueOf(fields.getOrDefault("debt", "")));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
