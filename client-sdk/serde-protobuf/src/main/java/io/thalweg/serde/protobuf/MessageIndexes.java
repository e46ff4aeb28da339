package io.thalweg.serde.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The position of a message in its file: a count, then one index for each nesting level, as zigzag varints. The first
 * message is the single byte 0. Old Python clients write plain varints, and the KafkaJS client writes no indexes.
 */
final class MessageIndexes {

    /** Field numbers start at 1, so no message starts with a lower byte. */
    private static final int MIN_TAG = 8;

    private static final List<Integer> FIRST = List.of(0);

    private MessageIndexes() {}

    /** Returns the enclosing messages, outermost first, and the message itself. */
    static List<Descriptor> pathOf(Descriptor message) {
        List<Descriptor> path = new ArrayList<>();
        for (Descriptor each = message; each != null; each = each.getContainingType()) {
            path.add(0, each);
        }
        return path;
    }

    static byte[] append(byte[] header, Descriptor message) {
        List<Integer> indexes =
                pathOf(message).stream().map(MessageIndexes::indexOf).toList();
        var out = new ByteArrayOutputStream();
        out.writeBytes(header);
        if (indexes.equals(FIRST)) {
            out.write(0);
        } else {
            writeZigzag(out, indexes.size());
            indexes.forEach(index -> writeZigzag(out, index));
        }
        return out.toByteArray();
    }

    /** The entry types of maps are not counted, because the text of a schema does not declare them. */
    private static int indexOf(Descriptor message) {
        Descriptor parent = message.getContainingType();
        return parent == null
                ? message.getIndex()
                : parent.getNestedTypes().stream()
                        .filter(each -> !each.getOptions().getMapEntry())
                        .toList()
                        .indexOf(message);
    }

    private static void writeZigzag(ByteArrayOutputStream out, int value) {
        int rest = value << 1;
        for (; rest > 0x7f; rest >>>= 7) {
            out.write(rest | 0x80);
        }
        out.write(rest);
    }

    /**
     * Skips the indexes, and returns them; empty if the value has none.
     *
     * @param messages the number of top-level messages in the writer's file
     * @param depth the nesting level of the reader's message, which tells a high count from a tag
     */
    static List<Integer> read(ByteBuffer data, int messages, int depth) {
        if (!data.hasRemaining()) {
            return List.of();
        }
        int start = data.position();
        int first = data.get(start) & 0xff;
        if (first == 0) {
            data.position(start + 1);
            return FIRST;
        }
        if (first >= MIN_TAG && first != 2 * depth) {
            return List.of();
        }
        List<Integer> indexes = tryRead(data, true, messages);
        if (indexes.isEmpty()) {
            indexes = tryRead(data.position(start), false, messages);
        }
        if (indexes.isEmpty()) {
            throw new IllegalArgumentException("the value has invalid message indexes");
        }
        return indexes;
    }

    private static List<Integer> tryRead(ByteBuffer data, boolean zigzag, int messages) {
        List<Integer> indexes = new ArrayList<>();
        for (int left = readNumber(data, zigzag); left > 0; left--) {
            int index = readNumber(data, zigzag);
            if (index < 0 || (indexes.isEmpty() && index >= messages)) {
                return List.of();
            }
            indexes.add(index);
        }
        return !data.hasRemaining() || (data.get(data.position()) & 0xff) >= MIN_TAG ? indexes : List.of();
    }

    /** Returns a negative number if the varint is negative, truncated, or too long for an index. */
    private static int readNumber(ByteBuffer data, boolean zigzag) {
        int value = 0;
        for (int shift = 0; shift < 28 && data.hasRemaining(); shift += 7) {
            byte next = data.get();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return zigzag ? CodedInputStream.decodeZigZag32(value) : value;
            }
        }
        return -1;
    }
}
