package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.storage.journal.Journal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * RocksDB opened on its files, with the handles of its families.
 *
 * @param handles of the default family and of each {@link Family}, by their codes
 * @param natives what is to be closed, in reverse
 */
record RocksFiles(RocksDB rocks, List<ColumnFamilyHandle> handles, List<AutoCloseable> natives) {

    /**
     * Opens or creates the database.
     *
     * @throws StorageFault if the database cannot be opened
     */
    static RocksFiles open(Path directory, StorageSettings settings, AbstractEventListener listener) {
        requireCurrent(directory);
        RocksOptions options = new RocksOptions(settings, listener);
        List<ColumnFamilyDescriptor> families = new ArrayList<>();
        families.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, options.of(Family.STATE)));
        for (Family family : Family.values()) {
            families.add(
                    new ColumnFamilyDescriptor(family.title().getBytes(StandardCharsets.UTF_8), options.of(family)));
        }
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try {
            RocksDB opened = RocksDB.open(options.database(), directory.toString(), families, handles);
            List<AutoCloseable> natives = new ArrayList<>(List.of(listener, options, opened));
            natives.addAll(handles);
            return new RocksFiles(opened, List.copyOf(handles), natives);
        } catch (RocksDBException e) {
            options.close();
            throw Faults.of("cannot open the database in " + directory, e);
        }
    }

    ColumnFamilyHandle handle(Family family) {
        return handles.get(family.code());
    }

    ColumnFamilyHandle state() {
        return handle(Family.STATE);
    }

    /** Of the last batch in a table; -1 if there is none. */
    long lastPosition() {
        try (ReadOptions options = new ReadOptions().setFillCache(false);
                RocksIterator batches = rocks.newIterator(handle(Family.DATA), options)) {
            batches.seekToLast();
            if (batches.isValid()) {
                return StateRows.row(batches.key(), Long.BYTES).getLong();
            }
            batches.status();
            return -1;
        } catch (RocksDBException e) {
            if (Faults.isCorruption(e)) {
                return lastPositionInManifest();
            }
            throw Faults.of("cannot find the last batch", e);
        }
    }

    /** A damaged batch concerns its own log only, and is reported when it is read. It must not prevent a start. */
    private long lastPositionInManifest() {
        byte[] family = Family.DATA.title().getBytes(StandardCharsets.UTF_8);
        return rocks.getLiveFilesMetaData().stream()
                .filter(file -> Arrays.equals(file.columnFamilyName(), family))
                .mapToLong(file -> StateRows.row(file.largestKey(), Long.BYTES).getLong())
                .max()
                .orElse(-1);
    }

    static boolean areIn(Path directory) {
        return Files.exists(directory.resolve("CURRENT"));
    }

    /** Without that file RocksDB would create a new database and delete the files of the old one. */
    private static void requireCurrent(Path directory) {
        if (areIn(directory)) {
            return;
        }
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(directory, "*.sst")) {
            if (tables.iterator().hasNext() || Journal.isIn(DatabaseJournal.folderIn(directory))) {
                throw new StorageFault("the database in " + directory + " has lost its file CURRENT");
            }
        } catch (NoSuchFileException e) {
            return;
        } catch (IOException e) {
            throw new StorageFault("cannot list " + directory + ": " + e.getMessage(), e);
        }
    }
}
