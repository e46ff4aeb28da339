package io.thalweg.broker.keys;

import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A broker's cache of the newest row, and of its record, for the keys that were used last. Thread-safe, but the entries
 * of one generation are written only by the thread that uses it.
 *
 * <p>A row stays the newest because the generation {@linkplain #update passes} every later one. A record is committed,
 * so it can only disappear: below the log start, which each lookup checks, or in a cleaning, which changes the {@link
 * KeyedLog.Edition}.
 *
 * <p>The entries of a dropped generation stay until newer ones displace them, because a search for them would block the
 * network threads. No lookup finds them: the cache lives as long as its store, which never repeats a generation's id.
 */
public final class HotKeys {
    private static final int MAX_RECORD_BYTES = 64 << 10;

    /** The heap that an entry, a record or a header takes besides its bytes. */
    private static final int OBJECT_BYTES = 128;

    /**
     * A record as a lookup has read it.
     *
     * @param readBytes the size of its batch, so that a quota does not depend on the cache
     */
    record Copy(KeyedRecord record, KeyedLog.Edition edition, int readBytes) {}

    /**
     * What is known about one hash.
     *
     * @param row the offset of the newest row; -1 if there is none
     * @param copy the record at that offset
     */
    record Newest(long row, @Nullable Copy copy, long heapBytes) {}

    /** Comparable, so that keys with colliding hashes cost logarithmic time. */
    private record Slot(long generation, long hash) implements Comparable<Slot> {
        @Override
        public int compareTo(Slot other) {
            return hash == other.hash ? Long.compare(generation, other.generation) : Long.compare(hash, other.hash);
        }
    }

    private final long maxBytes;
    private final LinkedHashMap<Slot, Newest> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    public HotKeys(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    synchronized @Nullable Newest get(long generation, long hash) {
        return entries.get(new Slot(generation, hash));
    }

    synchronized void putRow(long generation, long hash, long row) {
        put(new Slot(generation, hash), new Newest(row, null, OBJECT_BYTES));
    }

    /** Keeps a record if it is small, and is that of the newest row. */
    synchronized void putRecord(long generation, long hash, Copy copy) {
        var slot = new Slot(generation, hash);
        Newest known = entries.get(slot);
        long size = heapBytes(copy.record().content());
        if (known != null && known.row() == copy.record().offset() && size <= MAX_RECORD_BYTES) {
            put(slot, new Newest(known.row(), copy, OBJECT_BYTES + size));
        }
    }

    /** Takes the new rows of a generation, as pairs of hash and offset. */
    synchronized void update(long generation, long[] pairs) {
        for (int at = 0; at < pairs.length; at += 2) {
            Newest known = get(generation, pairs[at]);
            if (known != null && known.row() < pairs[at + 1]) {
                putRow(generation, pairs[at], pairs[at + 1]);
            }
        }
    }

    synchronized long bytes() {
        return bytes;
    }

    private void put(Slot slot, Newest entry) {
        Newest replaced = entries.put(slot, entry);
        bytes += entry.heapBytes() - (replaced == null ? 0 : replaced.heapBytes());
        while (bytes > maxBytes) {
            bytes -= entries.pollFirstEntry().getValue().heapBytes();
        }
    }

    private static long heapBytes(PlainRecord record) {
        long size = 3L * OBJECT_BYTES + length(record.key()) + length(record.value());
        for (RecordHeader header : record.headers()) {
            size += OBJECT_BYTES + 2L * header.name().length() + length(header.value());
        }
        return size;
    }

    private static int length(@Nullable ByteBuffer buffer) {
        return buffer == null ? 0 : buffer.remaining();
    }
}
