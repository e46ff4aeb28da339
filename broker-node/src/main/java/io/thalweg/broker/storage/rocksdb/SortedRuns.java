package io.thalweg.broker.storage.rocksdb;

import java.util.Arrays;

/**
 * Key index rows in memory, each a hash and an offset. They are ordered as in the store: by unsigned hash, and then by
 * descending offset. Not thread-safe.
 *
 * <p>The array is a merge sort in progress: it has one sorted run for each set bit of the row count, the longest first.
 * Lookups therefore need no further structure, and take polylogarithmic time even if all rows have the same hash.
 */
final class SortedRuns {
    private static final long[] NONE = {};

    /** Indexes into this array are even, and address the hash of a row. */
    private long[] rows = NONE;

    private int length;

    /** Returns the size of the array. */
    long bytes() {
        return (long) rows.length * Long.BYTES;
    }

    /** Adds the hash and the offset of each row, in any order. */
    void add(long[] added) {
        int end = length + added.length;
        if (end > rows.length) {
            rows = Arrays.copyOf(rows, Math.max(end, rows.length + rows.length / 4));
        }
        System.arraycopy(added, 0, rows, length, added.length);
        long[] scratch = new long[Integer.highestOneBit(length ^ end) / 2];
        while (length < end) {
            length += 2;
            for (int run = 2; (length & run) == 0; run *= 2) {
                merge(rows, length - 2 * run, length - run, length, scratch);
            }
        }
    }

    /** Returns a sorted copy of all rows, including duplicates. */
    long[] sorted() {
        long[] all = Arrays.copyOf(rows, length);
        long[] scratch = new long[length - Integer.highestOneBit(length)];
        for (int middle = startOfRun(length); middle > 0; middle = startOfRun(middle)) {
            merge(all, startOfRun(middle), middle, length, scratch);
        }
        return all;
    }

    /** Returns the nearest offset with a hash, from an offset on, which is included; -1 if there is none. */
    long find(long hash, long fromOffset, boolean descending) {
        long found = -1;
        for (int end = length; end > 0; end = startOfRun(end)) {
            int start = startOfRun(end);
            int at = descending ? seek(start, end, hash, fromOffset) : seek(start, end, hash, fromOffset - 1) - 2;
            if (at >= start && at < end && rows[at] == hash) {
                found = nearer(found, rows[at + 1], descending);
            }
        }
        return found;
    }

    /** Combines two results of a search, either of which may be -1. */
    static long nearer(long one, long other, boolean descending) {
        return descending || one < 0 || other < 0 ? Math.max(one, other) : Math.min(one, other);
    }

    private static int startOfRun(int end) {
        return end & (end - 1);
    }

    /** Returns the first row of a run that does not precede the given one, or the end of the run. */
    private int seek(int start, int end, long hash, long offset) {
        int low = start / 2;
        int high = end / 2;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (precedes(rows[2 * middle], rows[2 * middle + 1], hash, offset)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return 2 * low;
    }

    /** Merges two adjacent runs, from their ends. The scratch array must hold the second. */
    private static void merge(long[] rows, int start, int middle, int end, long[] scratch) {
        System.arraycopy(rows, middle, scratch, 0, end - middle);
        int first = middle - 2;
        int second = end - middle - 2;
        for (int to = end - 2; first >= start && second >= 0; to -= 2) {
            if (precedes(scratch[second], scratch[second + 1], rows[first], rows[first + 1])) {
                rows[to] = rows[first];
                rows[to + 1] = rows[first + 1];
                first -= 2;
            } else {
                rows[to] = scratch[second];
                rows[to + 1] = scratch[second + 1];
                second -= 2;
            }
        }
        System.arraycopy(scratch, 0, rows, start, second + 2);
    }

    private static boolean precedes(long hash, long offset, long otherHash, long otherOffset) {
        return hash == otherHash ? offset > otherOffset : Long.compareUnsigned(hash, otherHash) < 0;
    }
}
