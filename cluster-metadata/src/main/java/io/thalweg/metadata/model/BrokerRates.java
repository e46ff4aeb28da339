package io.thalweg.metadata.model;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The broker settings that the metadata stores: Kafka's replication rates, in bytes per second. Immutable.
 *
 * @param byBroker the rates by setting name, for each broker id that has any, and for {@link #ALL_BROKERS}
 */
public record BrokerRates(Map<Integer, Map<String, Long>> byBroker) {
    public static final String LEADER = "leader.replication.throttled.rate";
    public static final String FOLLOWER = "follower.replication.throttled.rate";

    /** Has no effect, because a broker has one data directory. */
    public static final String LOG_DIRS = "replica.alter.log.dirs.io.max.bytes.per.second";

    public static final List<String> NAMES = List.of(LEADER, FOLLOWER, LOG_DIRS);

    /** The id under which the defaults of the cluster are stored. */
    public static final int ALL_BROKERS = 0;

    public static final long UNLIMITED = Long.MAX_VALUE;
    public static final BrokerRates NONE = new BrokerRates(Map.of());

    public BrokerRates {
        byBroker = Collections.unmodifiableMap(new TreeMap<>(byBroker));
    }

    /** The rates that were set for exactly this id. */
    public Map<String, Long> of(int broker) {
        return byBroker.getOrDefault(broker, Map.of());
    }

    /** The broker's own rate, else the default of the cluster, else {@link #UNLIMITED}. */
    public long effective(BrokerId broker, String name) {
        return of(broker.value()).getOrDefault(name, of(ALL_BROKERS).getOrDefault(name, UNLIMITED));
    }

    /** Removes and then sets rates. Throws {@code IllegalArgumentException} for an unknown name or a negative rate. */
    public BrokerRates changed(int broker, Map<String, Long> set, List<String> unset) {
        Require.that(NAMES.containsAll(set.keySet()) && NAMES.containsAll(unset), "the rates of a broker are " + NAMES);
        set.forEach((name, rate) -> Require.atLeast(rate, 0, name));
        Map<String, Long> own = new TreeMap<>(of(broker));
        unset.forEach(own::remove);
        own.putAll(set);
        Map<Integer, Map<String, Long>> next = new TreeMap<>(byBroker);
        next.put(broker, Collections.unmodifiableMap(own));
        next.values().removeIf(Map::isEmpty);
        return new BrokerRates(next);
    }
}
