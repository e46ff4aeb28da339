package io.thalweg.broker.rpc.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.thalweg.proto.v1.Data;
import io.thalweg.proto.v1.LeaderMessage;
import io.thalweg.proto.v1.Push;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses a {@code Push} in direct memory, and leaves its batches there; protobuf's parser would first copy the whole
 * message to the heap. It accepts only the layout that protobuf's encoder produces, in which {@code batches} is the
 * last field of each {@code Data}.
 */
final class PushReader {
    private static final int TAG_TYPE_BITS = 3;
    private static final int TAG_TYPE_MASK = 7;
    private static final int MAX_VARINT_BYTES = 10;
    private static final long INVALID = -1;

    private PushReader() {}

    /**
     * A parsed push.
     *
     * @param message the message without its batches
     * @param batches the batches of each {@code Data}, in the same order
     */
    record Parsed(LeaderMessage message, List<ByteBuffer> batches) {}

    /** Returns null if the message is not a push of that layout; the caller then uses protobuf's parser. */
    static @Nullable Parsed read(ByteBuffer message) throws InvalidProtocolBufferException {
        ByteBuffer fields = field(message, LeaderMessage.PUSH_FIELD_NUMBER);
        if (fields == null || message.hasRemaining()) {
            return null;
        }
        Push.Builder push = Push.newBuilder();
        List<ByteBuffer> batches = new ArrayList<>();
        while (fields.hasRemaining()) {
            ByteBuffer data = field(fields, Push.DATA_FIELD_NUMBER);
            if (data == null) {
                return null;
            }
            push.addData(numbers(data));
            ByteBuffer content = data.hasRemaining() ? field(data, Data.BATCHES_FIELD_NUMBER) : data.slice();
            if (content == null || data.hasRemaining()) {
                return null;
            }
            batches.add(content);
        }
        return new Parsed(LeaderMessage.newBuilder().setPush(push).build(), batches);
    }

    /** Consumes and parses the varint fields at the start of a {@code Data}. */
    private static Data numbers(ByteBuffer data) throws InvalidProtocolBufferException {
        while (data.hasRemaining() && (data.get(data.position()) & TAG_TYPE_MASK) == WireFormat.WIRETYPE_VARINT) {
            varint(data);
            varint(data);
        }
        return Data.parseFrom(data.slice(0, data.position()));
    }

    /** Consumes a length-delimited field and returns its content, or null if no such field follows. */
    private static @Nullable ByteBuffer field(ByteBuffer bytes, int number) {
        if (varint(bytes) != (number << TAG_TYPE_BITS | WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
            return null;
        }
        long length = varint(bytes);
        if (length < 0 || length > bytes.remaining()) {
            return null;
        }
        ByteBuffer content = bytes.slice(bytes.position(), (int) length);
        bytes.position(bytes.position() + (int) length);
        return content;
    }

    private static long varint(ByteBuffer bytes) {
        long value = 0;
        for (int index = 0; index < MAX_VARINT_BYTES && bytes.hasRemaining(); index++) {
            byte next = bytes.get();
            value |= (next & 0x7fL) << (7 * index);
            if (next >= 0) {
                return value;
            }
        }
        return INVALID;
    }
}
