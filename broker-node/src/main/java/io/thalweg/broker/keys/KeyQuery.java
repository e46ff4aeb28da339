package io.thalweg.broker.keys;

import java.nio.ByteBuffer;

/**
 * What a lookup asks for.
 *
 * @param key from position to limit
 * @param fromOffset and {@code maxRecords} apply to a history
 */
public record KeyQuery(Kind kind, ByteBuffer key, long fromOffset, int maxRecords) {
    /** As {@code fromOffset}: the history begins {@code maxRecords} before its end. */
    public static final long FROM_END = -1;

    public enum Kind {
        /** The last visible record, which may be a tombstone. */
        LATEST,
        /** The same, but only when no open transaction can change it. */
        VERSION,
        /** As {@link #VERSION}, but perhaps without the newest records. {@link KeyResult#asCondition} covers those. */
        INDEXED_VERSION,
        /** As {@link #VERSION}, after the records that are not committed yet. */
        VERSION_AT_LOG_END,
        HISTORY,
        /** No record; only whether the index is complete and usable. */
        PLACEMENT
    }

    public static KeyQuery of(Kind kind, ByteBuffer key) {
        return new KeyQuery(kind, key, 0, 1);
    }
}
