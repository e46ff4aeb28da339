package io.thalweg.client.api.admin.statistics;

import java.util.List;
import java.util.Map;

/**
 * The statistics of all registered brokers.
 *
 * @param brokers the brokers that responded, sorted by id
 * @param unavailable the error for each other broker, by broker id
 */
public record ClusterStatistics(List<BrokerStatistics> brokers, Map<Integer, String> unavailable) {

    /** Copies the collections. */
    public ClusterStatistics {
        brokers = List.copyOf(brokers);
        unavailable = Map.copyOf(unavailable);
    }
}
