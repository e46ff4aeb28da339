package io.thalweg.spring;

/**
 * Names of a record's metadata, for {@code @Header} parameters and the headers of a {@code Message}. They have the same
 * values as the constants of Spring for Apache Kafka's {@code KafkaHeaders}, so either class may be used.
 */
public final class ThalwegHeaders {
    /** The topic of a received record. */
    public static final String RECEIVED_TOPIC = "kafka_receivedTopic";
    /** The partition of a received record. */
    public static final String RECEIVED_PARTITION = "kafka_receivedPartitionId";
    /** The key of a received record. */
    public static final String RECEIVED_KEY = "kafka_receivedMessageKey";
    /** The create time of a received record, in milliseconds since the epoch. */
    public static final String RECEIVED_TIMESTAMP = "kafka_receivedTimestamp";
    /** The offset of a received record. */
    public static final String OFFSET = "kafka_offset";
    /** The group of the listener. */
    public static final String GROUP_ID = "kafka_groupId";

    /** The topic to which a returned message is sent. */
    public static final String TOPIC = "kafka_topic";
    /** The partition to which a returned message is sent. */
    public static final String PARTITION = "kafka_partitionId";
    /** The key of a returned message. */
    public static final String KEY = "kafka_messageKey";
    /** The create time of a returned message, in milliseconds since the epoch. */
    public static final String TIMESTAMP = "kafka_timestamp";

    private ThalwegHeaders() {}
}
