package io.thalweg.broker.record;

import io.thalweg.codec.varint.Varints;
import java.nio.ByteBuffer;

/**
 * Walks protobuf's wire format in a buffer: enough for record sections, without an object per field. Every method
 * throws {@link MalformedBatchException} instead of reading past the end.
 */
final class ProtobufReader {
    private static final int VARINT = 0;
    private static final int FIXED64 = 1;
    private static final int LENGTH = 2;
    private static final int FIXED32 = 5;

    private ByteBuffer bytes;
    private int limit;
    private int position;

    ProtobufReader(ByteBuffer bytes) {
        this.bytes = bytes;
        this.position = bytes.position();
        this.limit = bytes.limit();
    }

    /** Goes on in another part, perhaps of another buffer. */
    void moveTo(ByteBuffer other, int from, int to) {
        bytes = other;
        position = from;
        limit = to;
    }

    int position() {
        return position;
    }

    boolean hasNext() {
        return position < limit;
    }

    /** Whether the message that ends there has more fields. */
    boolean before(int end) {
        if (position > end) {
            throw new MalformedBatchException("a field extends past the end of its message");
        }
        return position < end;
    }

    int tag() {
        long tag = varint();
        if (tag <= 7 || tag > 0xFFFFFFFFL) {
            throw new MalformedBatchException("tag " + tag);
        }
        return (int) tag;
    }

    /** Reads the length of an embedded message and gives where it ends. */
    int enter() {
        long length = varint();
        if (length < 0 || length > limit - position) {
            throw new MalformedBatchException("a field of " + length + " bytes, " + (limit - position) + " left");
        }
        return position + (int) length;
    }

    /** Whether a length follows this tag. */
    static boolean hasLength(int tag) {
        return (tag & 7) == LENGTH;
    }

    /** Reads the length of a field whose bytes follow. */
    int length() {
        int end = enter();
        return end - position;
    }

    /** Reads a length in a Kafka record, where -1 stands for null. */
    int nullableLength() {
        int length = zigzagInt();
        if (length < -1) {
            throw new MalformedBatchException("a field of " + length + " bytes");
        }
        return length;
    }

    long zigzag() {
        return Varints.unzigzag(varint());
    }

    /** A number of 32 bits, which Kafka's records encode as protobuf's sint32. */
    int zigzagInt() {
        int from = position;
        long value = zigzag();
        if (value != (int) value || position - from > 5) {
            throw new MalformedBatchException("a number is longer than 32 bits");
        }
        return (int) value;
    }

    void skip(int tag) {
        switch (tag & 7) {
            case VARINT -> varint();
            case FIXED64 -> advance(8);
            case LENGTH -> position = enter();
            case FIXED32 -> advance(4);
            default -> throw new MalformedBatchException("wire type " + (tag & 7));
        }
    }

    long varint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            if (position >= limit) {
                throw new MalformedBatchException("a number is truncated");
            }
            byte next = bytes.get(position++);
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new MalformedBatchException("a number is longer than ten bytes");
    }

    /** Passes over bytes, and gives where they begin. */
    int advance(int count) {
        if (count < 0 || count > limit - position) {
            throw new MalformedBatchException("a field is truncated");
        }
        position += count;
        return position - count;
    }
}
