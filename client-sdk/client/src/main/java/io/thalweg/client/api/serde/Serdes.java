package io.thalweg.client.api.serde;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;

/** Built-in serdes, which need no additional library. All are stateless and thread-safe. */
public final class Serdes {
    private static final char REPLACEMENT = 0xFFFD;
    private static final Serde<String> STRING =
            Serde.of((topic, text) -> writeText(text), (topic, data) -> readValidText(data));
    private static final Serde<String> LENIENT_STRING = Serde.of(STRING, (topic, data) -> readText(data));
    private static final Serde<byte[]> BYTES = Serde.of((topic, bytes) -> bytes, (topic, data) -> readBytes(data));
    private static final Serde<ByteBuffer> BYTE_BUFFER = Serde.of(
            (topic, buffer) -> readBytes(buffer.duplicate()), (topic, data) -> ByteBuffer.wrap(readBytes(data)));
    private static final Serde<Long> LONG = Serde.of(
            (topic, value) -> ByteBuffer.allocate(Long.BYTES).putLong(value).array(),
            (topic, data) -> exactly(Long.BYTES, data).getLong());
    private static final Serde<Integer> INTEGER = Serde.of(
            (topic, value) -> ByteBuffer.allocate(Integer.BYTES).putInt(value).array(),
            (topic, data) -> exactly(Integer.BYTES, data).getInt());
    private static final Serde<UUID> UUID_BYTES = Serde.of(
            (topic, id) -> ByteBuffer.allocate(16)
                    .putLong(id.getMostSignificantBits())
                    .putLong(id.getLeastSignificantBits())
                    .array(),
            (topic, data) -> readUuid(exactly(16, data)));

    private Serdes() {}

    /**
     * UTF-8 text. Serialization rejects an unpaired surrogate, which UTF-8 cannot represent. Deserialization
     * rejects malformed bytes.
     */
    public static Serde<String> string() {
        return STRING;
    }

    /** The same as {@link #string}. */
    public static Serde<String> strictString() {
        return STRING;
    }

    /** Like {@link #string}, but deserialization replaces malformed bytes with U+FFFD. */
    public static Serde<String> lenientString() {
        return LENIENT_STRING;
    }

    /** Byte arrays, passed through unchanged. */
    public static Serde<byte[]> bytes() {
        return BYTES;
    }

    /** The bytes between position and limit. Deserialization returns a new buffer. */
    public static Serde<ByteBuffer> byteBuffer() {
        return BYTE_BUFFER;
    }

    /** 8 bytes, big-endian. */
    public static Serde<Long> longs() {
        return LONG;
    }

    /** 4 bytes, big-endian. */
    public static Serde<Integer> integers() {
        return INTEGER;
    }

    /** 16 bytes, big-endian. */
    public static Serde<UUID> uuids() {
        return UUID_BYTES;
    }

    private static byte[] writeText(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i)) && !isInSurrogatePair(text, i)) {
                throw new IllegalArgumentException("the text has an unpaired surrogate at index " + i
                        + ", which UTF-8 cannot represent; cut text only between code points");
            }
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static boolean isInSurrogatePair(String text, int index) {
        return Character.isSupplementaryCodePoint(text.codePointAt(index))
                || Character.isSupplementaryCodePoint(text.codePointBefore(index + 1));
    }

    private static String readValidText(ByteBuffer data) {
        // A decoder is much slower than the constructor of String, so it only confirms a suspicion.
        String text = readText(data.hasArray() ? data : data.duplicate());
        if (text.indexOf(REPLACEMENT) < 0) {
            return text;
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(data).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    "the data is not valid UTF-8; read it with Serdes.bytes() or Serdes.lenientString()", e);
        }
    }

    private static String readText(ByteBuffer data) {
        if (data.hasArray()) {
            int start = data.arrayOffset() + data.position();
            return new String(data.array(), start, data.remaining(), StandardCharsets.UTF_8);
        }
        return new String(readBytes(data), StandardCharsets.UTF_8);
    }

    private static byte[] readBytes(ByteBuffer data) {
        if (data.hasArray()) {
            // Unlike a bulk get, this does not clear the new array first.
            int start = data.arrayOffset() + data.position();
            int end = start + data.remaining();
            data.position(data.limit());
            return Arrays.copyOfRange(data.array(), start, end);
        }
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        return bytes;
    }

    private static UUID readUuid(ByteBuffer data) {
        return new UUID(data.getLong(), data.getLong());
    }

    private static ByteBuffer exactly(int length, ByteBuffer data) {
        if (data.remaining() != length) {
            throw new IllegalArgumentException("expected " + length + " bytes, but there are " + data.remaining()
                    + "; use the serde that wrote the data");
        }
        return data;
    }
}
