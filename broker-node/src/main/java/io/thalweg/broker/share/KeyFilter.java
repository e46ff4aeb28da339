package io.thalweg.broker.share;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * A stored Bloom filter of the keys of the deferred records. While a new owner rebuilds the index, it shows which new
 * records need not wait for that.
 *
 * <p>Each slice of the hashes has a page, which covers the records below its own end offset. The pages are rebuilt from
 * the index in turn, so that a new key does not cause a write. A new owner reads the keys above the lowest end offset
 * from the log. The filter is valid only if all its pages exist.
 *
 * <pre>
 * page = version (1 byte), end offset (8), bits
 * </pre>
 */
final class KeyFilter {
    private static final int SLICE_BITS = 6;
    private static final int SLICES = 1 << SLICE_BITS;
    private static final long FIRST_PAGE = 3L << 61;
    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 1 + Long.BYTES;
    private static final int MAX_SLICE_BYTES = 128 << 10;
    private static final int PROBES = 5;

    /** All pages are rebuilt while this fraction of the deferred records is added. */
    private static final int UNCOVERED_PART = 32;

    /** Limits how long one write holds up the thread. */
    private static final int MAX_KEYS_PER_WRITE = 1 << 20;

    private final int minRecords;

    /** Copies of the pages, with the keys found since. Empty once the index is complete. */
    private final List<byte[]> loaded = new ArrayList<>();

    private long coveredEnd = Long.MAX_VALUE;
    private boolean lacksSpace;
    private boolean stored;
    private boolean deleting;
    private int nextSlice;
    private double staleSlices = SLICES;

    /** @param minRecords fewer deferred records get no filter */
    KeyFilter(ShareState state, int minRecords) {
        this.minRecords = minRecords;
        for (int slice = 0; slice < SLICES; slice++) {
            byte[] page = state.pages().get(FIRST_PAGE + slice);
            stored |= page != null;
            if (page != null && page.length > HEADER_BYTES) {
                loaded.add(page.clone());
                coveredEnd = Math.min(coveredEnd, ByteBuffer.wrap(page).getLong(1));
            }
        }
        if (loaded.size() < SLICES || !state.settings().orderedByKey()) {
            delete();
        }
    }

    static boolean isPage(long page) {
        return page >= FIRST_PAGE && page < FIRST_PAGE + SLICES;
    }

    /** The coordinator needs the space for unfinished records. This owner stores no further filter. */
    void yieldSpace() {
        lacksSpace = true;
        delete();
    }

    boolean isStored() {
        return stored;
    }

    boolean isDeleting() {
        return deleting;
    }

    boolean isLoaded() {
        return !loaded.isEmpty();
    }

    long loadedBytes() {
        return isLoaded() ? (long) SLICES * loaded.get(0).length : 0;
    }

    void unload() {
        loaded.clear();
    }

    void delete() {
        deleting |= stored;
        stored = false;
        staleSlices = SLICES;
        unload();
    }

    /** The loaded filter has the keys of all deferred records below this offset. */
    long coveredEnd() {
        return coveredEnd;
    }

    /** Adds the key of the first deferred record that is not covered. */
    void cover(DueRecord record) {
        long hash = KeyTails.mix(record.keyHash());
        probe(loaded.get(sliceOf(hash)), hash, true);
        coveredEnd = record.offset() + 1;
    }

    /** A record was deferred, which makes this many. */
    void added(DueRecord record, long records) {
        staleSlices =
                Math.min(SLICES, staleSlices + (double) SLICES * UNCOVERED_PART / Math.max(records, 8L * minRecords));
        if (isLoaded()) {
            cover(record);
        }
    }

    boolean mayContain(long keyHash) {
        long hash = KeyTails.mix(keyHash);
        return probe(loaded.get(sliceOf(hash)), hash, false);
    }

    private static int sliceOf(long hash) {
        return (int) (hash >>> (Long.SIZE - SLICE_BITS));
    }

    /** Returns whether all bits of a hash are set. */
    private static boolean probe(byte[] page, long hash, boolean set) {
        long bits = (long) Byte.SIZE * (page.length - HEADER_BYTES);
        for (int i = 0; i < PROBES; i++) {
            int bit = (int) ((((hash + i * (hash >>> 26)) & 0xffffffffL) * bits) >>> Integer.SIZE);
            int index = HEADER_BYTES + bit / Byte.SIZE;
            byte mask = (byte) (1 << (bit % Byte.SIZE));
            if (set) {
                page[index] |= mask;
            } else if ((page[index] & mask) == 0) {
                return false;
            }
        }
        return true;
    }

    boolean needsRefresh(long records) {
        return !lacksSpace && staleSlices >= 1 && records >= (stored ? 1 : minRecords);
    }

    /** Deletes the pages if they are invalid or no longer useful, and returns whether it did. */
    boolean takeDeletion(long records, BiConsumer<Long, byte[]> pages) {
        if (records <= minRecords / 2) {
            delete();
        }
        boolean deleted = deleting;
        for (int slice = 0; deleted && slice < SLICES; slice++) {
            pages.accept(FIRST_PAGE + slice, new byte[0]);
        }
        deleting = false;
        return deleted;
    }

    /** @param keys those of all deferred records below the read position */
    void refresh(KeyTails keys, long readPosition, BiConsumer<Long, byte[]> pages) {
        for (int visited = 0; staleSlices >= 1 && visited < MAX_KEYS_PER_WRITE; staleSlices--) {
            long first = (long) nextSlice << (Long.SIZE - SLICE_BITS);
            long[] hashes = keys.mixedHashes(first, first | (-1L >>> SLICE_BITS));
            byte[] page = new byte[HEADER_BYTES + Math.min(MAX_SLICE_BYTES, Long.BYTES + 2 * hashes.length)];
            ByteBuffer.wrap(page).put(VERSION).putLong(readPosition);
            for (long hash : hashes) {
                probe(page, hash, true);
            }
            pages.accept(FIRST_PAGE + nextSlice, page);
            nextSlice = (nextSlice + 1) % SLICES;
            visited += hashes.length;
        }
        stored = true;
    }
}
