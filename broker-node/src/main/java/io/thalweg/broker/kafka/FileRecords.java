package io.thalweg.broker.kafka;

import io.thalweg.stream.FilePayload;
import thalweg.shaded.kafka.common.record.internal.BaseRecords;
import thalweg.shaded.kafka.common.record.internal.RecordsSend;

/** Kafka's batches for a response that sends them with {@code sendfile}. Only for a connection without TLS. */
public record FileRecords(FilePayload payload) implements BaseRecords {

    @Override
    public int sizeInBytes() {
        return (int) payload.count();
    }

    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        throw new IllegalStateException("only Kafka's own sockets ask for this");
    }
}
