package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.storage.cache.FileRange;
import io.thalweg.broker.storage.cache.KernelPageCache;
import io.thalweg.broker.storage.cache.PageCache;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Counts what reads of cached tables open and map, and what they keep. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
final class OpenTablesTest {
    private static final int BATCHES = 4;

    private final CountingCache cache = new CountingCache();

    @TempDir
    Path directory;

    private OpenStore opened;
    private TestLog log;

    /** The kernel's cache. Each probe, and each call of {@code missing} with a range, is an open and a mapping. */
    private static final class CountingCache implements PageCache {
        private final PageCache kernel = new KernelPageCache();
        private final AtomicInteger opens = new AtomicInteger();
        private final AtomicInteger queries = new AtomicInteger();
        private volatile @Nullable Residency forced;

        @Override
        public List<FileRange> missing(List<FileRange> ranges) {
            opens.addAndGet(Math.min(1, ranges.size()));
            return kernel.missing(ranges);
        }

        @Override
        public Probe probe(Path file, FileChannel channel) {
            opens.incrementAndGet();
            Probe probe = kernel.probe(file, channel);
            return new Probe() {
                @Override
                public Residency residency(long from, long to) {
                    queries.incrementAndGet();
                    return Objects.requireNonNullElse(forced, probe.residency(from, to));
                }

                @Override
                public void close() {
                    probe.close();
                }
            };
        }

        @Override
        public void load(FileRange range) {
            kernel.load(range);
        }
    }

    @BeforeEach
    void createTable() {
        opened = OpenStore.in(directory, OpenStore.SMALL, OpenStore.FORCED, () -> Long.MAX_VALUE, cache);
        log = TestLog.created(opened.store());
        log.valueBytes(BatchOpener.MIN_RANGE_BYTES);
        for (int batch = 0; batch < BATCHES; batch++) {
            log.append(1);
        }
        log.state(0, log.end(), log.end());
        Rows rows = new Rows(opened.database(), 1 << 10);
        rows.put(
                Family.STATE,
                StateRows.countersKey(),
                opened.database().counters().value());
        opened.database().writeToNewFile(rows);
        opened.database().ingestFullFiles();
    }

    @AfterEach
    void close() throws IOException {
        opened.close();
        assertThat(mappings(directory)).isZero();
        assertThat(descriptors(directory)).isZero();
    }

    private BatchFiles files() {
        return Objects.requireNonNull(opened.store().openFiles(TestLog.ID, 0, log.end(), 1 << 20));
    }

    private static ByteBuffer bytesOf(BatchFiles files) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(files.bytes());
        files.read(0, files.bytes(), bytes);
        return bytes.flip();
    }

    private ByteBuffer copied() {
        return opened.store().read(TestLog.ID, 0, log.end(), 1 << 20).batches();
    }

    private static long mappings(Path path) throws IOException {
        return Files.readAllLines(Path.of("/proc/self/maps")).stream()
                .filter(line -> line.contains(path.toString()))
                .count();
    }

    private static long descriptors(Path path) throws IOException {
        try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
            return all.filter(link -> targetOf(link).startsWith(path.toString()))
                    .count();
        }
    }

    private static String targetOf(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException closedMeanwhile) {
            return "";
        }
    }

    @Test
    void shouldOpenAndMapNothingAfterTheFirstReadAndProbeEachRangeOnce() {
        files().close();
        cache.opens.set(0);
        cache.queries.set(0);

        for (int response = 0; response < 10; response++) {
            files().close();
        }
        assertThat(cache.queries).hasValue(10 * BATCHES);
        copied();

        assertThat(cache.opens).hasValue(0);
    }

    @Test
    void shouldSendNothingThatIsMissingAndLoadWhatCannotBeQueried() throws IOException {
        cache.forced = PageCache.Residency.UNKNOWN;
        try (BatchFiles files = files()) {
            assertThat(bytesOf(files)).isEqualTo(copied());
        }

        cache.forced = PageCache.Residency.MISSING;
        assertThat(opened.store().openFiles(TestLog.ID, 0, log.end(), 1 << 20)).isNull();
    }

    @Test
    void shouldReleaseADeletedTableAtOnceOrWithItsLastReader() throws IOException {
        Path table = opened.tables().get(0).path();
        try (BatchFiles sending = files()) {
            files().close();
            assertThat(mappings(table)).isEqualTo(2);

            opened.store().reclaim();

            assertThat(table).doesNotExist();
            assertThat(mappings(table)).isOne();
            assertThat(bytesOf(sending)).isEqualTo(copied());
        }
        assertThat(mappings(table)).isZero();
        assertThat(descriptors(table)).isZero();
    }

    @Test
    void shouldNotLetAnInterruptAffectOtherReaders() throws IOException {
        try (BatchFiles other = files();
                BatchFiles interrupted = files()) {
            Thread.currentThread().interrupt();
            try {
                assertThatThrownBy(() -> bytesOf(interrupted)).isInstanceOf(ClosedByInterruptException.class);
            } finally {
                Thread.interrupted();
            }
            assertThat(bytesOf(other)).isEqualTo(copied());
        }
        try (BatchFiles first = files();
                BatchFiles second = files()) {
            assertThat(bytesOf(first)).isEqualTo(bytesOf(second));
        }
    }

    @Test
    void shouldKeepOnlyTheLatestTablesAndRefuseADeletedOne(@TempDir Path other) throws IOException, RocksDBException {
        try (Database database = TinyTables.open(other)) {
            TinyTables.add(database, 2 * TableHandles.MAX_HANDLES);
            List<DataTable> tables = List.copyOf(database.tables().byFirst().values());
            DataTable last = tables.get(tables.size() - 1);
            long ofRocksDb = descriptors(other);
            try (TableHandles handles = new TableHandles(database.tables(), cache::probe)) {
                for (DataTable table : tables) {
                    handles.release(handles.borrow(table));
                }
                assertThat(mappings(other)).isEqualTo(TableHandles.MAX_HANDLES);
                assertThat(descriptors(other) - ofRocksDb).isEqualTo(TableHandles.MAX_HANDLES);
                assertThat(mappings(last.path())).isOne();

                database.families().of(last).delete(List.of(last));

                assertThatThrownBy(() -> handles.borrow(last)).isInstanceOf(NoSuchFileException.class);
            }
        }
    }
}
