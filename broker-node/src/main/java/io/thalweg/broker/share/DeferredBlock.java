package io.thalweg.broker.share;

import io.thalweg.broker.record.KeyHash;
import io.thalweg.codec.varint.Varints;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * The deferred records among 4,096 consecutive offsets: a stored bitmap, and index entries that are rebuilt from the
 * log. Block {@code n} is stored as page {@code 2^62 + n}:
 *
 * <pre>
 * page = version (1 byte), flags (1), earliest due time, latest due time, both longest delays (varints),
 *        if FOLLOWERS: length (varint), and one bit per offset that may follow a deferred record of its key,
 *        if BITMAP: one bit per offset; otherwise pairs of gap and length (varints)
 * </pre>
 */
final class DeferredBlock {
    static final int OFFSETS = 4_096;

    /** The fields of an index entry. The last three exist only with order by key. */
    enum Field {
        DUE(0),
        DELAY(1),
        KEY(2),
        /** The offset of the previous deferred record of the key, or {@link KeyTails#ABSENT}. */
        PREVIOUS(3),
        NEXT(4);

        private final int column;

        Field(int column) {
            this.column = column;
        }
    }

    /** The due time shares its field with the position in the block. This is in the year 73,000. */
    private static final long MAX_DUE_MILLIS = Long.MAX_VALUE / OFFSETS;

    private static final long FIRST_PAGE = 1L << 62;
    private static final int VERSION = 1;
    private static final int KEYED = 1;
    private static final int BITMAP = 2;
    private static final int FOLLOWERS = 4;

    final long base;
    final BitSet bits = new BitSet();

    /** The records that may follow a deferred record of their key. The others are <i>heads</i>. */
    final BitSet followers = new BitSet();

    /** No record that is the first deferred one of its key is due earlier. */
    long earliestMillis = Long.MAX_VALUE;

    /** No such record has a longer delay. */
    long longestDelayMillis;

    /** The bounds of all records, including those that wait for their keys. */
    long latestMillis;

    long longestOfAllMillis;
    /** Whether a record is ordered by its key. */
    boolean keyed;

    boolean changed;

    private final IndexSpace.Longs index;
    private final boolean ordered;
    private final int width;
    private int indexedBelow;
    private int linkedBelow;

    DeferredBlock(long base, IndexSpace space, boolean ordered) {
        this.base = base;
        this.ordered = ordered;
        index = space.newList();
        width = ordered ? 5 : 2;
    }

    static long baseOf(long offset) {
        return offset - offset % OFFSETS;
    }

    static long pageOf(long offset) {
        return FIRST_PAGE + offset / OFFSETS;
    }

    static boolean isPage(long page) {
        return page >= FIRST_PAGE && page <= pageOf(Long.MAX_VALUE);
    }

    static long baseOfPage(long page) {
        return (page - FIRST_PAGE) * OFFSETS;
    }

    /** Returns the first deferred offset at or after this one; {@code Long.MAX_VALUE} if there is none. */
    long next(long offset) {
        int position = bits.nextSetBit((int) Math.max(0, Math.min(OFFSETS, offset - base)));
        return position < 0 ? Long.MAX_VALUE : base + position;
    }

    long nextUnindexed() {
        return next(base + indexedBelow);
    }

    /** Returns the first record that is not in the list of its key. */
    long nextUnlinked() {
        return next(base + linkedBelow);
    }

    boolean isLinked(long offset) {
        return offset - base < linkedBelow;
    }

    void setLinked(long offset) {
        linkedBelow = (int) (offset - base) + 1;
    }

    void setHead(long offset, boolean head) {
        followers.set((int) (offset - base), !head);
    }

    void forgetHeads() {
        if (keyed) {
            followers.or(bits);
        }
    }

    boolean isHead(long offset) {
        return !keyed || !followers.get((int) (offset - base));
    }

    boolean isIndexed() {
        return bits.length() <= indexedBelow;
    }

    boolean hasEntry(long offset) {
        return offset - base < indexedBelow;
    }

    /** Entries are in offset order, and stay when their records leave. */
    int entries() {
        return index.size() / width;
    }

    void addEntry(DueRecord record, long keyHash) {
        int position = (int) (record.offset() - base);
        index.add(Math.min(record.dueMillis(), MAX_DUE_MILLIS) * OFFSETS + position);
        index.add(record.delayMillis());
        if (ordered) {
            index.add(keyHash);
            index.add(KeyTails.ABSENT);
            index.add(KeyTails.ABSENT);
        }
        indexedBelow = position + 1;
        linkedBelow = keyed ? linkedBelow : indexedBelow;
    }

    long get(int entry, Field field) {
        return index.get(entry * width + field.column);
    }

    void set(int entry, Field field, long value) {
        index.set(entry * width + field.column, value);
    }

    long offsetAt(int entry) {
        return base + get(entry, Field.DUE) % OFFSETS;
    }

    /** Whether the record is still deferred, and no earlier record of its key is. */
    boolean isFirstOfKey(int entry) {
        return bits.get((int) (offsetAt(entry) - base)) && isHead(offsetAt(entry));
    }

    DueRecord recordAt(int entry) {
        return new DueRecord(
                offsetAt(entry),
                keyed ? get(entry, Field.KEY) : KeyHash.NONE,
                get(entry, Field.DUE) / OFFSETS,
                get(entry, Field.DELAY));
    }

    int entryOf(long offset) {
        int low = 0;
        int high = (int) Math.min(entries() - 1, offset - base);
        if (offsetAt(high) == offset) {
            return high;
        }
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (offsetAt(middle) < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Forgets the due times of the records that have left. Only if the block is indexed. */
    void narrowLatest() {
        latestMillis = 0;
        longestOfAllMillis = 0;
        for (int entry = 0; entry < entries(); entry++) {
            if (bits.get((int) (offsetAt(entry) - base))) {
                widen(recordAt(entry));
            }
        }
    }

    void widen(DueRecord record) {
        latestMillis = Math.max(latestMillis, record.dueMillis());
        longestOfAllMillis = Math.max(longestOfAllMillis, record.delayMillis());
    }

    void dropIndex() {
        index.clear();
        indexedBelow = 0;
        linkedBelow = 0;
    }

    byte[] encode(boolean withHeads) {
        ByteArrayOutputStream runs = new ByteArrayOutputStream();
        byte[] bitmap = bits.toByteArray();
        int end = 0;
        while (end < bits.length() && runs.size() < bitmap.length) {
            int first = bits.nextSetBit(end);
            Varints.write(runs, first - end);
            end = bits.nextClearBit(first);
            Varints.write(runs, end - first);
        }
        boolean asBitmap = runs.size() >= bitmap.length;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(VERSION);
        out.write((keyed ? KEYED : 0) | (asBitmap ? BITMAP : 0) | (withHeads ? FOLLOWERS : 0));
        Varints.write(out, earliestMillis);
        Varints.write(out, latestMillis);
        Varints.write(out, longestDelayMillis);
        Varints.write(out, longestOfAllMillis);
        if (withHeads) {
            followers.and(bits);
            byte[] bytes = followers.toByteArray();
            Varints.write(out, bytes.length);
            out.writeBytes(bytes);
        }
        out.writeBytes(asBitmap ? bitmap : runs.toByteArray());
        return out.toByteArray();
    }

    void decode(byte[] page, long readPosition) {
        ByteBuffer in = ByteBuffer.wrap(page);
        try {
            SharePages.require(in.get() == VERSION, "its format is unknown");
            int flags = in.get();
            SharePages.require((flags & ~(KEYED | BITMAP | FOLLOWERS)) == 0, "a flag is unknown");
            keyed = ordered && (flags & KEYED) != 0;
            earliestMillis = SharePages.readVarint(in);
            latestMillis = SharePages.readVarint(in);
            longestDelayMillis = SharePages.readVarint(in);
            longestOfAllMillis = SharePages.readVarint(in);
            if (!ordered && (flags & KEYED) != 0) {
                // The state was copied to a group without order, and the bound omits records that waited for a key.
                earliestMillis = 0;
                longestDelayMillis = longestOfAllMillis;
            }
            if ((flags & FOLLOWERS) != 0) {
                int length = SharePages.readInt(in);
                SharePages.require(length <= OFFSETS / Byte.SIZE, "a range is out of place");
                byte[] bytes = new byte[length];
                in.get(bytes);
                followers.or(BitSet.valueOf(bytes));
            }
            if ((flags & BITMAP) != 0) {
                bits.or(BitSet.valueOf(in));
            } else {
                decodeRuns(in);
            }
            if ((flags & FOLLOWERS) == 0) {
                forgetHeads();
            }
        } catch (BufferUnderflowException e) {
            throw SharePages.unreadable("it is truncated");
        }
        SharePages.require(
                !bits.isEmpty() && bits.length() <= Math.min(OFFSETS, readPosition - base), "a range is out of place");
    }

    private void decodeRuns(ByteBuffer in) {
        while (in.hasRemaining()) {
            long first = (long) bits.length() + SharePages.readInt(in);
            long end = first + SharePages.readInt(in);
            SharePages.require(end <= OFFSETS, "a range is out of place");
            bits.set((int) first, (int) end);
        }
    }
}
