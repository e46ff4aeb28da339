package io.thalweg.broker.compaction;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What a clean section consists of, and how clean it is. Immutable.
 *
 * @param cleanedTo below it each key has one record; from it on the records were copied as they were
 * @param cleanedMillis when the cleaning ended
 * @param parts in offset order
 * @param expiredEnd the offset after the last record that a {@link JobCleaning} has removed, 0 if there is none, or
 *     {@link #UNKNOWN}. It is an optional last field, which 0.6.0 neither writes nor reads
 */
record Directory(long cleanedTo, long cleanedMillis, TombstoneAges tombstones, List<Part> parts, long expiredEnd) {

    static final long UNKNOWN = -1;

    /** That of a log without a clean section. */
    static final Directory EMPTY = new Directory(0, 0, TombstoneAges.NONE, List.of());

    Directory {
        parts = List.copyOf(parts);
    }

    Directory(long cleanedTo, long cleanedMillis, TombstoneAges tombstones, List<Part> parts) {
        this(cleanedTo, cleanedMillis, tombstones, parts, UNKNOWN);
    }

    /** The parts that reach above an offset. */
    List<Part> partsFrom(long offset) {
        int low = 0;
        int high = parts.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (parts.get(middle).nextOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return parts.subList(low, parts.size());
    }

    /** Bytes in the parts that reach above an offset. */
    long bytesFrom(long offset) {
        return partsFrom(offset).stream().mapToLong(Part::bytes).sum();
    }

    int encodedBytes() {
        return (expiredEnd == UNKNOWN ? 2 : 3) * Long.BYTES
                + tombstones.bytes()
                + Integer.BYTES
                + parts.size() * Part.BYTES;
    }

    void write(ByteBuffer target) {
        target.putLong(cleanedTo).putLong(cleanedMillis);
        tombstones.write(target);
        target.putInt(parts.size());
        parts.forEach(part -> part.write(target));
        if (expiredEnd != UNKNOWN) {
            target.putLong(expiredEnd);
        }
    }

    static Directory read(ByteBuffer source) {
        long cleanedTo = source.getLong();
        long cleanedMillis = source.getLong();
        TombstoneAges tombstones = TombstoneAges.read(source);
        List<Part> parts = new ArrayList<>();
        for (int left = source.getInt(); left > 0; left--) {
            parts.add(Part.read(source));
        }
        long expiredEnd = source.hasRemaining() ? source.getLong() : UNKNOWN;
        return new Directory(cleanedTo, cleanedMillis, tombstones, parts, expiredEnd);
    }
}
