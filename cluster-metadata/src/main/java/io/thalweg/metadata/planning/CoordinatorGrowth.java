package io.thalweg.metadata.planning;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.ReplicaMove;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the replication factor of the coordinator topic in step with the number of voters, so that committed offsets
 * survive the failures that the metadata survives. Replicas are only added, never removed. Pure.
 */
public final class CoordinatorGrowth {

    private static final int MAX_REPLICAS = 3;

    private final ClusterImage image;
    private final List<Broker> usable;
    private final Map<BrokerId, Integer> load = new HashMap<>();

    private CoordinatorGrowth(ClusterImage image) {
        this.image = image;
        this.usable = image.brokers().stream().filter(Placement::isHealthy).toList();
    }

    /**
     * Returns the replication factor with which the coordinator topic is created.
     *
     * @param voters the current number of voters
     * @param initialVoters the number in {@code metadata.voters}, which counts only as far as the brokers exist
     */
    public static int initialReplicas(ClusterImage image, int voters, int initialVoters) {
        int configured = Math.min(initialVoters, image.brokers().size());
        return Math.min(MAX_REPLICAS, Math.max(voters, configured));
    }

    /** Returns the reassignments that add the missing replicas; empty if none is missing or none can be placed. */
    public static List<ReplicaMove> plan(ClusterImage image, int voters) {
        Topic topic = image.topic(TopicPlanner.COORDINATOR_TOPIC);
        return topic == null ? List.of() : new CoordinatorGrowth(image).plan(topic, Math.min(MAX_REPLICAS, voters));
    }

    /**
     * Returns the command that sets {@code min.insync.replicas=2} once three voters and replicas exist, or that undoes
     * this when one voter is left, so that the cluster can shrink to one broker again. Null if neither is due.
     */
    public static @Nullable Command adjustMinimum(ClusterImage image, int voters) {
        Topic topic = image.topic(TopicPlanner.COORDINATOR_TOPIC);
        if (topic == null) {
            return null;
        }
        boolean raised = topic.config().minInsyncReplicas() > 1;
        boolean shrunk = raised && voters == 1 && topic.version() > topic.createdIndex();
        boolean grown = !raised
                && voters >= MAX_REPLICAS
                && topic.partitions().stream()
                        .map(uid -> Objects.requireNonNull(image.partition(uid)))
                        .allMatch(each -> each.reassignment() == null
                                && image.inSync(each).size() >= MAX_REPLICAS);
        Map<String, String> config = Map.of(TopicConfig.MIN_INSYNC_REPLICAS, grown ? "2" : "1");
        return grown || shrunk
                ? new Command.AlterTopic(
                        topic.id(),
                        topic.version(),
                        config,
                        Set.of(),
                        topic.partitions().size(),
                        List.of())
                : null;
    }

    private List<ReplicaMove> plan(Topic topic, int replicas) {
        List<Partition> partitions = topic.partitions().stream()
                .map(image::partition)
                .filter(Objects::nonNull)
                .toList();
        partitions.forEach(partition -> partition.replicas().forEach(this::count));
        List<ReplicaMove> moves = new ArrayList<>();
        for (Partition partition : partitions) {
            if (partition.reassignment() == null && partition.leader() != null) {
                List<BrokerId> grown = grow(partition.replicas(), replicas);
                if (grown.size() > partition.replicas().size()) {
                    moves.add(new PlannedMove(partition, grown).item());
                }
            }
        }
        return moves;
    }

    /** Appends brokers, preferring an unused rack and then the fewest coordinator replicas. */
    private List<BrokerId> grow(List<BrokerId> current, int replicas) {
        List<BrokerId> grown = new ArrayList<>(current);
        for (int missing = replicas - current.size(); missing > 0; missing--) {
            usable.stream()
                    .filter(broker -> !grown.contains(broker.id()))
                    .min(Comparator.comparing((Broker broker) -> sharesRack(broker, grown))
                            .thenComparingInt(broker -> load.getOrDefault(broker.id(), 0))
                            .thenComparingInt(broker -> broker.id().value()))
                    .ifPresent(broker -> {
                        grown.add(broker.id());
                        count(broker.id());
                    });
        }
        return grown;
    }

    private boolean sharesRack(Broker candidate, List<BrokerId> replicas) {
        return !candidate.rack().isEmpty()
                && replicas.stream()
                        .map(image::broker)
                        .anyMatch(broker -> broker != null && broker.rack().equals(candidate.rack()));
    }

    private void count(BrokerId broker) {
        load.merge(broker, 1, Integer::sum);
    }
}
