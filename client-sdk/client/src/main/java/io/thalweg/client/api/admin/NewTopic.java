package io.thalweg.client.api.admin;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A topic to create.
 *
 * @param name 1 to 249 letters, digits, dots, underscores and dashes
 * @param partitions the number of partitions, or 0 for the default of 1
 * @param replicas the replication factor, or 0 for the default of 3 (fewer if the cluster has fewer brokers)
 * @param config settings by name, such as {@code retention.ms}; durations and sizes accept units ({@code 7d},
 *     {@code 10GB})
 */
public record NewTopic(String name, int partitions, int replicas, Map<String, String> config) {
    public NewTopic {
        Objects.requireNonNull(name, "the name of a topic must not be null");
        if (partitions < 0 || replicas < 0) {
            throw new IllegalArgumentException("partitions and replicas must not be negative");
        }
        config = Map.copyOf(config);
    }

    /** Returns a specification for a topic with default settings. */
    public static NewTopic named(String name) {
        return new NewTopic(name, 0, 0, Map.of());
    }

    public NewTopic partitions(int count) {
        return new NewTopic(name, count, replicas, config);
    }

    public NewTopic replicas(int count) {
        return new NewTopic(name, partitions, count, config);
    }

    /** Returns a copy with this setting added. */
    public NewTopic config(String key, String value) {
        Objects.requireNonNull(key, "the name of a setting must not be null");
        Objects.requireNonNull(value, () -> "the value of " + key + " must not be null; leave it out for the default");
        Map<String, String> more = new HashMap<>(config);
        more.put(key, value);
        return new NewTopic(name, partitions, replicas, more);
    }
}
