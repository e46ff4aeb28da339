package io.thalweg.metadata.planning;

import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Split;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A change of a topic that somebody wants.
 *
 * @param name the topic
 * @param config settings to change, by name
 * @param reset settings to set back to their defaults
 * @param partitions how many it shall have, 0 for as many as now
 * @param placement replicas of each added partition; empty to have them placed
 * @param copiedSplits those of a source, which replace the splits of the topic; empty to keep them
 */
public record AlterationRequest(
        String name,
        Map<String, String> config,
        Set<String> reset,
        int partitions,
        List<List<BrokerId>> placement,
        List<Split> copiedSplits) {

    /** Copies the settings. */
    public AlterationRequest {
        config = Collections.unmodifiableMap(new TreeMap<>(config));
        reset = Collections.unmodifiableSet(new TreeSet<>(reset));
        placement = List.copyOf(placement);
        copiedSplits = List.copyOf(copiedSplits);
    }

    /** A change that copies no splits. */
    public AlterationRequest(
            String name,
            Map<String, String> config,
            Set<String> reset,
            int partitions,
            List<List<BrokerId>> placement) {
        this(name, config, reset, partitions, placement, List.of());
    }

    /** A change whose added partitions the planner places. */
    public AlterationRequest(String name, Map<String, String> config, Set<String> reset, int partitions) {
        this(name, config, reset, partitions, List.of());
    }
}
