package io.thalweg.broker.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Reads the prefix that registry serializers write before a key or value: a zero byte and a big-endian 32-bit id. */
public final class SchemaIds {

    /** The bytes do not start with a schema id. */
    public static final int NONE = -1;

    private static final int PREFIX_BYTES = 1 + Integer.BYTES;
    private static final List<ByteBuffer> GUID_HEADERS =
            List.of(UTF_8.encode("__key_schema_id"), UTF_8.encode("__value_schema_id"));

    /**
     * A key or value that is not accepted.
     *
     * @param index of the record in its batch
     * @param id the id that it has, or {@link #NONE}
     */
    public record Violation(int index, boolean inKey, int id) {}

    private SchemaIds() {}

    /**
     * Returns the first non-null key or value without an accepted id. A run of equal ids is tested once.
     *
     * @param keyIds null to accept any key
     * @param valueIds null to accept any value
     * @throws MalformedBatchException if the records cannot be read
     */
    public static @Nullable Violation firstViolation(
            RecordBatch batch, @Nullable IntPredicate keyIds, @Nullable IntPredicate valueIds) {
        int lastKeyId = NONE;
        int lastValueId = NONE;
        try (RecordWalk walk = RecordWalk.of(batch)) {
            for (int index = 0; walk.next(); index++) {
                if (keyIds != null && walk.hasKey()) {
                    int id = read(walk.bytes(), walk.keyAt(), walk.keyLength());
                    if (id == NONE || (id != lastKeyId && !keyIds.test(id))) {
                        return new Violation(index, true, id);
                    }
                    lastKeyId = id;
                }
                if (valueIds != null && walk.hasValue()) {
                    int id = read(walk.bytes(), walk.valueAt(), walk.valueLength());
                    if (id == NONE || (id != lastValueId && !valueIds.test(id))) {
                        return new Violation(index, false, id);
                    }
                    lastValueId = id;
                }
            }
        }
        return null;
    }

    /**
     * Returns whether a key or value starts with a matching id, or a header names a schema by its GUID.
     *
     * @throws MalformedBatchException if the records cannot be read
     */
    public static boolean anyMatch(RecordBatch batch, IntPredicate ids) {
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (walk.next()) {
                int keyId = read(walk.bytes(), walk.keyAt(), walk.keyLength());
                int valueId = read(walk.bytes(), walk.valueAt(), walk.valueLength());
                if ((keyId != NONE && ids.test(keyId)) || (valueId != NONE && ids.test(valueId)) || hasGuid(walk)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean hasGuid(RecordWalk walk) {
        for (HeaderWalk header = walk.walkHeaders(); header.next(); ) {
            if (GUID_HEADERS.contains(walk.bytes().slice(header.nameAt(), header.nameLength()))) {
                return true;
            }
        }
        return false;
    }

    private static int read(ByteBuffer bytes, int position, int length) {
        return length < PREFIX_BYTES || bytes.get(position) != 0 ? NONE : Math.max(NONE, bytes.getInt(position + 1));
    }
}
