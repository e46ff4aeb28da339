package io.thalweg.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.RestartKind;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ReadReplicasTest {
    private static final int LEADER = 0;

    private final ClusterFixture cluster = new ClusterFixture();

    @Test
    void shouldChooseTheLeaderUnlessOnlyAFollowerIsInTheRack() {
        join("a", "a", "b", "", "c");
        Partition partition = cluster.createTopic("t", 1, 1, 2, 3, 4);

        assertThat(chosen(partition, "b")).isEqualTo(3);
        assertThat(List.of("a", "", "c", "unknown")).allMatch(rack -> chosen(partition, rack) == LEADER);
    }

    @Test
    void shouldDivideThePartitionsBetweenTheFollowersOfARack() {
        join("a", "b", "b");
        Partition first = cluster.createTopic("t", 1, 1, 2, 3);
        Partition second = cluster.createTopic("u", 1, 1, 2, 3);

        assertThat(List.of(chosen(first, "b"), chosen(second, "b"))).containsExactlyInAnyOrder(2, 3);
        assertThat(ReadReplicas.choose(cluster.image(), first, "b", follower -> false))
                .isNull();
    }

    @Test
    void shouldNotChooseAFollowerThatIsDrainingFencedOrOutOfSync() {
        join("a", "b", "c", "d");
        Partition partition = cluster.createTopic("t", 1, 1, 2, 3, 4);

        cluster.accept(cluster.proposal(partition, cluster.entry(1), cluster.entry(2), cluster.entry(3)));
        cluster.accept(new Command.DrainBroker(new BrokerId(2), true));
        cluster.fence(3);

        assertThat(List.of("b", "c", "d")).allMatch(rack -> chosen(partition, rack) == LEADER);
    }

    private int chosen(Partition partition, String rack) {
        BrokerId follower = ReadReplicas.choose(cluster.image(), cluster.now(partition), rack, any -> true);
        return follower == null ? LEADER : follower.value();
    }

    private void join(String... racks) {
        for (int id = 1; id <= racks.length; id++) {
            UUID life = new UUID(id, 1);
            cluster.accept(new Command.RegisterBroker(new BrokerRegistration(
                    new BrokerId(id),
                    life,
                    life,
                    new TreeMap<>(),
                    racks[id - 1],
                    RestartKind.LOSSY,
                    BrokerEpoch.NONE,
                    0,
                    List.of(),
                    FeatureLevel.SUPPORTED)));
            cluster.activate(id);
        }
    }
}
