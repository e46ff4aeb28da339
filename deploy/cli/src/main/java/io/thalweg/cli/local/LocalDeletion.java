package io.thalweg.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Deletes a cluster's files while it holds the lock of every data folder, so that no broker has them or gets them
 * meanwhile.
 */
final class LocalDeletion {
    private final LocalLayout layout;

    LocalDeletion(LocalLayout layout) {
        this.layout = layout;
    }

    void delete(List<LocalBroker> brokers) {
        List<DataLock> locks = new ArrayList<>();
        try {
            for (LocalBroker broker : brokers) {
                DataLock lock = broker.running() ? null : DataLock.take(broker.data());
                if (lock == null) {
                    throw LocalFailure.refused(
                            "STILL_RUNNING",
                            "a process is using the data of broker " + broker.id() + "; nothing was deleted",
                            "run `thalweg local down` first");
                }
                locks.add(lock);
            }
            for (LocalBroker broker : brokers) {
                deleteTree(layout.folder(broker.id()));
            }
            if (layout.read().secure()) {
                deleteTree(layout.securityFolder());
            }
            deleteTree(layout.tierFolder());
            layout.deleteOwnFile();
        } catch (IOException e) {
            throw LocalFailure.failed("could not delete " + layout.root() + ": " + e, "check its permissions");
        } finally {
            locks.forEach(LocalDeletion::release);
        }
    }

    private static void deleteTree(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (var files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private static void release(DataLock lock) {
        try {
            lock.close();
        } catch (IOException e) {
            throw LocalFailure.failed("could not release the lock on a data directory: " + e, "run it again");
        }
    }
}
