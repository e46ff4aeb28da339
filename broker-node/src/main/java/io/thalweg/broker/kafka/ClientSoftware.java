package io.thalweg.broker.kafka;

import io.thalweg.broker.keys.DefaultHash;
import org.jspecify.annotations.Nullable;

/** The library that a connection's client has named in ApiVersions. Thread-safe. */
public final class ClientSoftware {
    /** Its {@code check.crcs} is true by default. That of librdkafka is false. */
    private static final String JAVA_CLIENT = "apache-kafka-java";

    private static final String FRANZ_GO = "kgo";
    private static final String SARAMA = "sarama";

    private volatile boolean verifiesChecksums;
    private volatile boolean resetsAfterFetch;
    private volatile boolean consumes;
    private volatile @Nullable DefaultHash hash;

    public static ClientSoftware of(KafkaConnection connection) {
        return connection.state(ClientSoftware.class, ClientSoftware::new);
    }

    /** @param name empty before version 3, which the Java client also uses once, before a SASL login */
    public void onNamed(String name) {
        verifiesChecksums = JAVA_CLIENT.equals(name);
        resetsAfterFetch = verifiesChecksums || name.contains("rdkafka") || name.startsWith("confluent-kafka");
        if (verifiesChecksums || name.equals(FRANZ_GO)) {
            hash = DefaultHash.MURMUR2;
        } else if (resetsAfterFetch) {
            hash = DefaultHash.CRC;
        } else {
            hash = name.equals(SARAMA) ? DefaultHash.FNV1A : null;
        }
    }

    void onConsuming() {
        consumes = true;
    }

    /** Whether it has fetched or joined a group on this connection. */
    public boolean consumes() {
        return consumes;
    }

    /** The hash of its default partitioner, or null if the library is unknown. */
    public @Nullable DefaultHash usualHash(String clientId) {
        // Sarama names itself only if it is configured for Kafka 2.4, but this is also its default client id.
        return hash == null && clientId.equals(SARAMA) ? DefaultHash.FNV1A : hash;
    }

    /** Whether it needs an error to reload its metadata, and then retries in order: Sarama and franz-go. */
    public boolean reloadsAfterError(String clientId) {
        return !resetsAfterFetch && usualHash(clientId) != null;
    }

    /** Whether its consumer is known to learn of an offset below the log start from a fetch. */
    public boolean resetsAfterFetch() {
        return resetsAfterFetch;
    }

    /** Whether its consumer is known to verify the checksum of every batch by default. */
    public boolean verifiesChecksums() {
        return verifiesChecksums;
    }
}
