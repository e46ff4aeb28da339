package io.thalweg.client.api.admin;

import java.util.List;

/**
 * The conditions that prevent clients from reading or writing, or soon will. Use {@link #isHealthy} for a verdict:
 * {@code problems} can be empty while a broker is down.
 *
 * @param cluster the cluster according to its metadata, which shows fenced brokers and offline partitions
 * @param problems the problems that the metadata does not show, such as unreachable brokers, full disks and stalled
 *     leaders; each is a sentence that includes the remedy
 * @param brokersAsked whether the brokers were queried
 * @param warnings the conditions that need attention but do not yet affect clients, such as unsecured brokers and
 *     certificates that expire soon; each is a sentence that includes the remedy
 */
public record ClusterHealth(
        ClusterDescription cluster, List<String> problems, boolean brokersAsked, List<String> warnings) {
    public ClusterHealth {
        problems = List.copyOf(problems);
        warnings = List.copyOf(warnings);
    }

    /** Creates a result without warnings. */
    public ClusterHealth(ClusterDescription cluster, List<String> problems, boolean brokersAsked) {
        this(cluster, problems, brokersAsked, List.of());
    }

    /**
     * Returns whether there is a metadata leader, no broker is fenced, every partition has a leader and is fully
     * replicated, and there are no {@link #problems}. Warnings and draining brokers do not count.
     */
    public boolean isHealthy() {
        return problems.isEmpty()
                && cluster.metadataLeader() != 0
                && cluster.brokers().stream().noneMatch(broker -> broker.state() == BrokerState.FENCED)
                && cluster.offlinePartitions() == 0
                && cluster.underReplicatedPartitions() == 0;
    }
}
