package io.thalweg.broker.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.thalweg.broker.log.ScratchFile;
import io.thalweg.broker.storage.folder.UnlinkedFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskCacheTest {
    private static final int BLOCK_BYTES = 256 << 10;
    private static final long ERASE_MILLIS = 800_000;

    private final List<ScratchFile> files = new ArrayList<>();
    private final List<Runnable> hungTasks = new ArrayList<>();
    private final DiskCache cache;
    private Path directory;
    private boolean hangs;
    private long freeBytes = 100L << 30;
    private long millis = -5_000;

    DiskCacheTest(@TempDir Path directory) {
        this.directory = directory;
        var ports = new DiskCache.Ports(this::create, this::execute, this::execute, () -> freeBytes, () -> millis);
        cache = new DiskCache(ports, 40L * BLOCK_BYTES, Duration.ofMillis(ERASE_MILLIS));
    }

    @AfterEach
    void close() {
        cache.close();
        assertThat(openFiles()).isZero();
    }

    @Test
    void shouldKeepTheNewestBlocksInFilesWithoutNames() {
        offer(0, 100, false);

        assertThat(cache.usedBytes()).isBetween(37L * BLOCK_BYTES, 40L * BLOCK_BYTES);
        assertThat(cache.read(59)).isNull();
        IntStream.range(63, 100).forEach(key -> assertThat(cache.read(key)).isEqualTo(block(key)));
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void shouldGiveUpItsSpaceAsTheDiskFills() {
        offer(0, 40, false);
        freeBytes = DiskCache.RESERVE_BYTES + 60L * BLOCK_BYTES;
        cache.trim();
        assertThat(cache.usedBytes()).isBetween(7L * BLOCK_BYTES, 10L * BLOCK_BYTES);

        freeBytes = DiskCache.RESERVE_BYTES;
        cache.trim();
        offer(40, 50, false);

        assertThat(openFiles()).isZero();
    }

    @Test
    void shouldEraseABlockWithinAQuarterOfTheErasureTimeAfterItsLoad() {
        long loadedMillis = millis;
        millis += ERASE_MILLIS / 8 - 1;
        cache.offer(1, block(1), loadedMillis, false);
        assertThat(openFiles()).isOne();

        millis += ERASE_MILLIS / 8;
        cache.trim();
        cache.offer(2, block(2), loadedMillis, false);

        assertThat(openFiles()).isZero();
    }

    @Test
    void shouldWriteLittleOfAFastReplay() {
        offer(0, 100, true);

        assertThat(cache.usedBytes()).isEqualTo(DiskCache.FINISHED_BYTES_PER_SECOND);
    }

    @Test
    void shouldReplaceACorruptBlock() {
        offer(0, 1, false);
        files.get(0).write(200_000, ByteBuffer.wrap(new byte[] {1}));
        assertThat(cache.read(0)).isNull();

        millis += DiskCache.PAUSE_MILLIS;
        offer(0, 1, false);

        assertThat(cache.read(0)).isEqualTo(block(0));
    }

    @Test
    void shouldPauseAfterAFailedWrite() {
        Path writable = directory;
        directory = writable.resolve("missing");
        offer(0, 1, false);
        assertThat(cache.isWritable()).isFalse();

        directory = writable;
        millis += DiskCache.PAUSE_MILLIS;
        offer(1, 2, false);

        assertThat(cache.read(0)).isNull();
        assertThat(cache.read(1)).isEqualTo(block(1));
    }

    @Test
    void shouldBoundItsMemoryAndWaitOnlyOnceWhileTheDiskHangs() {
        offer(0, 10, false);
        hangs = true;

        offer(10, 100, false);
        IntStream.range(0, 10).forEach(key -> assertThat(cache.read(key)).isNull());

        assertThat(hungTasks).hasSize((int) (DiskCache.MAX_QUEUED_BYTES / BLOCK_BYTES) + 1);
    }

    private void offer(int from, int to, boolean finished) {
        IntStream.range(from, to).forEach(key -> cache.offer(key, block(key), millis, finished));
    }

    private static ByteBuffer block(int key) {
        return ByteBuffer.allocate(BLOCK_BYTES).putInt(0, key).putInt(BLOCK_BYTES - 4, key);
    }

    private long openFiles() {
        return files.stream()
                .filter(file -> catchThrowable(() -> file.read(0, 1)) == null)
                .count();
    }

    private ScratchFile create() {
        ScratchFile file = new UnlinkedFile(directory.resolve("cache"));
        files.add(file);
        return file;
    }

    private void execute(Runnable task) {
        if (hangs) {
            hungTasks.add(task);
        } else {
            task.run();
        }
    }
}
