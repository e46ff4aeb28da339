package io.thalweg.broker.storage.rocksdb;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Spreads the tables over column families of bounded size. For each ingestion and deletion, RocksDB rebuilds the file
 * list of the family, and during an ingestion it stops all writes. That work must not grow with the store.
 *
 * <p>A new table goes to the first family of its kind that has room, and a family is created only if none has. Families
 * are reused and never dropped, so their number follows the store's peak size, however long single tables live. Which
 * family has a table is stored only in RocksDB's manifest, so there is no step that a crash could leave half done.
 * Thread-safe.
 */
final class TableFamilies implements AutoCloseable {
    /** 64 GiB of tables. An ingestion into a full family takes a few milliseconds, and 20 TB need 300 families. */
    static final int MAX_TABLES = 1_024;

    /** Creating a family rewrites RocksDB's options file, with about 6 KiB for each family, and a failure is fatal. */
    static final long MIN_FREE_BYTES = 16 << 20;

    private final RocksDB rocks;
    private final RocksOptions options;
    private final Path directory;
    private final TableList tables = new TableList();
    private final NavigableMap<TableFamily.Name, TableFamily> families = new ConcurrentSkipListMap<>(
            Comparator.comparing(TableFamily.Name::kind).thenComparingInt(TableFamily.Name::number));
    private volatile int maxTables = Integer.MAX_VALUE;

    /** Lists the tables of the numbered families. Those of the first two follow after the replay. */
    TableFamilies(
            RocksDB rocks, RocksOptions options, Path directory, Map<TableFamily.Name, ColumnFamilyHandle> handles) {
        this.rocks = rocks;
        this.options = options;
        this.directory = directory;
        handles.forEach((name, handle) -> {
            TableFamily family = new TableFamily(rocks, name, handle, directory, tables);
            families.put(name, family);
            if (name.number() > 0) {
                family.list();
            }
        });
    }

    /** Completes the list. A replay writes its tables into {@code data}, so this comes after it. */
    void listAfterReplay() {
        family(Family.DATA, 0).list();
        family(Family.RUNS, 0).list();
    }

    TableList tables() {
        return tables;
    }

    /** From now on, a family with this many tables gets no more. Before, only the first family of a kind gets any. */
    void limitTo(int tablesPerFamily) {
        maxTables = tablesPerFamily;
    }

    TableFamily of(DataTable table) {
        return family(table.family(), table.familyNumber());
    }

    /** Returns the family that has a position, if any has it. */
    ColumnFamilyHandle handleAt(long position) {
        DataTable table = tables.find(position);
        return (table != null ? of(table) : family(DataTable.isInRun(position) ? Family.RUNS : Family.DATA, 0))
                .handle();
    }

    private TableFamily family(Family kind, int number) {
        return Objects.requireNonNull(families.get(new TableFamily.Name(kind, number)));
    }

    /** Returns the family for the next table of a kind. On a full disk, the last family exceeds the limit instead. */
    synchronized TableFamily withRoom(Family kind, long freeBytes) throws RocksDBException {
        NavigableMap<TableFamily.Name, TableFamily> ofKind = families.subMap(
                new TableFamily.Name(kind, 0), true, new TableFamily.Name(kind, Integer.MAX_VALUE), true);
        for (TableFamily family : ofKind.values()) {
            if (family.count() < maxTables) {
                return family;
            }
        }
        if (freeBytes < MIN_FREE_BYTES) {
            return ofKind.lastEntry().getValue();
        }
        TableFamily.Name name = new TableFamily.Name(kind, ofKind.lastKey().number() + 1);
        ColumnFamilyHandle handle =
                rocks.createColumnFamily(new ColumnFamilyDescriptor(name.title(), options.of(kind)));
        TableFamily created = new TableFamily(rocks, name, handle, directory, tables);
        families.put(name, created);
        return created;
    }

    @Override
    public void close() {
        families.values().forEach(family -> family.handle().close());
    }
}
