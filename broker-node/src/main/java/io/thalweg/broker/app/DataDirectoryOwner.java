package io.thalweg.broker.app;

import io.thalweg.broker.config.NodeSettings;
import io.thalweg.broker.storage.folder.DataFolder;
import io.thalweg.broker.storage.folder.DataFolderException;
import org.jspecify.annotations.Nullable;

/** Tells the commands that prepare a host whether a broker would accept its data directory. Writes nothing. */
public final class DataDirectoryOwner {
    private DataDirectoryOwner() {}

    /** Returns why the broker would refuse the directory, or null if it is new or belongs to this broker. */
    public static @Nullable String conflict(NodeSettings node) {
        try {
            var unused = DataFolder.inspect(
                    node.dataDirectory(), node.clusterId(), node.broker().value());
            return null;
        } catch (DataFolderException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
