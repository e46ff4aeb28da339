package io.thalweg.broker.share;

import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The scratch space for the indexes of all deferred records on a broker. Its content can be rebuilt from the logs. It
 * is divided into small chunks, and the lowest free chunk is used first. Not thread-safe.
 */
public final class IndexSpace {
    public static final int MAX_SEGMENT_LONGS = 1 << 19;

    private static final int CHUNK_LONGS = 256;
    private static final int SEGMENT_CHUNKS = MAX_SEGMENT_LONGS / CHUNK_LONGS;
    private static final long[] ZEROS = new long[CHUNK_LONGS];

    /** Enough for one record, even if it splits a bucket of {@link KeyTails}. */
    private static final int RESERVE_CHUNKS = 40;

    /** Provides the space, as a stack of segments. */
    public interface Segments {
        /** Returns a further segment of at most {@link #MAX_SEGMENT_LONGS}; null if there is no space. */
        @Nullable
        LongBuffer push();

        /** Frees the newest segment, which is not accessed again. */
        void pop();
    }

    /** Segments on the heap, without a limit. */
    public static final class HeapSegments implements Segments {
        @Override
        public LongBuffer push() {
            return LongBuffer.allocate(64 * CHUNK_LONGS);
        }

        @Override
        public void pop() {}
    }

    private final Segments source;
    private final List<LongBuffer> segments = new ArrayList<>();
    private final BitSet free = new BitSet();
    private int freeChunks;
    private int searchFrom;

    public IndexSpace(Segments source) {
        this.source = source;
    }

    /** Returns whether one more record can be indexed. */
    boolean reserve() {
        while (freeChunks < RESERVE_CHUNKS) {
            LongBuffer segment = source.push();
            if (segment == null) {
                return false;
            }
            int first = segments.size() * SEGMENT_CHUNKS;
            int chunks = segment.capacity() / CHUNK_LONGS;
            segments.add(segment);
            free.set(first, first + chunks);
            freeChunks += chunks;
            searchFrom = Math.min(searchFrom, first);
        }
        return true;
    }

    /** Keeps one unused segment, so that an index that grows and shrinks does not allocate it repeatedly. */
    private void trim() {
        for (int last = segments.size() - 1; last > 0 && isUnused(last) && isUnused(last - 1); last--) {
            freeChunks -= segments.remove(last).capacity() / CHUNK_LONGS;
            free.clear(last * SEGMENT_CHUNKS, (last + 1) * SEGMENT_CHUNKS);
            source.pop();
        }
    }

    private boolean isUnused(int segment) {
        int first = segment * SEGMENT_CHUNKS;
        return free.nextClearBit(first) - first >= segments.get(segment).capacity() / CHUNK_LONGS;
    }

    Longs newList() {
        return new Longs();
    }

    /** A growable array. Call {@link #reserve} before adding to it. */
    final class Longs {
        private int[] chunks = {};
        private int size;

        int size() {
            return size;
        }

        long get(int index) {
            int chunk = chunks[index / CHUNK_LONGS];
            return segments.get(chunk / SEGMENT_CHUNKS).get(chunk % SEGMENT_CHUNKS * CHUNK_LONGS + index % CHUNK_LONGS);
        }

        void set(int index, long value) {
            int chunk = chunks[index / CHUNK_LONGS];
            segments.get(chunk / SEGMENT_CHUNKS).put(chunk % SEGMENT_CHUNKS * CHUNK_LONGS + index % CHUNK_LONGS, value);
        }

        void add(long value) {
            if (size % CHUNK_LONGS == 0) {
                searchFrom = free.nextSetBit(searchFrom);
                free.clear(searchFrom);
                freeChunks--;
                chunks = Arrays.copyOf(chunks, chunks.length + 1);
                chunks[chunks.length - 1] = searchFrom;
            }
            set(size++, value);
        }

        /** Appends zeros. The size and the count must be multiples of a chunk. */
        void addZeros(int count) {
            for (int end = size + count; size < end; size += CHUNK_LONGS - 1) {
                add(0);
                int chunk = chunks[chunks.length - 1];
                segments.get(chunk / SEGMENT_CHUNKS).put(chunk % SEGMENT_CHUNKS * CHUNK_LONGS, ZEROS);
            }
        }

        void clear() {
            for (int chunk : chunks) {
                free.set(chunk);
                searchFrom = Math.min(searchFrom, chunk);
            }
            freeChunks += chunks.length;
            chunks = new int[0];
            size = 0;
            trim();
        }
    }
}
