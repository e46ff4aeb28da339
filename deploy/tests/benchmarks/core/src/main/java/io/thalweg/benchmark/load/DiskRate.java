package io.thalweg.benchmark.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Measures the rate of sequential, synced writes, which bounds what all replicas on the disk can store together. */
public final class DiskRate {
    private static final int BLOCK_BYTES = 8 << 20;
    private static final int ALIGNMENT = 4_096;
    private static final int SYNCS = 301;
    private static final long MAX_BYTES = 4_000_000_000L;

    private DiskRate() {}

    /** Writes random blocks to a temporary file for this time, syncs each block, and returns the rate in MB/s. */
    public static double measure(Path directory, Duration time) throws IOException {
        byte[] random = new byte[BLOCK_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        ByteBuffer block = ByteBuffer.allocateDirect(BLOCK_BYTES + ALIGNMENT)
                .alignedSlice(ALIGNMENT)
                .put(random);
        Path file = Files.createTempFile(directory, "disk-rate-", "");
        try (FileChannel channel = open(file)) {
            long began = System.nanoTime();
            long bytes = 0;
            do {
                bytes += channel.write(block.limit(BLOCK_BYTES).position(0));
                channel.force(false);
            } while (System.nanoTime() - began < time.toNanos() && bytes < MAX_BYTES);
            return bytes / 1e6 / ((System.nanoTime() - began) / 1e9);
        } finally {
            Files.delete(file);
        }
    }

    /** Prefers direct I/O, because the copy into the page cache would count as time of the disk. */
    private static FileChannel open(Path file) throws IOException {
        try {
            // By reflection, because javac warns about every direct use of this class.
            Object direct = Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
            return FileChannel.open(file, StandardOpenOption.WRITE, (OpenOption) direct);
        } catch (ReflectiveOperationException | UnsupportedOperationException | IOException unsupported) {
            return FileChannel.open(file, StandardOpenOption.WRITE);
        }
    }

    /** Returns the median time to overwrite and sync one 4 KiB block, with a pause of 1 ms between the syncs. */
    public static double syncMillis(Path directory) throws IOException, InterruptedException {
        Path file = Files.write(Files.createTempFile(directory, "disk-sync-", ""), new byte[ALIGNMENT]);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            Meter meter = new Meter();
            ByteBuffer block = ByteBuffer.allocateDirect(ALIGNMENT);
            for (int sync = 0; sync < SYNCS; sync++) {
                TimeUnit.MILLISECONDS.sleep(1);
                long began = System.nanoTime();
                channel.write(block.clear().putLong(0, began), 0);
                channel.force(false);
                meter.complete(System.nanoTime() - began);
            }
            return meter.millis(50);
        } finally {
            Files.delete(file);
        }
    }
}
