package io.thalweg.broker.storage.cache;

import java.util.List;

/** The operating system's cache of files. Both methods are hints, and never fail. Thread-safe. */
public interface PageCache {
    /** Returns the ranges that are known not to be wholly cached, in their order. Reads no data from the disk. */
    List<FileRange> missing(List<FileRange> ranges);

    /** Reads a range into the cache. An error is left to the reader, which knows the batch that it affects. */
    void load(FileRange range);
}
