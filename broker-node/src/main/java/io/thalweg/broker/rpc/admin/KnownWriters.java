package io.thalweg.broker.rpc.admin;

import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.WriterMetadata;

/** What this broker knows of the metadata of Kafka's clients. Thread-safe, never blocks. */
@FunctionalInterface
public interface KnownWriters {
    WriterMetadata metadataOf(Topic topic, long client);
}
