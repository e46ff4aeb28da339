package io.thalweg.broker.storage.cache;

import java.nio.file.Path;
import java.util.Comparator;

/** The bytes of a file from one place up to, but not including, another. */
public record FileRange(Path file, long from, long to) {
    static final Comparator<FileRange> ORDER =
            Comparator.comparing(FileRange::file).thenComparingLong(FileRange::from);

    /** A cloud volume transfers about this much in the time of one operation, so a smaller gap is read along. */
    static final int BYTES_PER_OPERATION = 32 << 10;

    public long bytes() {
        return to - from;
    }

    /** Returns the load that reading this range puts on a disk, in bytes. */
    public long cost() {
        return Math.max(BYTES_PER_OPERATION, bytes());
    }

    /** Whether one read of both ranges is cheaper than two. */
    public boolean isNear(FileRange other) {
        return other.from - to <= BYTES_PER_OPERATION
                && from - other.to <= BYTES_PER_OPERATION
                && file.equals(other.file);
    }

    /** Returns the range that spans this one and another of the same file. */
    public FileRange with(FileRange other) {
        return new FileRange(file, Math.min(from, other.from), Math.max(to, other.to));
    }
}
