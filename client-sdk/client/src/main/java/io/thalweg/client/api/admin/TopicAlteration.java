package io.thalweg.client.api.admin;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A change to a topic. Settings that it does not mention keep their values.
 *
 * @param name the topic
 * @param config the settings to change, such as {@code retention.ms}; durations and sizes accept units ({@code 7d},
 *     {@code 10GB})
 * @param reset the settings to reset to their defaults
 * @param partitions the new partition count, which cannot be less than the current count; 0 leaves it unchanged
 */
public record TopicAlteration(String name, Map<String, String> config, Set<String> reset, int partitions) {
    public TopicAlteration {
        Objects.requireNonNull(name, "the name of a topic must not be null");
        if (partitions < 0) {
            throw new IllegalArgumentException("partitions must not be negative");
        }
        config = Map.copyOf(config);
        reset = Set.copyOf(reset);
    }

    /** Returns an empty alteration of this topic. */
    public static TopicAlteration of(String topic) {
        return new TopicAlteration(topic, Map.of(), Set.of(), 0);
    }

    /** Returns a copy that also changes this setting. */
    public TopicAlteration config(String key, String value) {
        Objects.requireNonNull(key, "the name of a setting must not be null");
        Objects.requireNonNull(value, () -> "the value of " + key + " must not be null; reset it for the default");
        Map<String, String> more = new HashMap<>(config);
        more.put(key, value);
        return new TopicAlteration(name, more, reset, partitions);
    }

    /** Returns a copy that also resets this setting to its default. */
    public TopicAlteration reset(String key) {
        Objects.requireNonNull(key, "the name of a setting must not be null");
        Set<String> more = new HashSet<>(reset);
        more.add(key);
        return new TopicAlteration(name, config, more, partitions);
    }

    /**
     * Returns a copy that increases the partition count to {@code count}. A multiple of the current count keeps the
     * order of each key. A topic that has records with keys rejects other counts with {@code INVALID_CONFIG}, unless it
     * has {@code key.order=none} after the change. If it is compacted, it also needs a key index.
     */
    public TopicAlteration partitions(int count) {
        return new TopicAlteration(name, config, reset, count);
    }
}
