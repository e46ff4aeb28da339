package io.thalweg.broker.kafka;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.protocol.ApiMessage;

/** A request that is processed while it arrives, because it is too large to buffer. For the connection's event loop. */
public interface StreamedRequest {

    /** Starts the requests of one API. */
    @FunctionalInterface
    interface Factory {
        /** @param bytes the size of the request after its correlation id */
        StreamedRequest start(KafkaCall call, int bytes);
    }

    /**
     * Consumes bytes until none are left, the request ends, or it must wait. While it waits, it {@linkplain
     * KafkaConnection#pauseReading pauses} the connection, which then calls this again, possibly without bytes.
     *
     * @return the response once the request has ended, and null before
     * @throws IllegalArgumentException if the request is malformed
     */
    @Nullable
    CompletableFuture<? extends ApiMessage> read(ByteBuffer bytes);

    /** The memory that it holds outside of {@link BatchMemory}. */
    long heldBytes();

    /** Releases its memory, because the connection has closed before the end of the request. */
    void abort();
}
