package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.storage.cache.DiskReads;
import io.thalweg.broker.storage.cache.KernelPageCache;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

final class TableFamiliesTest {
    private static final LogId KEPT = new LogId(1);

    /** Less than the shortest record that an ingestion or a new family adds to the manifest. */
    private static final int MANIFEST_STEP_BYTES = 29;

    @TempDir
    Path root;

    private OpenStore opened;

    @BeforeEach
    void open() {
        opened = OpenStore.in(root.resolve("store"), OpenStore.SMALL, 0);
    }

    @AfterEach
    void close() {
        opened.close();
    }

    @Test
    void shouldReuseFamiliesThatOneOldTableKeepsAlive() {
        opened.database().families().limitTo(3);
        TestLog kept = TestLog.created(opened.store(), KEPT);
        for (int round = 0; round < 3; round++) {
            TestLog brief = TestLog.created(opened.store(), new LogId(10 + round));
            addTables(kept, 1);
            addTables(brief, 3);
            brief.delete();
            opened.store().reclaim();
        }
        addTables(kept, 2);

        assertThat(opened.tables()).extracting(DataTable::familyNumber).containsExactly(0, 0, 0, 1, 1);
        assertThat(opened.database().tables().byFirst().values()).containsExactlyElementsOf(opened.tables());
    }

    @Test
    void shouldContinueAfterTheNewestTableInAnyFamily() {
        opened.database().families().limitTo(1);
        TestLog log = TestLog.created(opened.store());
        addTables(log, 3);
        List<DataTable> before = opened.tables();

        close();
        open();

        assertThat(opened.tables()).as("nothing is replayed twice").isEqualTo(before);
        assertThat(opened.database().tables().byFirst().values()).containsExactlyElementsOf(before);
        assertHasAll(opened, log);
    }

    @Test
    void shouldExceedTheLimitRatherThanCreateAFamilyOnAFullDisk() throws RocksDBException {
        TableFamilies families = opened.database().families();
        families.limitTo(1);
        addTables(TestLog.created(opened.store()), 2);
        TableFamily last = families.of(opened.tables().get(1));

        assertThat(families.withRoom(Family.DATA, TableFamilies.MIN_FREE_BYTES - 1))
                .isSameAs(last);
        assertThat(families.withRoom(Family.DATA, TableFamilies.MIN_FREE_BYTES).count())
                .isZero();
    }

    @Test
    void shouldReportWhatChangedSinceTheLastCall() throws RocksDBException {
        TableList tables = opened.database().tables();
        TestLog deleted = TestLog.created(opened.store());
        addTables(deleted, 2);
        tables.takeChanged();
        DataTable gone = opened.tables().get(0);

        addTables(deleted, 1);
        TableFamily family = opened.database().families().of(gone);
        family.list();
        family.delete(List.of(gone));

        assertThat(tables.takeChanged())
                .containsExactly(gone.first(), opened.tables().get(1).first());
        assertThat(tables.takeChanged()).isEmpty();
        assertThat(tables.find(gone.first())).isNull();
    }

    @Test
    void shouldKeepListingATableThatRocksDbDidNotDelete() throws RocksDBException {
        TestLog.created(opened.store()).append(1);
        close();
        open();
        DataTable inLevelZero = opened.tables().get(0);

        opened.database().families().of(inLevelZero).delete(List.of(inLevelZero));

        assertThat(opened.database().tables().byFirst().values()).containsExactly(inLevelZero);
    }

    @Test
    void shouldCloseOnlyDeletedFiles() throws IOException, RocksDBException {
        addTables(TestLog.created(opened.store()), 2);
        Database database = opened.database();
        DataTable gone = opened.tables().get(0);
        DataTable kept = opened.tables().get(1);
        try (TableFiles files = new TableFiles(database.rocks(), database.families())) {
            assertThat(files.read(gone.first(), ByteBuffer.allocate(1))).isPositive();
            assertThat(files.read(kept.first(), ByteBuffer.allocate(1))).isPositive();

            database.families().of(gone).delete(List.of(gone));
            files.closeDeleted();

            assertThat(files.read(gone.first(), ByteBuffer.allocate(1))).isEqualTo(TableFiles.UNKNOWN);
            assertThat(files.unreadEnd(kept.first()))
                    .as("its index is still loaded")
                    .isNull();
        }
    }

    @Test
    void shouldReadThroughRocksDbFromANumberedFamily() {
        opened.database().families().limitTo(1);
        TestLog log = TestLog.created(opened.store());
        addTables(log, 2);
        IndexEntry entry;
        try (IndexCursor cursor = IndexCursor.over(opened.database())) {
            entry = Objects.requireNonNull(cursor.floor(log.id(), 1));
        }
        DiskReads disk = new DiskReads(new KernelPageCache(), Runnable::run, 1, () -> 0);
        try (DataReader data = new DataReader(opened.database(), disk)) {
            ByteBuffer batch = ByteBuffer.allocate(entry.length());
            // An interrupt closes the file, and the reader falls back to RocksDB.
            Thread.currentThread().interrupt();
            try {
                data.load(log.id(), entry, batch);
            } finally {
                Thread.interrupted();
            }

            assertThat(batch.flip())
                    .isEqualTo(opened.store().read(log.id(), 1, 2, 1).batches());
        }
    }

    @Test
    void shouldListTheCopiesThatAreIngestedWithoutHardLinks() throws IOException {
        close();
        opened = OpenStore.in(root.resolve("copied"), OpenStore.SMALL, OpenStore.FORCED, () -> 1L << 40);
        // A directory that is not empty takes the name of the link.
        Files.createDirectories(DatabaseJournal.folderIn(opened.directory()).resolve("table/taken"));
        opened.database().families().limitTo(1);
        TestLog log = TestLog.created(opened.store());
        addTables(log, 2);
        ModelInvariants.listsWhatRocksDbHas(opened.database());

        opened.store().reclaim();

        assertThat(opened.tables()).isNotEmpty().allMatch(DataTable::hasRuns);
        ModelInvariants.listsWhatRocksDbHas(opened.database());
        assertHasAll(opened, log);
    }

    /** The file of the table and the options file may be durable while the manifest has any part of its new records. */
    @Test
    void shouldSurviveAPowerLossWhileAFamilyIsCreatedAndFilled() throws IOException {
        opened.database().families().limitTo(1);
        TestLog log = TestLog.created(opened.store());
        addTables(log, 1);
        long before = Files.size(manifestIn(opened.directory()));
        addTables(log, 1);
        opened.store().sync();
        long after = Files.size(manifestIn(opened.directory()));

        Set<Integer> familiesOfLastTable = new HashSet<>();
        for (long length = before; length < after + MANIFEST_STEP_BYTES; length += MANIFEST_STEP_BYTES) {
            Path image = CrashImage.of(opened.directory(), root.resolve("image-" + length))
                    .directory();
            try (FileChannel manifest = FileChannel.open(manifestIn(image), StandardOpenOption.WRITE)) {
                manifest.truncate(length);
            }
            try (OpenStore crashed = OpenStore.in(image, OpenStore.SMALL)) {
                familiesOfLastTable.add(crashed.tables().get(1).familyNumber());
                assertHasAll(crashed, log);
                crashed.database().families().limitTo(1);
                TestLog later = TestLog.created(crashed.store(), KEPT);
                later.append(1);
                endTable(crashed);
                assertHasAll(crashed, later);
                ModelInvariants.listsWhatRocksDbHas(crashed.database());
            }
        }
        assertThat(familiesOfLastTable).as("replayed and ingested").containsExactly(0, 1);
    }

    private static Path manifestIn(Path store) throws IOException {
        try (Stream<Path> files = Files.list(store)) {
            return files.filter(file -> file.toString().contains("MANIFEST-"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void assertHasAll(OpenStore in, TestLog log) {
        assertThat(in.store().journalDamage()).isEmpty();
        assertThat(in.store().read(log.id(), 0, log.end(), OpenStore.MEBIBYTE).nextOffset())
                .isEqualTo(log.end());
    }

    /** Each table has one batch. */
    private void addTables(TestLog log, int count) {
        for (int i = 0; i < count; i++) {
            log.append(1);
            endTable(opened);
        }
    }

    private static void endTable(OpenStore in) {
        Rows rows = new Rows(in.database(), 1 << 10);
        rows.put(Family.STATE, StateRows.countersKey(), in.database().counters().value());
        in.database().writeToNewFile(rows);
        in.database().ingestFullFiles();
    }
}
