package io.thalweg.stream;

import io.grpc.KnownLength;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** A message whose last bytes are a payload. A direct stream sends them from where they lie; gRPC copies them. */
public final class PayloadMessage extends InputStream implements KnownLength {
    private final ByteBuffer head;
    private final Payload payload;
    private final ByteBuffer rest;

    /** @param payload the message gives it back */
    public PayloadMessage(byte[] head, Payload payload) {
        this.head = ByteBuffer.wrap(head);
        this.payload = payload;
        this.rest = payload.bytes().duplicate().clear();
    }

    /** The message behind a length, which the caller releases. */
    ByteBuf frame(ByteBufAllocator memory) throws IOException {
        ByteBuf end = payload.take();
        if (end == null) {
            throw new IOException("the payload was given back before the message was sent");
        }
        ByteBuf begin = memory.directBuffer(Integer.BYTES + head.remaining());
        begin.writeInt(available()).writeBytes(head.duplicate());
        return Unpooled.wrappedBuffer(begin, end);
    }

    @Override
    public int available() {
        return head.remaining() + rest.remaining();
    }

    @Override
    public int read() {
        ByteBuffer from = head.hasRemaining() ? head : rest;
        return from.hasRemaining() ? Byte.toUnsignedInt(from.get()) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        ByteBuffer from = head.hasRemaining() ? head : rest;
        if (length > 0 && !from.hasRemaining()) {
            return -1;
        }
        int count = Math.min(length, from.remaining());
        from.get(target, offset, count);
        return count;
    }

    @Override
    public void close() {
        payload.close();
    }
}
