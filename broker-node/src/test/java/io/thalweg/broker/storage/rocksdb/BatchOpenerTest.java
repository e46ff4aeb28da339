package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.testing.SliceFiles;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.storage.journal.Journal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Batches that are left in their files are those that a read returns. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "batches are sent from their files only on Linux")
class BatchOpenerTest {
    private static final int LARGE = BatchOpener.MIN_RANGE_BYTES;

    @TempDir
    Path directory;

    private OpenStore opened;
    private TestLog log;

    @BeforeEach
    void create() {
        opened = OpenStore.in(directory, OpenStore.SMALL, OpenStore.FORCED, () -> Long.MAX_VALUE);
        log = TestLog.created(opened.store());
    }

    @AfterEach
    void close() {
        opened.close();
    }

    /** Another log fills the journal file, which then becomes a table. */
    private void ingest() {
        log.state(0, log.end(), log.end());
        TestLog filler = TestLog.created(opened.store(), new LogId(18));
        filler.valueBytes(600 << 10);
        filler.append(1);
        filler.append(1);
        opened.store().sync();
        await().pollDelay(Duration.ZERO)
                .until(() -> !opened.tables().isEmpty()
                        && opened.database()
                                        .readFromJournal(opened.tables().get(0).first(), ByteBuffer.allocate(0))
                                == Journal.TAKEN);
    }

    private List<RecordBatch> append(int batches, int bytes) {
        log.valueBytes(bytes / 2);
        return IntStream.range(0, batches).mapToObj(batch -> log.append(2)).toList();
    }

    private @Nullable BatchFiles files(long offset) {
        return opened.store().openFiles(TestLog.ID, offset, log.end(), 1 << 20);
    }

    private ByteBuffer read(long offset) {
        return opened.store().read(TestLog.ID, offset, log.end(), 1 << 20).batches();
    }

    private static void assertHas(BatchFiles files, ByteBuffer expected) throws IOException {
        assertThat(files.bytes()).isEqualTo(expected.remaining());
        for (int from : new int[] {0, 1, files.bytes() / 2, files.bytes() - 1}) {
            for (int to : new int[] {from + 1, (from + files.bytes()) / 2, files.bytes()}) {
                ByteBuffer part = expected.slice(from, to - from);
                var sent = new ByteArrayOutputStream();
                assertThat(files.transferTo(from, to, Channels.newChannel(sent)))
                        .isEqualTo(part.remaining());
                assertThat(ByteBuffer.wrap(sent.toByteArray())).isEqualTo(part);
                ByteBuffer copy = ByteBuffer.allocate(files.bytes());
                files.read(from, to, copy);
                assertThat(copy.flip()).isEqualTo(part);
            }
        }
        assertThat(files.headers())
                .isEqualTo(new SliceFiles(new LogSlice(0, files.nextOffset(), expected), () -> {}).headers());
    }

    @Test
    void shouldOpenTablesButNotTheJournalAndOutliveTheirDeletion() throws IOException {
        append(4, LARGE);
        assertThat(files(0)).isNull();
        ingest();
        Path table = opened.tables().get(0).path();

        try (BatchFiles files = Objects.requireNonNull(files(3))) {
            opened.store().reclaim();

            assertThat(table).doesNotExist();
            assertThat(files.nextOffset()).isEqualTo(8);
            assertThat(files.records()).isEqualTo(6);
            assertHas(files, read(3));
        }
    }

    @Test
    void shouldOpenSmallBatchesOnlyOnceTheyAreSortedAndStopAtAWithheldOne() throws IOException {
        append(10, BatchOpener.MIN_BATCH_BYTES);
        ByteBuffer expected = read(0);
        log.appendPart();
        ingest();
        assertThat(files(0)).isNull();

        opened.store().reclaim();

        try (BatchFiles files = Objects.requireNonNull(files(0))) {
            assertHas(files, expected);
        }
        assertThat(files(20)).isNull();
    }

    @Test
    void shouldLeaveABatchWithAWrongLengthOrStampToTheNormalRead() throws IOException {
        RecordBatch second = append(3, LARGE).get(1);
        ingest();
        Path table = opened.tables().get(0).path();
        byte[] good = Files.readAllBytes(table);
        int start = IntStream.range(0, good.length - second.length())
                .filter(at -> ByteBuffer.wrap(good, at, second.length()).equals(second.bytes()))
                .findFirst()
                .orElseThrow();

        try (FileChannel file = FileChannel.open(table, StandardOpenOption.WRITE)) {
            // Total length, base offset, leader epoch and append time.
            for (int at = start + 4; at < start + 32; at++) {
                file.write(ByteBuffer.wrap(new byte[] {(byte) (good[at] ^ 1)}), at);
                assertThat(files(0)).as("byte %d", at - start).isNull();
                file.write(ByteBuffer.wrap(good, at, 1), at);
            }
            Objects.requireNonNull(files(0)).close();

            file.truncate(start + second.length() - 1);
            assertThat(opened.store().openFiles(TestLog.ID, 2, 4, 1 << 20))
                    .as("in its last page")
                    .isNull();
            assertThat(files(2)).as("in a truncated file").isNull();
        }
    }

    @Test
    void shouldBoundTheOpenFiles() {
        append(1, LARGE);
        ingest();
        List<BatchFiles> held = new ArrayList<>();
        for (int i = 0; i < TableHandles.MAX_HANDLES; i++) {
            held.add(Objects.requireNonNull(files(0)));
        }

        assertThat(files(0)).isNull();
        held.forEach(BatchFiles::close);
        Objects.requireNonNull(files(0)).close();
    }
}
