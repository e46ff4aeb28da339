package io.thalweg.broker.storage.cache;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** Controls and observes the real page cache. A test is skipped where that is impossible. */
public final class Eviction {
    private static final Path THREAD_IO = Path.of("/proc/thread-self/io");

    private Eviction() {}

    /** Removes a synced file from the cache. */
    public static void evict(Path file) throws IOException, InterruptedException {
        assumeTrue(Files.isReadable(THREAD_IO), "needs I/O accounting");
        assumeTrue(Set.of("ext4", "xfs").contains(Files.getFileStore(file).type()), "needs ext4 or XFS");
        Process dd = new ProcessBuilder("dd", "if=" + file, "iflag=nocache", "count=0").start();
        assumeTrue(dd.waitFor() == 0, "needs GNU dd");
    }

    /** Returns the bytes that this thread has read from disks. */
    public static long threadReadBytes() throws IOException {
        String field = "read_bytes: ";
        return Files.readAllLines(THREAD_IO).stream()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.substring(field.length())))
                .sum();
    }
}
