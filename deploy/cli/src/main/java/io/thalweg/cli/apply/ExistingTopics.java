package io.thalweg.cli.apply;

import io.thalweg.cli.copy.Workers;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.admin.reassignment.PartitionMove;
import io.thalweg.client.api.admin.reassignment.ReassignmentDescription;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The topics of a cluster that the caller may describe, without the internal ones. Thread-safe. */
final class ExistingTopics {
    private final Admin admin;
    private final Set<String> names = new TreeSet<>();
    private final Map<TopicPartition, Integer> reassignedReplicas = new HashMap<>();

    ExistingTopics(ThalwegClient client) {
        admin = client.admin();
        client.copying().topics().stream().map(TopicSummary::name).forEach(names::add);
        try {
            for (ReassignmentDescription reassignment : Workers.await(admin.listReassignments())) {
                PartitionMove move = reassignment.move();
                reassignedReplicas.put(move.partition(), (reassignment.cancelled() ? move.from() : move.to()).size());
            }
        } catch (ThalwegException e) {
            // Managing topics requires no permission on the cluster.
            if (e.reason() != ErrorReason.FORBIDDEN) {
                throw e;
            }
        }
    }

    /** Returns the names in order. */
    Set<String> names() {
        return names;
    }

    TopicDescription.WithDefaults describeWithDefaults(String name) {
        return Workers.await(admin.describeTopicWithDefaults(name));
    }

    TopicDescription describe(String name) {
        return Workers.await(admin.describeTopic(name));
    }

    /** Returns the replication factor. A partition that is being reassigned counts with its target replicas. */
    int replicas(TopicDescription topic) {
        return topic.partitions().stream()
                .mapToInt(partition -> reassignedReplicas.getOrDefault(
                        new TopicPartition(topic.name(), partition.partition()),
                        partition.replicas().size()))
                .min()
                .orElse(1);
    }
}
