package io.thalweg.client.api.admin;

import java.util.List;
import java.util.UUID;

/**
 * The topic that was created, or that a dry run would create.
 *
 * @param topicId the topic id, which is never reused
 * @param partitions the number of partitions
 * @param replicas the replication factor
 * @param warnings warnings for the operator, for example about a replication factor below three
 */
public record CreatedTopic(UUID topicId, int partitions, int replicas, List<String> warnings) {
    public CreatedTopic {
        warnings = List.copyOf(warnings);
    }
}
