package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.storage.journal.Journal;
import io.thalweg.codec.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * RocksDB opened on its files, with the handles of its families.
 *
 * @param handles of the default family and of each {@link Family}, by their codes
 * @param families those with tables of batches, including the numbered ones
 * @param natives what is to be closed, in reverse
 */
record RocksFiles(
        RocksDB rocks, List<ColumnFamilyHandle> handles, TableFamilies families, List<AutoCloseable> natives) {

    /**
     * Opens or creates the database.
     *
     * @throws StorageFault if the database cannot be opened
     */
    static RocksFiles open(Path directory, StorageSettings settings, AbstractEventListener listener) {
        requireCurrent(directory);
        try {
            DurableFiles.createPrivateFolder(directory);
        } catch (IOException e) {
            throw new StorageFault("cannot create " + directory + ": " + e, e);
        }
        RocksOptions options = new RocksOptions(settings, listener);
        List<ColumnFamilyDescriptor> families = new ArrayList<>();
        families.add(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, options.of(Family.STATE)));
        for (Family family : Family.values()) {
            families.add(
                    new ColumnFamilyDescriptor(family.title().getBytes(StandardCharsets.UTF_8), options.of(family)));
        }
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try {
            int fixed = families.size();
            for (TableFamily.Name name : numberedFamilies(directory)) {
                families.add(new ColumnFamilyDescriptor(name.title(), options.of(name.kind())));
            }
            RocksDB opened = RocksDB.open(options.database(), directory.toString(), families, handles);
            Map<TableFamily.Name, ColumnFamilyHandle> withTables = new HashMap<>();
            for (int i = 0; i < families.size(); i++) {
                TableFamily.Name name = TableFamily.Name.parse(families.get(i).getName());
                if (name != null) {
                    withTables.put(name, handles.get(i));
                }
            }
            TableFamilies tables = new TableFamilies(opened, options, directory, withTables);
            List<AutoCloseable> natives = new ArrayList<>(List.of(listener, options, opened, tables));
            natives.addAll(handles);
            return new RocksFiles(opened, List.copyOf(handles.subList(0, fixed)), tables, natives);
        } catch (RocksDBException e) {
            options.close();
            throw Faults.of("cannot open the database in " + directory, e);
        }
    }

    /** If the manifest is damaged, the list may be incomplete. Opening the database then reports the damage. */
    private static List<TableFamily.Name> numberedFamilies(Path directory) throws RocksDBException {
        List<TableFamily.Name> names = new ArrayList<>();
        if (areIn(directory)) {
            try (Options defaults = new Options()) {
                for (byte[] title : RocksDB.listColumnFamilies(defaults, directory.toString())) {
                    TableFamily.Name name = TableFamily.Name.parse(title);
                    if (name != null && name.number() > 0) {
                        names.add(name);
                    }
                }
            }
        }
        return names;
    }

    ColumnFamilyHandle handle(Family family) {
        return handles.get(family.code());
    }

    ColumnFamilyHandle state() {
        return handle(Family.STATE);
    }

    /** Of the last batch in a table; -1 if there is none. */
    long lastPosition() {
        Map.Entry<Long, DataTable> listed = families.tables().byFirst().lowerEntry(DataTable.FIRST_RUN_POSITION);
        return Math.max(listed == null ? -1 : listed.getValue().last(), lastPositionInData());
    }

    /** The tables of this family are listed only after the replay. */
    private long lastPositionInData() {
        try (ReadOptions options = new ReadOptions().setFillCache(false);
                RocksIterator batches = rocks.newIterator(handle(Family.DATA), options)) {
            batches.seekToLast();
            if (batches.isValid()) {
                return StateRows.row(batches.key(), Long.BYTES).getLong();
            }
            batches.status();
            return -1;
        } catch (RocksDBException e) {
            if (Faults.isCorruption(e) || Faults.isUnreadable(e)) {
                return lastPositionInManifest();
            }
            throw Faults.of("cannot find the last batch", e);
        }
    }

    /** A damaged batch concerns its own log only, and is reported when it is read. It must not prevent a start. */
    private long lastPositionInManifest() {
        return rocks.getColumnFamilyMetaData(handle(Family.DATA)).levels().stream()
                .flatMap(level -> level.files().stream())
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
