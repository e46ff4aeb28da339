package io.thalweg.broker.storage.cache;

import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;

/** The operating system's cache of files. All methods are hints, and never fail. Thread-safe. */
public interface PageCache {
    /** Whether a range is in the cache. */
    enum Residency {
        CACHED,
        /** At least one page is missing. */
        MISSING,
        /** The cache cannot be queried, as on ZFS. */
        UNKNOWN
    }

    /** Queries the cache about one file. It keeps the file on the disk until it is closed. For one thread at a time. */
    interface Probe extends AutoCloseable {
        /** Reads no data from the disk. */
        Residency residency(long from, long to);

        @Override
        void close();
    }

    /** Returns the ranges that are known not to be wholly cached, in their order. Reads no data from the disk. */
    List<FileRange> missing(List<FileRange> ranges);

    /** Prepares repeated queries about an open file that no longer grows. Each is cheaper than {@link #missing}. */
    Probe probe(Path file, FileChannel channel);

    /** Reads a range into the cache. An error is left to the reader, which knows the batch that it affects. */
    void load(FileRange range);
}
