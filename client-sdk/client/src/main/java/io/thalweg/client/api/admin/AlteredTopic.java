package io.thalweg.client.api.admin;

import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The state of a topic after an alteration, or after a dry run of one.
 *
 * @param topicId the topic id, which is never reused
 * @param partitions the number of partitions
 * @param config settings that differ from the default
 * @param changed false if the topic already had the requested state
 * @param warnings warnings for the operator, for example that keys now map to different partitions
 */
public record AlteredTopic(
        UUID topicId, int partitions, Map<String, String> config, boolean changed, List<String> warnings) {
    public AlteredTopic {
        config = Map.copyOf(config);
        warnings = List.copyOf(warnings);
    }
}
