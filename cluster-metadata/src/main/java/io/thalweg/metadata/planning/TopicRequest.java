package io.thalweg.metadata.planning;

import io.thalweg.metadata.model.BrokerId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A topic that somebody wants.
 *
 * @param partitions 0 for the default, which is 1
 * @param replicas 0 for the default: 3, or as many as there are brokers to place on
 * @param config settings by name; see {@link io.thalweg.metadata.model.TopicConfig}
 * @param placement replicas of each partition, which then decide both numbers; empty to have them placed
 */
public record TopicRequest(
        String name, int partitions, int replicas, Map<String, String> config, List<List<BrokerId>> placement) {

    /** Copies the settings. */
    public TopicRequest {
        config = Collections.unmodifiableMap(new TreeMap<>(config));
        placement = List.copyOf(placement);
        if (!placement.isEmpty()) {
            partitions = placement.size();
            replicas = placement.get(0).size();
        }
    }

    /** A topic whose replicas the planner places. */
    public TopicRequest(String name, int partitions, int replicas, Map<String, String> config) {
        this(name, partitions, replicas, config, List.of());
    }
}
