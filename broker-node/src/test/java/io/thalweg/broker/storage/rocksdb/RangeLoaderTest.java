package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The clock decides whether a transfer counts as slow, so no test depends on the speed of the disk. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the sendfile of Linux")
class RangeLoaderTest {
    private static final Path THREAD_IO = Path.of("/proc/thread-self/io");

    /** More than one step of a transfer, and less than the default read-ahead window, so any disk reads it at once. */
    private static final int BATCH_BYTES = 120_000;

    private static final int BATCHES = 1 + RangeLoader.READS_AFTER_MISS;

    /** The broker leads one of three logs. */
    private static final int STRIDE = 3 * BATCH_BYTES;

    private static final long SLOW_NANOS = 10_000_000;

    @TempDir
    Path directory;

    private final RangeLoader loader = new RangeLoader(this::tick);
    private Path table;
    private long nanos;
    private long tickNanos = SLOW_NANOS;

    private long tick() {
        nanos += tickNanos;
        return nanos;
    }

    @BeforeEach
    void writeTable() throws IOException {
        byte[] bytes = new byte[(BATCHES + 1) * STRIDE];
        new Random(1).nextBytes(bytes);
        table = Files.write(directory.resolve("table"), bytes, StandardOpenOption.CREATE, StandardOpenOption.SYNC);
    }

    @AfterEach
    void close() {
        loader.close();
    }

    private void load(long from, int bytes) throws IOException {
        try (FileChannel file = FileChannel.open(table)) {
            loader.loadInterleaved(table, file, from, bytes);
        }
    }

    /** Returns whether the range was copied, which unlike a transfer moves the channel. */
    private boolean copies(long from, int bytes) throws IOException {
        try (FileChannel file = FileChannel.open(table)) {
            loader.loadInterleaved(table, file, from, bytes);
            assertThat(file.position()).isIn(0L, from + bytes);
            return file.position() > 0;
        }
    }

    private void evict() throws IOException, InterruptedException {
        Process dd = new ProcessBuilder("dd", "if=" + table, "iflag=nocache", "count=0").start();
        assumeTrue(dd.waitFor() == 0 && Files.isReadable(THREAD_IO), "needs GNU dd and I/O accounting");
    }

    private static int pageBytes() throws IOException {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/smaps"), StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.startsWith("KernelPageSize:"))
                    .mapToInt(line -> Integer.parseInt(line.replaceAll("\\D", "")) << 10)
                    .min()
                    .orElse(4 << 10);
        }
    }

    private static long diskBytes() throws IOException {
        String field = "read_bytes: ";
        return Files.readAllLines(THREAD_IO).stream()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.substring(field.length())))
                .sum();
    }

    @Test
    void shouldLoadAnUncachedRangeButNotTheBatchesOfOtherLogs() throws Exception {
        assumeTrue(pageBytes() <= 16 << 10, "larger memory pages contain too much of the neighboring batches");
        load(0, BATCH_BYTES);
        evict();
        long before = diskBytes();

        for (int batch = 1; batch < BATCHES; batch++) {
            load((long) batch * STRIDE, BATCH_BYTES);
        }
        long loaded = diskBytes() - before;
        try (FileChannel file = FileChannel.open(table)) {
            for (int batch = 1; batch < BATCHES; batch++) {
                file.read(ByteBuffer.allocate(1), (long) batch * STRIDE + BATCH_BYTES - 1);
            }
        }

        assumeTrue(loaded > 0, "needs a file system on a disk");
        long wanted = (BATCHES - 1L) * BATCH_BYTES;
        assertThat(loaded).isGreaterThanOrEqualTo(wanted);
        assertThat(diskBytes() - before).isLessThan(wanted * 3 / 2);
    }

    @Test
    void shouldCopyOnlyTheRangesThatFollowASlowTransfer() throws IOException {
        assertThat(copies(0, BATCH_BYTES)).isFalse();
        tickNanos = 1_000;

        for (int batch = 1; batch < 3 * BATCHES; batch++) {
            assertThat(copies(1, 3 * STRIDE)).as("range %d", batch).isEqualTo(batch < BATCHES);
        }
    }

    @Test
    void shouldReportATruncatedFileWhenItCopies() throws IOException {
        load(0, BATCH_BYTES);

        assertThatThrownBy(() -> load(Files.size(table) - BATCH_BYTES + 1, BATCH_BYTES))
                .isInstanceOf(EOFException.class);
    }
}
