package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.SumOfParts;
import io.thalweg.broker.record.SummedEnd;
import io.thalweg.broker.storage.journal.DirectWrites;
import io.thalweg.broker.storage.table.BatchBlock;
import io.thalweg.broker.storage.table.BatchBlocks;
import io.thalweg.broker.storage.table.TableEnd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Tables with one position each, which belongs to no log. */
public final class TinyTables {
    private TinyTables() {}

    /** Creates a store whose family {@code data} is full. */
    public static void createFullFamily(Path directory) throws IOException, RocksDBException {
        try (Database database = open(directory)) {
            add(database, TableFamilies.MAX_TABLES);
        }
    }

    /** Returns how many column families a closed store has besides those of every store. */
    public static int numberedFamilies(Path directory) throws RocksDBException {
        try (Options options = new Options()) {
            return RocksDB.listColumnFamilies(options, directory.toString()).size() - Family.values().length - 1;
        }
    }

    static Database open(Path directory) {
        Database database = new Database(directory, OpenStore.SMALL, DirectWrites.disabled(), fault -> {
            throw new AssertionError(fault);
        });
        database.begin();
        return database;
    }

    /** Adds all tables to the first family with room, in one ingestion. */
    static void add(Database database, int count) throws IOException, RocksDBException {
        long first = nextPosition(database);
        List<String> files = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            files.add(write(database, first + i).toString());
        }
        TableFamily family = database.families().withRoom(Family.DATA, Long.MAX_VALUE);
        try (IngestExternalFileOptions moved = new IngestExternalFileOptions()) {
            database.rocks().ingestExternalFile(family.handle(), files, moved.setMoveFiles(true));
        }
        family.list();
    }

    static long nextPosition(Database database) {
        return database.tables().count() == 0 ? 0 : database.tables().byFirst().lastKey() + 1;
    }

    static Path write(Database database, long position) throws IOException {
        Path path = database.directory().resolve("tiny-" + position);
        ByteBuffer block = ByteBuffer.allocate((int) BatchBlock.bytes(1));
        BatchBlock.put(block, position, ByteBuffer.allocate(1), SummedEnd.NONE, new SumOfParts());
        BatchBlocks blocks = new BatchBlocks(position);
        blocks.add(0, 1);
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            file.write(block.flip());
            TableEnd.append(file, blocks, block.limit());
        }
        return path;
    }
}
