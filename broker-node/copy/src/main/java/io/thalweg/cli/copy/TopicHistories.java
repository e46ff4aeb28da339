package io.thalweg.cli.copy;

import io.thalweg.client.api.admin.NewTopic;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Lets the topics of a restore begin with tiered records that are not copied. Thread-safe. */
public interface TopicHistories {

    /**
     * A topic that has inherited records.
     *
     * @param ends the offset after those records, by partition
     */
    record Attached(UUID topicId, Map<Integer, Long> ends) {}

    /** Creates the topic, unless all its records have to be copied. */
    Optional<Attached> create(TopicShape source, NewTopic topic);

    /** Whether {@link #create} has made this topic, which keeps provisional settings until the restore is complete. */
    boolean isProvisional(TopicShape found);

    /** For a topic without checkpoints: {@link Attached#ends} of the logs that have only the source's history. */
    Map<Integer, Long> recognize(TopicShape source, TopicShape found);

    /** Is told of an empty topic that exists already, and therefore cannot inherit records. */
    void existsAlready(TopicShape source);
}
