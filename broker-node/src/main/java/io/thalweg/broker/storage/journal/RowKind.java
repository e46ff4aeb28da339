package io.thalweg.broker.storage.journal;

import org.jspecify.annotations.Nullable;

/** What a row of a frame does. Its code is stored. */
enum RowKind {
    PUT(1),
    DELETE(2),
    /** From the key to the value, exclusive. */
    DELETE_RANGE(3),
    /** Like {@link #PUT}, of a batch, in a form that makes it a block of a table. */
    PUT_BATCH(4),
    /** Like {@link #PUT}, with lengths of one byte, and key and value as {@link PackedBytes}. Since format 5. */
    PUT_PACKED(5);

    private static final RowKind[] ALL = values();

    private final byte code;

    RowKind(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    static @Nullable RowKind ofCode(byte code) {
        return code >= 1 && code <= ALL.length ? ALL[code - 1] : null;
    }
}
