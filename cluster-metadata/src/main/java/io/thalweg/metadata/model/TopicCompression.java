package io.thalweg.metadata.model;

import java.util.Locale;

/** The topic setting {@code compression.type}: the codec with which new batches are stored. */
public enum TopicCompression {
    /** Each batch keeps the codec that its producer chose. */
    PRODUCER,
    UNCOMPRESSED,
    GZIP,
    SNAPPY,
    LZ4,
    ZSTD;

    /** The value as it is written in the setting. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
