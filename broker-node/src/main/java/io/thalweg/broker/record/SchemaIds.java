package io.thalweg.broker.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the prefix that registry serializers write before a key or value: a zero byte and a big-endian 32-bit id. A
 * header can replace the prefix. It has the same bytes, or the byte 1 and a GUID.
 */
public final class SchemaIds {

    /** The bytes do not start with a schema id. */
    public static final int NONE = -1;

    private static final int PREFIX_BYTES = 1 + Integer.BYTES;
    private static final int GUID_BYTES = 1 + 2 * Long.BYTES;
    private static final List<ByteBuffer> GUID_HEADERS =
            List.of(UTF_8.encode("__key_schema_id"), UTF_8.encode("__value_schema_id"));

    /**
     * A key or value that is not accepted.
     *
     * @param index of the record in its batch
     * @param id the id or GUID that it has, if any
     */
    public record Violation(
            int index, boolean inKey, @Nullable String id) {}

    /**
     * Tests the schemas of keys, or of values.
     *
     * @param guids returns the id of a GUID, or {@link #NONE}
     * @param avro whether an id is that of an Avro schema; only such data can look like a prefix
     */
    public record Accepted(IntPredicate ids, ToIntFunction<UUID> guids, IntPredicate avro) {}

    private SchemaIds() {}

    /**
     * Returns the first non-null key or value without an accepted id. A run of equal ids is tested once.
     *
     * @param keyIds null to accept any key
     * @param valueIds null to accept any value
     * @throws MalformedBatchException if the records cannot be read
     */
    public static @Nullable Violation firstViolation(
            RecordBatch batch, @Nullable Accepted keyIds, @Nullable Accepted valueIds) {
        int lastKeyId = NONE;
        int lastValueId = NONE;
        try (RecordWalk walk = RecordWalk.of(batch)) {
            for (int index = 0; walk.next(); index++) {
                if (keyIds != null && walk.hasKey()) {
                    int id = read(walk.bytes(), walk.keyAt(), walk.keyLength());
                    if (id != NONE && (id == lastKeyId || keyIds.ids().test(id))) {
                        lastKeyId = id;
                    } else {
                        Violation violation = checkHeader(walk, index, true, id, keyIds);
                        if (violation != null) {
                            return violation;
                        }
                    }
                }
                if (valueIds != null && walk.hasValue()) {
                    int id = read(walk.bytes(), walk.valueAt(), walk.valueLength());
                    if (id != NONE && (id == lastValueId || valueIds.ids().test(id))) {
                        lastValueId = id;
                    } else {
                        Violation violation = checkHeader(walk, index, false, id, valueIds);
                        if (violation != null) {
                            return violation;
                        }
                    }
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

    private static @Nullable Violation checkHeader(
            RecordWalk walk, int index, boolean inKey, int prefixId, Accepted accepted) {
        ByteBuffer bytes = walk.bytes();
        int position = 0;
        int length = 0;
        for (HeaderWalk header = walk.walkHeaders(); header.next(); ) {
            if (GUID_HEADERS.get(inKey ? 0 : 1).equals(bytes.slice(header.nameAt(), header.nameLength()))) {
                position = header.valueAt();
                length = header.valueLength();
            }
        }
        UUID guid = length >= GUID_BYTES && bytes.get(position) == 1
                ? new UUID(bytes.getLong(position + 1), bytes.getLong(position + 1 + Long.BYTES))
                : null;
        int id = guid == null ? read(bytes, position, length) : accepted.guids().applyAsInt(guid);
        if (guid == null && id == NONE) {
            return new Violation(index, inKey, prefixId == NONE ? null : Integer.toString(prefixId));
        }
        if (!accepted.ids().test(id)) {
            return new Violation(index, inKey, guid == null ? Integer.toString(id) : guid.toString());
        }
        return prefixId == NONE || accepted.avro().test(id)
                ? null
                : new Violation(index, inKey, Integer.toString(prefixId));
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
