package io.thalweg.metadata.planning;

import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Reassignment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Plans the reassignments that rebalance a cluster or empty a broker, both by the rules of {@link Spread}. Pure; the
 * same image gives the same plan. Reassignments in progress count as complete, so a plan made while another is running
 * copies no more data than the remainder of that plan.
 */
public final class SpreadPlanner {

    /** Enough to show where the trouble is. */
    private static final int MOST_WARNINGS = 20;

    private SpreadPlanner() {}

    /** Spreads replicas and preferred leaders over all brokers. Refused while a broker is down. */
    public static ReassignmentPlan rebalance(ClusterImage image) {
        List<String> warnings = new ArrayList<>();
        boolean racks =
                image.brokers().stream().anyMatch(broker -> !broker.rack().isEmpty());
        for (Broker broker : image.brokers()) {
            if (!broker.active()) {
                return down(broker.id());
            }
            if (broker.draining()) {
                warnings.add("Broker " + broker.id() + " is draining: it keeps its replicas and gets no new ones.");
            }
            if (broker.degraded()) {
                warnings.add("Broker " + broker.id()
                        + " is degraded: its partitions are not moved, and it gets no new ones.");
            }
            if (racks && broker.rack().isEmpty()) {
                warnings.add("Broker " + broker.id() + " has no broker.rack: all such brokers count as one more rack.");
            }
        }
        return planned(image, null, warnings);
    }

    /** Moves every replica off a broker, and no other. Partitions that are being moved are left out. */
    public static ReassignmentPlan evacuate(ClusterImage image, BrokerId leaving) {
        List<BrokerId> usable = image.brokers().stream()
                .filter(Placement::isHealthy)
                .map(Broker::id)
                .filter(broker -> !broker.equals(leaving))
                .toList();
        Collection<Partition> partitions = image.partitionsOf(leaving);
        if (partitions.isEmpty()) {
            return new ReassignmentPlan.Planned(List.of(), List.of());
        }
        List<String> warnings = new ArrayList<>();
        for (Partition partition : partitions) {
            if (partition.reassignment() != null) {
                warnings.addAll(ofMoved(image, partition, leaving));
            } else if (partition.replicas().containsAll(usable)) {
                return tooFew(image, partition, leaving, usable.size());
            }
        }
        return planned(image, leaving, warnings);
    }

    /** Whether a reassignment is under way that takes a replica of the partition away from the broker. */
    public static boolean leaves(Partition partition, BrokerId broker) {
        Reassignment move = partition.reassignment();
        return move != null && move.removing().contains(broker);
    }

    /** The first of many warnings, and how many more there are. */
    public static List<String> shortened(List<String> warnings) {
        if (warnings.size() <= MOST_WARNINGS) {
            return warnings;
        }
        List<String> first = new ArrayList<>(warnings.subList(0, MOST_WARNINGS));
        first.add("There are " + (warnings.size() - MOST_WARNINGS) + " more of these.");
        return first;
    }

    private static ReassignmentPlan planned(ClusterImage image, @Nullable BrokerId leaving, List<String> warnings) {
        ReassignmentRisks risks = new ReassignmentRisks(image, leaving);
        List<PlannedMove> moves = new Spread(image, leaving).moves();
        moves.forEach(move -> warnings.addAll(risks.of(move)));
        return new ReassignmentPlan.Planned(moves, shortened(warnings));
    }

    private static List<String> ofMoved(ClusterImage image, Partition partition, BrokerId leaving) {
        String name = ReassignmentPlanner.name(image, partition.id());
        return leaves(partition, leaving)
                ? new ReassignmentRisks(image, leaving).waits(partition, List.of(), name)
                : List.of(name + " is being moved and keeps a replica on broker " + leaving
                        + ": that replica can be moved when the current move has completed or is cancelled.");
    }

    private static ReassignmentPlan down(BrokerId broker) {
        return new ReassignmentPlan.Refused(new CommandReply.Rejected(
                RejectionReason.BROKER_NOT_USABLE,
                "broker " + broker + " is down, and a rebalance needs every broker: start it, or decommission it",
                Map.of("broker", broker.toString())));
    }

    private static ReassignmentPlan tooFew(ClusterImage image, Partition partition, BrokerId leaving, int usable) {
        int wanted = partition.replicas().size();
        String message = ReassignmentPlanner.name(image, partition.id()) + " has " + wanted
                + " replicas, and without broker "
                + leaving + " only " + usable + " brokers are active and not draining or degraded: start another"
                + " broker, or move the partition to fewer replicas";
        Map<String, String> details = Map.of("wanted", Integer.toString(wanted), "active", Integer.toString(usable));
        return new ReassignmentPlan.Refused(
                new CommandReply.Rejected(RejectionReason.NOT_ENOUGH_BROKERS, message, details));
    }
}
