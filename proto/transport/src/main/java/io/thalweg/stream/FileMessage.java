package io.thalweg.stream;

import io.grpc.KnownLength;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.io.InputStream;

/** A message whose last bytes lie in files. Only for calls in which {@link FilePayload#SUPPORTED} holds. */
public final class FileMessage extends InputStream implements KnownLength {
    private final byte[] head;
    private final FilePayload payload;

    /** @param payload is released when the message has been sent, or is closed instead */
    public FileMessage(byte[] head, FilePayload payload) {
        this.head = head.clone();
        this.payload = payload;
    }

    /** The frame up to the payload, which the caller releases. */
    ByteBuf frameHead(ByteBufAllocator memory) {
        return memory.directBuffer(Integer.BYTES + head.length)
                .writeInt(available())
                .writeBytes(head);
    }

    FilePayload payload() {
        return payload;
    }

    @Override
    public int available() {
        return head.length + (int) payload.count();
    }

    @Override
    public int read() throws IOException {
        return read(new byte[1], 0, 1);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        throw new IOException("only a direct stream without TLS can send a message from files");
    }

    @Override
    public void close() {
        if (payload.refCnt() > 0) {
            payload.release();
        }
    }
}
