package io.thalweg.benchmark.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * What was written to the disk under a folder, counted where the kernel hands it over. Everything of this disk counts,
 * so the machine has to be quiet.
 */
final class Disk {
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

    /** Bytes written up to now, with what the page cache held back; empty if the folder is on no disk of its own. */
    OptionalLong written() throws InterruptedException {
        if (!Files.exists(statistics)) {
            return OptionalLong.empty();
        }
        try {
            new ProcessBuilder("sync").inheritIO().start().waitFor();
            return OptionalLong.of(bytesWritten(Files.readString(statistics)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** By a disk's {@code stat}. */
    static long bytesWritten(String stat) {
        return Long.parseLong(stat.strip().split(" +", -1)[SECTORS_WRITTEN]) * SECTOR_BYTES;
    }
}
