package io.thalweg.broker.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes finished files tables of RocksDB: under a second name, without a copy. Thread-safe. */
final class TableIngester implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TableIngester.class);

    private final RocksFiles files;
    private final Path second;
    private final IngestExternalFileOptions named = new IngestExternalFileOptions().setMoveFiles(true);
    private final IngestExternalFileOptions copied = new IngestExternalFileOptions();
    private boolean copies;
    private volatile long ingestedFile;

    /** @param folder of the journal */
    TableIngester(RocksFiles files, Path folder) {
        this.files = files;
        this.second = folder.resolve("table");
    }

    /** A crash may have left the second name of a file that nobody needs any more. */
    void begin() throws IOException {
        Files.deleteIfExists(second);
    }

    /**
     * On return the database has the table durably, and the file is still there under its own name.
     *
     * @param first {@link DataTable#first}
     * @param last {@link DataTable#last}
     */
    synchronized void ingest(Path table, long first, long last) throws RocksDBException {
        long bytes = table.toFile().length();
        Family kind = DataTable.isInRun(first) ? Family.RUNS : Family.DATA;
        TableFamily family = files.families().withRoom(kind, table.toFile().getUsableSpace());
        family.add(first, last, bytes, handle -> ingest(handle, table));
    }

    private long ingest(ColumnFamilyHandle family, Path table) throws RocksDBException {
        if (!copies && hasSecondName(table)) {
            files.rocks().ingestExternalFile(family, List.of(second.toString()), named);
        } else {
            files.rocks().ingestExternalFile(family, List.of(table.toString()), copied);
        }
        return ingestedFile;
    }

    /** RocksDB reports the new name of a file to its listener, on the ingesting thread. */
    void onIngested(String path) {
        ingestedFile = DataTable.numberOf(path);
    }

    private boolean hasSecondName(Path table) {
        try {
            Files.deleteIfExists(second);
            Files.createLink(second, table);
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            copies = true;
            LOG.warn(
                    "The file system of {} does not support hard links, so every record is written twice. Use another"
                            + " file system for better performance: {}",
                    table.getParent(),
                    e.toString());
            return false;
        }
    }

    @Override
    public void close() {
        named.close();
        copied.close();
    }
}
