package io.thalweg.broker.kafka;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import thalweg.shaded.kafka.common.record.internal.BaseRecords;
import thalweg.shaded.kafka.common.record.internal.RecordsSend;

/** Kafka's batches in pieces, for an answer that sends them from where they lie. For one thread at a time. */
public final class RecordBuffers implements BaseRecords {

    private final List<ByteBuffer> pieces = new ArrayList<>();
    private int bytes;

    /** Adds what remains in the buffer, which must not change until the answer has left. */
    public void add(ByteBuffer piece) {
        pieces.add(piece);
        bytes += piece.remaining();
    }

    public List<ByteBuffer> pieces() {
        return pieces;
    }

    @Override
    public int sizeInBytes() {
        return bytes;
    }

    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        throw new IllegalStateException("only Kafka's own sockets ask for this");
    }
}
