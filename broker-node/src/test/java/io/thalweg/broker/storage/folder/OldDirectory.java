package io.thalweg.broker.storage.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.UUID;

/** The data directory of broker 1, with the identity that an earlier release wrote. */
public record OldDirectory(Path path) {
    public static OldDirectory create(Path path, UUID clusterId, int format) throws IOException {
        String identity = new FolderIdentity(format, clusterId, 1, new UUID(7, 7)).toJson();
        Files.writeString(Files.createDirectories(path).resolve("node.json"), identity);
        return new OldDirectory(path);
    }

    /** Gives an existing directory of any broker the identity of that format. */
    public static OldDirectory lower(Path path, int format) throws IOException {
        FolderIdentity identity =
                Objects.requireNonNull(FolderIdentity.ofJson(Files.readString(path.resolve("node.json"))));
        Files.writeString(
                path.resolve("node.json"), identity.withFormat(format, false).toJson());
        Files.writeString(
                path.resolve("node.copy.json"),
                identity.withFormat(format, false).toJson());
        return new OldDirectory(path);
    }

    public int format() throws IOException {
        return Objects.requireNonNull(FolderIdentity.ofJson(Files.readString(path.resolve("node.json"))))
                .format();
    }
}
