package io.thalweg.broker.kafka;

/** The Kafka release reported to tools that enable their features by version: the first with stable share groups. */
public final class KafkaRelease {
    /** The value of {@code inter.broker.protocol.version}. */
    public static final String NAME = "4.2-IV1";

    /** The same release as a level of the feature {@code metadata.version}. */
    public static final short METADATA_VERSION = 29;

    private KafkaRelease() {}
}
