package io.thalweg.broker.simulation.share;

/** An outcome of a change to a topic that some seed must reach. */
public enum TopicChange {
    REFUSED,
    RETENTION_SHORTENED,
    PARTITION_ADDED,
    TOPIC_REPLACED,
    DEAD_LETTER_TOPIC_DELETED,
    DEAD_LETTERS_DISABLED
}
