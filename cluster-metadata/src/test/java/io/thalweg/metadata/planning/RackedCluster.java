package io.thalweg.metadata.planning;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.HandOffProposal;
import io.thalweg.metadata.command.ItemOutcome;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.Succession;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Holder;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;

/** Brokers in racks, and topics placed at random, for the planner. */
final class RackedCluster {

    final ClusterFixture metadata = new ClusterFixture();

    /** One broker for each name of a rack, with ids from 1. */
    RackedCluster(List<String> racks) {
        this(racks, FeatureLevel.SUPPORTED);
    }

    RackedCluster(List<String> racks, int featureLevel) {
        for (int id = 1; id <= racks.size(); id++) {
            BrokerRegistration plain = ClusterFixture.registration(id, 1, RestartKind.LOSSY, 0, 0);
            metadata.accept(new Command.RegisterBroker(new BrokerRegistration(
                    plain.id(),
                    plain.incarnation(),
                    plain.storageId(),
                    plain.listeners(),
                    racks.get(id - 1),
                    plain.restartKind(),
                    plain.previousEpoch(),
                    0,
                    List.of(),
                    featureLevel)));
            metadata.activate(id);
        }
    }

    /** Up to four racks of any sizes; topics of one to four replicas, all on the first brokers. */
    static RackedCluster random(Random random, int mostBrokers, int topics, int mostPartitions) {
        int brokers = 2 + random.nextInt(mostBrokers - 1);
        var cluster = new RackedCluster(random.ints(brokers, 0, 1 + random.nextInt(4))
                .mapToObj(rack -> "r" + rack)
                .toList());
        for (int topic = 0; topic < topics; topic++) {
            int among = 1 + random.nextInt(brokers);
            cluster.create(random, 1 + random.nextInt(mostPartitions), 1 + random.nextInt(Math.min(4, among)), among);
        }
        return cluster;
    }

    void create(Random random, int partitions, int replicas, int among) {
        List<BrokerId> brokers = new ArrayList<>(ids().subList(0, among));
        List<List<BrokerId>> placed = new ArrayList<>();
        for (int at = 0; at < partitions; at++) {
            Collections.shuffle(brokers, random);
            placed.add(List.copyOf(brokers.subList(0, replicas)));
        }
        long index = image().index();
        metadata.accept(new Command.CreateTopic(
                new TopicId(new UUID(1, index)), "t" + index, false, Map.of("min.insync.replicas", "1"), placed));
    }

    void degrade(int broker, Degradation.Cause cause) {
        metadata.accept(new Command.DegradeBroker(new BrokerId(broker), cause, "", image().index()));
    }

    /** The active replicas of a partition catch up, and its leader hands off if it should. */
    void catchUp(Partition partition) {
        Holder[] active = partition.replicas().stream()
                .filter(id -> metadata.broker(id.value()).active())
                .map(id -> metadata.entry(id.value()))
                .toArray(Holder[]::new);
        metadata.accept(metadata.proposal(partition, active));
        Partition now = metadata.now(partition);
        Succession next = Succession.of(image(), now);
        if (next != null) {
            var item = new HandOffProposal(
                    now.uid(),
                    now.leaderEpoch(),
                    now.version(),
                    metadata.identity(next.target().value()));
            metadata.accept(new Command.HandOff(metadata.identity(metadata.leader(now)), List.of(item)));
        }
    }

    ClusterImage image() {
        return metadata.image();
    }

    List<BrokerId> ids() {
        return image().brokers().stream().map(Broker::id).toList();
    }

    List<PlannedMove> plan() {
        return ((ReassignmentPlan.Planned) SpreadPlanner.rebalance(image())).moves();
    }

    void begin(List<PlannedMove> moves) {
        assertThat(metadata.accept(new Command.Reassign(
                                moves.stream().map(PlannedMove::item).toList()))
                        .items())
                .allMatch(ItemOutcome::accepted);
    }

    /** New replicas catch up, and leaders that have to go hand over. */
    void finish() {
        for (Partition partition : image().partitions()) {
            if (partition.reassignment() != null) {
                metadata.accept(metadata.proposal(
                        partition,
                        partition.replicas().stream()
                                .map(id -> metadata.entry(id.value()))
                                .toArray(Holder[]::new)));
            }
            Partition now = metadata.now(partition);
            if (now.reassignment() != null) {
                var item = new HandOffProposal(
                        now.uid(),
                        now.leaderEpoch(),
                        now.version(),
                        metadata.identity(now.goal().get(0).value()));
                metadata.accept(new Command.HandOff(metadata.identity(metadata.leader(now)), List.of(item)));
            }
            assertThat(metadata.now(partition).reassignment()).isNull();
        }
    }

    List<List<BrokerId>> goals() {
        return image().partitions().stream().map(Partition::goal).toList();
    }

    boolean usesAllRacks(List<BrokerId> replicas) {
        return racks(replicas) == Math.min(replicas.size(), racks(ids()));
    }

    private long racks(List<BrokerId> brokers) {
        return brokers.stream()
                .map(id -> metadata.broker(id.value()).rack())
                .distinct()
                .count();
    }
}
