package io.thalweg.metadata.consensus;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps other users of the machine out of the Raft folder, whose log and snapshots hold password verifiers. */
final class PrivateFolder {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateFolder.class);

    private PrivateFolder() {}

    /** Also for a folder that exists. Its group keeps its permissions: Kubernetes hands volumes over by group. */
    static void create(Path folder) throws IOException {
        Files.createDirectories(folder);
        try {
            Set<PosixFilePermission> permissions = new HashSet<>(Files.getPosixFilePermissions(folder));
            if (permissions.removeAll(PosixFilePermissions.fromString("------rwx"))) {
                Files.setPosixFilePermissions(folder, permissions);
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.warn("Other users of this machine can read {} ({}). Run chmod o-rwx on it.", folder, e.toString());
        }
    }
}
