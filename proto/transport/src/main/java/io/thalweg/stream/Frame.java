package io.thalweg.stream;

import com.google.protobuf.MessageLite;
import io.grpc.Drainable;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * What a direct stream consists of: a length, four bytes, and so many bytes of a message. With the highest bit of the
 * length set they are a control message.
 */
record Frame(boolean isControl, InputStream content, int length) {
    /** Both ends begin with these; no other protocol of a port begins with the first of them. */
    static final byte[] GREETING = "THALWEG1".getBytes(StandardCharsets.US_ASCII);

    static final int LENGTH_MASK = 0x7fffffff;

    private static final int CONTROL_BIT = 0x80000000;

    /** Returns the frame's memory to its arena, unless the receiver has retained it. */
    void release() {
        if (content instanceof LeasedMessage leased) {
            leased.release();
        }
    }

    /** @param message which knows its length */
    static ByteBuf of(InputStream message, ByteBufAllocator memory) {
        ByteBuf frame = null;
        try (message) {
            if (message instanceof PayloadMessage carrying) {
                return carrying.frame(memory);
            }
            int length = message.available();
            frame = memory.directBuffer(Integer.BYTES + length).writeInt(length);
            if (message instanceof Drainable drainable) {
                drainable.drainTo(new ByteBufOutputStream(frame));
            } else {
                frame.writeBytes(message, length);
            }
            if (frame.readableBytes() != Integer.BYTES + length) {
                throw new IOException(
                        "a message of " + length + " bytes has " + frame.readableBytes() + " with its head");
            }
            return frame;
        } catch (IOException e) {
            if (frame != null) {
                frame.release();
            }
            throw new UncheckedIOException(e);
        }
    }

    static ByteBuf of(MessageLite control, ByteBufAllocator memory) {
        byte[] content = control.toByteArray();
        return memory.directBuffer(Integer.BYTES + content.length)
                .writeInt(CONTROL_BIT | content.length)
                .writeBytes(content);
    }
}
