package io.thalweg.client.api.producer;

/** The compression codec for batches. Consumers can read all codecs. */
public enum Compression {
    NONE,
    GZIP,
    SNAPPY,
    LZ4,
    ZSTD
}
