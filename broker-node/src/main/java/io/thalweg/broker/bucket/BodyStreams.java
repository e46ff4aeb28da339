package io.thalweg.broker.bucket;

import io.thalweg.broker.tier.TierStore;
import io.thalweg.objectstore.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the body of one PUT for the HTTP client. The client's threads can outlive a request that timed out, so {@link
 * #close} waits for a read in progress and prevents further ones: the caller may then close the log.
 */
final class BodyStreams implements AutoCloseable {

    private final TierStore.Body body;
    private boolean closed;
    private volatile @Nullable RuntimeException readFailure;

    BodyStreams(TierStore.Body body) {
        this.body = body;
    }

    /** Throws a failure of the body unchanged, so that damage to the local log is not blamed on the bucket. */
    void sendTo(ObjectStore store, String key) {
        try {
            store.put(key, body.length(), body.md5(), ChunkStream::new);
        } catch (RuntimeException e) {
            throw Objects.requireNonNullElse(readFailure, e);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
    }

    private final class ChunkStream extends InputStream {
        private @Nullable Iterator<ByteBuffer> chunks;
        private ByteBuffer chunk = ByteBuffer.allocate(0);

        @Override
        public int read() throws IOException {
            return hasRemaining() ? Byte.toUnsignedInt(chunk.get()) : -1;
        }

        /** Fills the target, because the client writes to the socket once for each read. */
        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int done = 0;
            while (done < length && hasRemaining()) {
                int count = Math.min(length - done, chunk.remaining());
                chunk.get(target, offset + done, count);
                done += count;
            }
            return done == 0 && length > 0 ? -1 : done;
        }

        private boolean hasRemaining() throws IOException {
            return chunk.hasRemaining() || advance();
        }

        private boolean advance() throws IOException {
            synchronized (BodyStreams.this) {
                if (closed) {
                    throw new IOException("the request has ended");
                }
                try {
                    if (chunks == null) {
                        chunks = body.chunks();
                    }
                    while (!chunk.hasRemaining() && chunks.hasNext()) {
                        chunk = chunks.next().duplicate();
                    }
                    return chunk.hasRemaining();
                } catch (RuntimeException e) {
                    readFailure = e;
                    throw e;
                }
            }
        }
    }
}
