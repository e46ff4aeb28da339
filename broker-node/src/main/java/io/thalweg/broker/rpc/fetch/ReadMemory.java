package io.thalweg.broker.rpc.fetch;

import io.thalweg.stream.Payload;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The memory of one read from the disk, for which a store asks if it needs any. Gives back what nobody has taken. */
public final class ReadMemory implements IntFunction<ByteBuffer>, AutoCloseable {
    private final Payload.Source source;
    private @Nullable Payload payload;

    public ReadMemory(Payload.Source source) {
        this.source = source;
    }

    @Override
    public ByteBuffer apply(int bytes) {
        close();
        Payload next = source.allocate(bytes);
        payload = next;
        return next.bytes().duplicate();
    }

    /** Takes over what another has read into. */
    public void adopt(ReadMemory other) {
        close();
        payload = other.take();
    }

    /** What was read into, for the caller to give back; null if nothing was read from the disk. */
    public @Nullable Payload take() {
        Payload taken = payload;
        payload = null;
        return taken;
    }

    @Override
    public void close() {
        if (payload != null) {
            payload.close();
            payload = null;
        }
    }
}
