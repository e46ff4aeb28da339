package io.thalweg.broker.kafka;

/** The library that a connection's client has named in ApiVersions. Thread-safe. */
public final class ClientSoftware {
    /** Its {@code check.crcs} is true by default. That of librdkafka is false. */
    private static final String JAVA_CLIENT = "apache-kafka-java";

    private volatile boolean verifiesChecksums;
    private volatile boolean resetsAfterFetch;

    public static ClientSoftware of(KafkaConnection connection) {
        return connection.state(ClientSoftware.class, ClientSoftware::new);
    }

    /** @param name empty before version 3, which the Java client also uses once, before a SASL login */
    public void onNamed(String name) {
        verifiesChecksums = JAVA_CLIENT.equals(name);
        resetsAfterFetch = verifiesChecksums || name.contains("rdkafka") || name.startsWith("confluent-kafka");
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
