package io.thalweg.broker.storage.journal;

import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.storage.table.BatchBlock;
import java.nio.ByteBuffer;

/**
 * Takes the payload of a frame apart: per row its kind (1), family (1), length of key and value (4 each), then both; a
 * batch as {@link BatchBlock}. {@link RowKind#PUT_PACKED} has a shorter form.
 */
public final class RowReader {
    static final int HEADER_BYTES = 2 + 2 * Integer.BYTES;
    static final int PACKED_HEADER_BYTES = 4;

    private RowReader() {}

    /** What is to be done with each row. The buffers are valid only during the call. */
    public interface Handler<E extends Exception> {
        void put(int family, ByteBuffer key, ByteBuffer value) throws E;

        /** @param key the batch's position */
        void putBatch(int family, ByteBuffer key, ByteBuffer batch) throws E;

        void delete(int family, ByteBuffer key) throws E;

        void deleteRange(int family, ByteBuffer from, ByteBuffer toExclusive) throws E;
    }

    /**
     * Hands over all rows between position and limit, in the order in which they were added.
     *
     * @throws StorageFault if the bytes are not rows: the frame is intact, so something else wrote it
     */
    public static <E extends Exception> void read(ByteBuffer payload, Handler<E> handler) throws E {
        int at = payload.position();
        int end = payload.limit();
        while (at < end) {
            if (payload.get(at) == RowKind.PUT_PACKED.code()) {
                at = readPacked(payload, at, handler);
                continue;
            }
            RowKind kind = end - at < HEADER_BYTES ? null : RowKind.ofCode(payload.get(at));
            if (kind == null) {
                throw noRow(at);
            }
            int family = payload.get(at + 1) & 0xff;
            int keyBytes = payload.getInt(at + 2);
            int valueBytes = payload.getInt(at + 2 + Integer.BYTES);
            at += HEADER_BYTES;
            boolean isBatch = kind == RowKind.PUT_BATCH;
            long rowEnd = at + (isBatch ? BatchBlock.bytes(valueBytes) : (long) keyBytes + valueBytes);
            boolean wrongLength = isBatch ? keyBytes != Long.BYTES : kind == RowKind.DELETE && valueBytes != 0;
            if (keyBytes < 0 || valueBytes < 0 || wrongLength || rowEnd > end) {
                throw noRow(at);
            }
            ByteBuffer key = payload.slice(isBatch ? at + BatchBlock.keyAt(valueBytes) : at, keyBytes);
            ByteBuffer value = payload.slice(isBatch ? at + BatchBlock.valueAt(valueBytes) : at + keyBytes, valueBytes);
            at = (int) rowEnd;
            switch (kind) {
                case PUT, PUT_PACKED -> handler.put(family, key, value);
                case DELETE -> handler.delete(family, key);
                case DELETE_RANGE -> handler.deleteRange(family, key, value);
                case PUT_BATCH -> handler.putBatch(family, key, value);
            }
        }
    }

    /** Returns where the row ends. */
    private static <E extends Exception> int readPacked(ByteBuffer payload, int at, Handler<E> handler) throws E {
        if (payload.limit() - at < PACKED_HEADER_BYTES) {
            throw noRow(at);
        }
        ByteBuffer row = payload.duplicate().position(at + 1);
        int family = row.get() & 0xff;
        byte[] key = new byte[row.get() & 0xff];
        byte[] value = new byte[row.get() & 0xff];
        if (!PackedBytes.unpack(row, key) || !PackedBytes.unpack(row, value)) {
            throw noRow(at);
        }
        handler.put(family, ByteBuffer.wrap(key), ByteBuffer.wrap(value));
        return row.position();
    }

    private static StorageFault noRow(int at) {
        return new StorageFault("a journal frame has an invalid row at byte " + at);
    }
}
