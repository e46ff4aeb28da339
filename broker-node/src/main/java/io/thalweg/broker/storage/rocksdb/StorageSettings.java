package io.thalweg.broker.storage.rocksdb;

/**
 * How much memory and disk the log store may use. The defaults suit a small broker: it takes a few tens of MB
 * outside the heap, and at most about {@code writeBufferLimitBytes + blockCacheBytes}, while it replays a journal.
 *
 * @param dataWriteBufferBytes size at which batches of a replay are flushed to a file; no others are in such a buffer
 * @param writeBuffers how many buffers of each family may exist while flushing lags behind
 * @param indexWriteBufferBytes the same for the index and the derived tables
 * @param writeBufferLimitBytes bound on all write buffers together
 * @param blockCacheBytes cache of index blocks and cold reads; what was read is in the operating system's page cache
 * @param maxJournalBytes journal kept before the buffers are flushed
 * @param backgroundJobs threads that flush and move files
 */
public record StorageSettings(
        long dataWriteBufferBytes,
        int writeBuffers,
        long indexWriteBufferBytes,
        long writeBufferLimitBytes,
        long blockCacheBytes,
        long maxJournalBytes,
        int backgroundJobs) {
    /**
     * System property instead of {@code maxJournalBytes}, for tests: files of a short journal become tables all the
     * time.
     */
    public static final String JOURNAL_PROPERTY = "thalweg.journal.bytes";

    private static final long MEBIBYTE = 1L << 20;
    private static final long LARGEST_SEGMENT_BYTES = 64 * MEBIBYTE;
    private static final long LEAST_SEGMENTS = 4;
    private static final long MIN_CACHE_BYTES = 8 * MEBIBYTE;
    private static final long MAX_CACHE_BYTES = 256 * MEBIBYTE;
    private static final int CACHES_IN_HEAP = 16;
    private static final int CACHES_READ_AHEAD = 3;
    private static final int CPUS_PER_JOB = 4;
    private static final int READS_PER_JOB = 8;

    public StorageSettings {
        requireAtLeast("dataWriteBufferBytes", dataWriteBufferBytes, MEBIBYTE);
        requireAtLeast("writeBuffers", writeBuffers, 2);
        requireAtLeast("indexWriteBufferBytes", indexWriteBufferBytes, MEBIBYTE);
        requireAtLeast("writeBufferLimitBytes", writeBufferLimitBytes, dataWriteBufferBytes);
        requireAtLeast("blockCacheBytes", blockCacheBytes, MEBIBYTE);
        requireAtLeast("maxJournalBytes", maxJournalBytes, dataWriteBufferBytes);
        requireAtLeast("backgroundJobs", backgroundJobs, 1);
    }

    /**
     * 64 MiB data buffers, three of them; 16 MiB index buffers; 256 MiB in all; 32 MiB cache; 256 MiB journal; 2 jobs.
     */
    public static StorageSettings defaults() {
        return new StorageSettings(64 * MEBIBYTE, 3, 16 * MEBIBYTE, 256 * MEBIBYTE, 32 * MEBIBYTE, 256 * MEBIBYTE, 2);
    }

    /** The defaults, with a cache and threads that follow the machine, and what {@link #JOURNAL_PROPERTY} says. */
    public static StorageSettings ofProcess(int cpus, long heapBytes) {
        StorageSettings usual = defaults();
        long journal = Long.getLong(JOURNAL_PROPERTY, usual.maxJournalBytes);
        return new StorageSettings(
                Math.min(usual.dataWriteBufferBytes, journal),
                usual.writeBuffers,
                usual.indexWriteBufferBytes,
                usual.writeBufferLimitBytes,
                Math.min(
                        MAX_CACHE_BYTES,
                        Math.max(
                                MIN_CACHE_BYTES,
                                (heapBytes / CACHES_IN_HEAP + MIN_CACHE_BYTES / 2)
                                        / MIN_CACHE_BYTES
                                        * MIN_CACHE_BYTES)),
                journal,
                Math.max(usual.backgroundJobs, cpus / CPUS_PER_JOB));
    }

    /** Bound on the memory outside the heap, but for what one write and one flush are above it. */
    public long memoryBytes() {
        return writeBufferLimitBytes + blockCacheBytes;
    }

    /** Size at which a file of the journal is full: as large as is useful, but a small part of the whole. */
    long journalSegmentBytes() {
        return Math.min(LARGEST_SEGMENT_BYTES, Math.max(MEBIBYTE, maxJournalBytes / LEAST_SEGMENTS));
    }

    /** The most reads that wait for the disk at once. */
    int parallelReads() {
        return READS_PER_JOB * backgroundJobs;
    }

    /** The page cache that batches may take between their load and their read. */
    long readAheadBytes() {
        return CACHES_READ_AHEAD * blockCacheBytes;
    }

    /** The heap in which the collector sorts batches. */
    int copyBufferBytes() {
        return (int) Math.min(blockCacheBytes, journalSegmentBytes());
    }

    private static void requireAtLeast(String name, long value, long least) {
        if (value < least) {
            throw new IllegalArgumentException(name + " is " + value + ", must be at least " + least);
        }
    }
}
