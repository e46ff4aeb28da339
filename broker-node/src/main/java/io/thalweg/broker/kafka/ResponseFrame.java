package io.thalweg.broker.kafka;

import io.thalweg.stream.FilePayload;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * An encoded response, with its length.
 *
 * @param files in order; always empty on a connection with TLS
 */
public record ResponseFrame(List<ByteBuffer> buffers, List<FilePart> files) {

    /**
     * Bytes that are sent from files. The request's call owns the payload, so a transport retains it.
     *
     * @param buffersBefore the number of buffers that precede it in the frame
     */
    public record FilePart(int buffersBefore, FilePayload payload) {}
}
