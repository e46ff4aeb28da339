package io.thalweg.cli.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.health.HealthFindings;
import io.thalweg.cli.health.VoterHealth;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.BrokerDescription;
import io.thalweg.client.api.admin.BrokerState;
import io.thalweg.client.api.admin.ClusterDescription;
import io.thalweg.client.api.admin.ClusterHealth;
import io.thalweg.client.api.admin.DegradedBroker;
import io.thalweg.client.api.admin.QuorumDescription;
import io.thalweg.client.api.admin.VoterDescription;
import io.thalweg.client.api.admin.reassignment.DecommissionProgress;
import io.thalweg.client.api.admin.reassignment.PartitionMove;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterViewTest {
    private static ClusterDescription cluster(BrokerState second, int metadataLeader, int offline, int under) {
        var one = new BrokerDescription(1, 5, new BrokerAddress("127.0.0.1", 7400), "", BrokerState.ACTIVE, 3, 6);
        var two = new BrokerDescription(2, 7, new BrokerAddress("127.0.0.1", 7500), "b", second, 0, 6);
        return new ClusterDescription(
                "c-id", metadataLeader, 99, List.of(two, one), offline, under, first(offline), 0, List.of());
    }

    private static ClusterHealth health(BrokerState second, int metadataLeader, int offline, int under) {
        return new ClusterHealth(cluster(second, metadataLeader, offline, under), List.of(), true);
    }

    private static List<TopicPartition> first(int offline) {
        return offline == 0 ? List.of() : List.of(new TopicPartition("orders", 0));
    }

    @Test
    void shouldShowTheStatusAsJson() {
        assertThat(Json.text(ClusterStatus.json(cluster(BrokerState.FENCED, 1, 0, 4), List.of())))
                .isEqualTo("{\"clusterId\":\"c-id\",\"metadataLeader\":1,\"metadataIndex\":99,\"brokers\":["
                        + "{\"id\":1,\"epoch\":5,\"state\":\"active\",\"client\":\"127.0.0.1:7400\",\"rack\":\"\",\"leaders\":3,\"replicas\":6},"
                        + "{\"id\":2,\"epoch\":7,\"state\":\"fenced\",\"client\":\"127.0.0.1:7500\",\"rack\":\"b\",\"leaders\":0,\"replicas\":6}],"
                        + "\"offlinePartitions\":0,\"underReplicatedPartitions\":4}");
    }

    @Test
    void shouldShowTheStatusInOrderOfBrokers() {
        assertThat(ClusterStatus.text(cluster(BrokerState.ACTIVE, 1, 0, 0), List.of()))
                .isEqualTo("""
                        cluster c-id
                        metadata leader broker 1, index 99
                        BROKER  STATE   CLIENT          RACK  LEADERS  REPLICAS  EPOCH
                             1  active  127.0.0.1:7400  -           3         6      5
                             2  active  127.0.0.1:7500  b           0         6      7
                        """);
    }

    @Test
    void shouldShowTheVotersWithTheirLag() {
        var raft = new BrokerAddress("127.0.0.1", 7402);
        var quorum = new QuorumDescription(
                12,
                40,
                List.of(
                        new VoterDescription(1, "1-0a", raft, true, true, 40, 0),
                        new VoterDescription(2, "2-0b", raft, false, false, 31, 9_000)));

        assertThat(Json.text(VoterView.json(quorum)))
                .isEqualTo(
                        "{\"index\":12,\"commitIndex\":40,\"voters\":["
                                + "{\"broker\":1,\"peer\":\"1-0a\",\"raft\":\"127.0.0.1:7402\",\"role\":\"leader\",\"live\":true,\"commitIndex\":40,\"lag\":0,\"silentMillis\":0},"
                                + "{\"broker\":2,\"peer\":\"2-0b\",\"raft\":\"127.0.0.1:7402\",\"role\":\"follower\",\"live\":false,\"commitIndex\":31,\"lag\":9,\"silentMillis\":9000}]}");
        assertThat(VoterView.table(quorum)).isEqualTo("""
                        BROKER  PEER  RAFT            ROLE      LIVE  COMMITTED  LAG
                             1  1-0a  127.0.0.1:7402  leader    yes          40    0
                             2  2-0b  127.0.0.1:7402  follower  no           31    9
                        """);
    }

    @Test
    void shouldShowWhatADecommissionWouldMove() {
        var move = new PartitionMove(new TopicPartition("orders", 0), List.of(4, 2, 3), List.of(2, 1, 3));
        var plan = new DecommissionProgress(List.of(move), 2, 1, false, List.of("one waits"));

        assertThat(BrokerDecommission.text(4, plan)).isEqualTo("""
                        TOPIC   PARTITION  FROM   TO
                        orders          0  4,2,3  2,1,3
                        broker 4 has 2 replicas; 1 are being moved, 1 would be moved
                        """);
        assertThat(Json.text(BrokerDecommission.json(4, plan, false)))
                .isEqualTo("{\"broker\":4,\"removed\":false,\"replicas\":2,\"moving\":1,\"moves\":["
                        + "{\"topic\":\"orders\",\"partition\":0,\"from\":[4,2,3],\"to\":[2,1,3]}],"
                        + "\"warnings\":[\"one waits\"]}");
    }

    @Test
    void shouldFindNothingWrongWithABrokerThatDrains() {
        assertThat(HealthFindings.problems(health(BrokerState.DRAINING, 1, 0, 0)))
                .isEmpty();
    }

    /** The next planned restart of another broker would stop the metadata. */
    @Test
    void shouldSayThatAVoterLostItsVote() {
        var raft = new BrokerAddress("127.0.0.1", 7402);
        var quorum = new QuorumDescription(
                12,
                40,
                List.of(
                        new VoterDescription(1, "1-0a", raft, true, true, 40, 0),
                        new VoterDescription(2, "2-0b", raft, false, false, -1, -1),
                        new VoterDescription(3, "3-0c", raft, false, true, 40, 0)));

        assertThat(VoterHealth.problems(quorum, cluster(BrokerState.ACTIVE, 1, 0, 0)))
                .hasSize(2)
                .satisfies(problems -> assertThat(problems.get(0)).startsWith("broker 2 is running but not voting"))
                .satisfies(problems -> assertThat(problems.get(1)).startsWith("only 2 of 3 voters are live"));
        assertThat(VoterHealth.problems(quorum, cluster(BrokerState.FENCED, 1, 0, 0)))
                .hasSize(1);
    }

    @Test
    void shouldTellWhatTheBrokersSufferFrom() {
        var full = new ClusterHealth(cluster(BrokerState.ACTIVE, 1, 0, 0), List.of("broker 1 is full"), true);

        assertThat(HealthFindings.problems(full)).containsExactly("broker 1 is full");
        assertThat(HealthFindings.notes(full)).isEmpty();
    }

    @Test
    void shouldShowNotesOfAHealthyCluster() {
        var well = new ClusterHealth(cluster(BrokerState.ACTIVE, 1, 0, 0), List.of(), true);

        assertThat(HealthCheck.text(well.cluster(), List.of(), List.of("look")))
                .isEqualTo(
                        "healthy: 2 brokers active, all partitions have a leader and are fully replicated\nnote: look\n");
        assertThat(Json.text(HealthCheck.json(well, List.of(), List.of("look"))))
                .isEqualTo("{\"healthy\":true,\"problems\":[],\"brokers\":2,\"activeBrokers\":2,"
                        + "\"offlinePartitions\":0,\"underReplicatedPartitions\":0,\"offline\":[],"
                        + "\"recoveredPartitions\":0,\"recovered\":[],\"brokersAsked\":true,\"notes\":[\"look\"],"
                        + "\"warnings\":[]}");
    }

    @Test
    void shouldWarnOfAnInsecureClusterAndFailOnlyWhenStrict() {
        var well = new ClusterHealth(cluster(BrokerState.ACTIVE, 1, 0, 0), List.of(), true);
        var insecure = new ClusterHealth(well.cluster(), List.of(), true, List.of("not secured"));

        assertThat(HealthCheck.warnings(insecure)).isEqualTo("WARNING: not secured\n");
        assertThat(Json.text(HealthCheck.json(insecure, HealthFindings.problems(insecure), List.of())))
                .contains("\"healthy\":true", "\"warnings\":[\"not secured\"]");
        assertThat(HealthCheck.exitCode(insecure, List.of(), false)).isEqualTo(ExitCode.OK);
        assertThat(HealthCheck.exitCode(insecure, List.of(), true)).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(HealthCheck.exitCode(well, List.of(), true)).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldNameEverythingThatIsWrong() {
        assertThat(HealthFindings.problems(health(BrokerState.FENCED, 0, 2, 6)))
                .containsExactly(
                        "no metadata leader: a majority of the voters must be running",
                        "broker 2 is not responding (127.0.0.1:7500): start it, or check its log",
                        "2 partitions have no leader: orders-0, ...; run `thalweg partition describe` to see the state of"
                                + " their replicas",
                        "6 partitions have fewer in-sync replicas than replicas");
    }

    @Test
    void shouldShowADegradedBrokerWithItsCause() {
        ClusterDescription cluster = cluster(BrokerState.ACTIVE, 1, 0, 6);
        var degraded = List.of(new DegradedBroker(2, "slow_disk", "300 ms", Instant.EPOCH));

        assertThat(ClusterStatus.text(cluster, degraded)).contains("2  active, degraded (slow disk)");
        assertThat(Json.text(ClusterStatus.json(cluster, degraded)))
                .containsOnlyOnce("\"degraded\":{\"cause\":\"slow_disk\",\"detail\":\"300 ms\",\"since\":\"1970-");
    }
}
