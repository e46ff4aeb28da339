package io.thalweg.benchmark.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;

/** The counters of the block device under a directory. They include all its users, so the machine must be idle. */
public final class Disk {
    private static final Path DROP_CACHES = Path.of("/proc/sys/vm/drop_caches");
    private static final int SECTORS_READ = 2;
    private static final int SECTOR_BYTES = 512;
    private static final int SECTORS_WRITTEN = 6;

    private final Path statistics;

    private Disk(Path statistics) {
        this.statistics = statistics;
    }

    static Disk under(Path folder) {
        try {
            long device = ((Number) Files.getAttribute(folder, "unix:dev")).longValue();
            return new Disk(Path.of("/sys/dev/block", name(device), "stat"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Major and minor number as the system's files have them, by the number that a file's attributes give. */
    static String name(long device) {
        long major = device >>> 8 & 0xfff | device >>> 32 & ~0xfffL;
        long minor = device & 0xff | device >>> 12 & 0xfff00;
        return major + ":" + minor;
    }

    /** Syncs, and returns the bytes written so far. Empty if the directory is not on a block device. */
    OptionalLong written() throws InterruptedException {
        sync();
        return counter(Disk::bytesWritten);
    }

    /** Returns the bytes read so far. Empty if the directory is not on a block device. */
    OptionalLong read() {
        return counter(Disk::bytesRead);
    }

    /** Adds {@link Metric#DISK_READ_BYTES} for the time since an earlier {@link #read}. */
    void addReadsPerByte(Map<Metric, Double> results, OptionalLong before, long consumedBytes) {
        OptionalLong after = read();
        if (before.isPresent() && after.isPresent()) {
            results.put(Metric.DISK_READ_BYTES, (double) (after.getAsLong() - before.getAsLong()) / consumedBytes);
        }
    }

    private OptionalLong counter(ToLongFunction<String> field) {
        String stat = ProcessSet.read(statistics);
        return stat.isEmpty() ? OptionalLong.empty() : OptionalLong.of(field.applyAsLong(stat));
    }

    /** Writes all dirty pages of the machine. */
    public static void sync() throws InterruptedException {
        try {
            new ProcessBuilder("sync").start().waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void dropPageCache() throws InterruptedException {
        sync();
        try {
            Files.writeString(DROP_CACHES, "1");
        } catch (IOException e) {
            throw new UncheckedIOException("only root can drop the page cache", e);
        }
    }

    static long bytesWritten(String stat) {
        return bytes(stat, SECTORS_WRITTEN);
    }

    static long bytesRead(String stat) {
        return bytes(stat, SECTORS_READ);
    }

    private static long bytes(String stat, int field) {
        return Long.parseLong(stat.strip().split(" +", -1)[field]) * SECTOR_BYTES;
    }
}
