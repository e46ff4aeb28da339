package io.thalweg.broker.storage.folder;

import io.thalweg.broker.log.StorageFault;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Asks the file system of the data folder for its free space, so that writes stop before the disk is full. */
public final class FreeSpace {
    private final Path folder;
    /** Found once: to look for it takes an open file, and there may be none left. */
    private final FileStore store;

    /** @throws StorageFault if the folder has no file system */
    public FreeSpace(Path folder) {
        this.folder = folder;
        try {
            store = Files.getFileStore(folder);
        } catch (IOException e) {
            throw new StorageFault("cannot query the file system of " + folder + ": " + e.getMessage(), e);
        }
    }

    /**
     * Bytes that this process may still write. Takes microseconds; ask about once a second.
     *
     * @throws StorageFault if the file system does not answer
     */
    public long usableBytes() {
        try {
            return store.getUsableSpace();
        } catch (IOException e) {
            throw new StorageFault("cannot query the file system of " + folder + ": " + e.getMessage(), e);
        }
    }

    /** Bytes that files occupy, as in {@code df}; 0 if the file system does not answer. */
    public long usedBytes() {
        try {
            return store.getTotalSpace() - store.getUnallocatedSpace();
        } catch (IOException e) {
            return 0;
        }
    }

    /** Size of the file system, which may grow; 0 if it does not answer. */
    public long totalBytes() {
        try {
            return store.getTotalSpace();
        } catch (IOException e) {
            return 0;
        }
    }
}
