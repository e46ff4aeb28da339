package io.thalweg.broker.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KernelPageCacheTest {
    private static final int BYTES = 4 << 20;

    private final PageCache cache = new KernelPageCache();

    @TempDir
    Path directory;

    @Test
    void shouldLoadARangeWithoutItsSurroundingsAndKeepNoMapping() throws Exception {
        Path file = Files.write(
                directory.resolve("table"), new byte[BYTES], StandardOpenOption.CREATE, StandardOpenOption.SYNC);
        FileRange wanted = new FileRange(file, 1_000_001, 1_200_000);
        FileRange other = new FileRange(file, 1_300_000, 1_300_100);
        assertThat(cache.missing(List.of(wanted, other))).isEmpty();
        Eviction.evict(file);
        assertThat(cache.missing(List.of(wanted, other))).containsExactly(wanted, other);

        cache.load(wanted);

        assertThat(cache.missing(List.of(wanted, other))).containsExactly(other);
        assertThat(Files.readString(Path.of("/proc/self/maps"))).doesNotContain(file.toString());
    }

    @Test
    void shouldProbeWholeRangesWithoutLoadingThem() throws Exception {
        Path file = Files.write(
                directory.resolve("table"), new byte[BYTES], StandardOpenOption.CREATE, StandardOpenOption.SYNC);
        try (FileChannel channel = FileChannel.open(file);
                PageCache.Probe probe = cache.probe(file, channel)) {
            assertThat(probe.residency(1, BYTES)).isEqualTo(PageCache.Residency.CACHED);
            Eviction.evict(file);
            cache.load(new FileRange(file, 1_000_001, 1_200_000));
            cache.load(new FileRange(file, 3_000_000, 3_000_100));

            assertThat(probe.residency(1_000_001, 3_000_100)).isEqualTo(PageCache.Residency.MISSING);
            assertThat(probe.residency(1_000_001, 1_200_000)).isEqualTo(PageCache.Residency.CACHED);
            assertThat(probe.residency(1, BYTES + 1)).isEqualTo(PageCache.Residency.UNKNOWN);
        }
    }

    @Test
    void shouldLeaveDeletedAndTruncatedFilesToTheReader() throws IOException {
        Path truncated = Files.write(directory.resolve("truncated"), new byte[10]);
        List<FileRange> ranges =
                List.of(new FileRange(truncated, 5, 9_000), new FileRange(directory.resolve("deleted"), 0, 10));

        ranges.forEach(cache::load);

        assertThat(cache.missing(ranges)).isEmpty();
        assertThat(truncated).hasSize(10);
    }
}
