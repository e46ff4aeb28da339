package io.thalweg.benchmark.driver;

/** The administration of tiered storage. Calls wait until they are done. */
public interface Tiers {

    void enable(String location, String endpoint);

    /** Changes a setting of a topic. */
    void configure(String topic, String key, String value);

    /** Returns the first offset of a partition that is not read from the bucket. */
    long localStart(String topic, int partition);

    /** Returns the size of the batches of a topic in the bucket. */
    long remoteBytes(String topic);
}
