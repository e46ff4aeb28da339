package io.thalweg.broker.compaction;

import java.util.HashMap;
import java.util.Map;

/**
 * A sparse bit set of the records that a newer record of the same key replaces, indexed by {@linkplain LogScan
 * position}. Not thread-safe.
 */
final class SupersededRecords {

    private static final int PAGE_BITS = 12;
    private static final int PAGE_WORDS = (1 << PAGE_BITS) / Long.SIZE;

    /** A page and its entry in the map. */
    private static final int PAGE_BYTES = PAGE_WORDS * Long.BYTES + 80;

    private final Map<Long, long[]> pages = new HashMap<>();

    void add(long position) {
        long[] page = pages.computeIfAbsent(position >>> PAGE_BITS, unused -> new long[PAGE_WORDS]);
        page[wordOf(position)] |= bitOf(position);
    }

    boolean contains(long position) {
        long[] page = pages.isEmpty() ? null : pages.get(position >>> PAGE_BITS);
        return page != null && (page[wordOf(position)] & bitOf(position)) != 0;
    }

    /** Whether the set takes more memory than this. One page is always allowed. */
    boolean exceeds(long bytes) {
        return pages.size() > 1 && (long) pages.size() * PAGE_BYTES > bytes;
    }

    void clear() {
        pages.clear();
    }

    private static int wordOf(long position) {
        return (int) (position / Long.SIZE % PAGE_WORDS);
    }

    private static long bitOf(long position) {
        return 1L << (position % Long.SIZE);
    }
}
