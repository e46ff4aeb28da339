package io.thalweg.client.api.admin;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The feature levels of a cluster. A feature level is the set of features that all brokers agree to use, even if they
 * run different versions. Immutable.
 *
 * @param finalised the level that the cluster uses
 * @param supported the highest level that each registered broker supports, by broker id
 */
public record FeatureLevels(int finalised, SortedMap<Integer, Integer> supported) {
    public FeatureLevels {
        supported = Collections.unmodifiableSortedMap(new TreeMap<>(supported));
    }

    /** Returns the highest level that all registered brokers support, and that can therefore be finalised. */
    public int highest() {
        return supported.values().stream().mapToInt(level -> level).min().orElse(finalised);
    }
}
