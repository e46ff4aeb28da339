package io.thalweg.client.api.access;

import java.util.List;

/**
 * The security status of the cluster.
 *
 * @param featureLevel the finalised feature level
 * @param brokers all registered brokers, sorted by id
 * @param observed the would-be denials since each broker started, summed over the brokers, most frequent first
 * @param observedDropped the number of would-be denials that did not fit into the brokers' tables
 * @param unreached the ids of the brokers that did not respond to this client, whose data is missing from
 *     {@code observed}
 */
public record AccessStatus(
        AccessMode mode,
        int featureLevel,
        List<BrokerSecurity> brokers,
        Counts counts,
        List<ObservedRefusal> observed,
        long observedDropped,
        List<Integer> unreached) {

    /** The number of users, tokens, ACLs and quotas in the cluster. */
    public record Counts(int users, int tokens, int rules, int quotas) {}

    public AccessStatus {
        brokers = List.copyOf(brokers);
        observed = List.copyOf(observed);
        unreached = List.copyOf(unreached);
    }
}
