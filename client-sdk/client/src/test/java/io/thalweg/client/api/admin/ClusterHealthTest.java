package io.thalweg.client.api.admin;

import static io.thalweg.client.api.admin.BrokerState.ACTIVE;
import static io.thalweg.client.api.admin.BrokerState.DRAINING;
import static io.thalweg.client.api.admin.BrokerState.FENCED;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.BrokerAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterHealthTest {

    private static ClusterDescription cluster(int leader, BrokerState state, int offline, int underReplicated) {
        var broker = new BrokerDescription(1, 1, new BrokerAddress("localhost", 7400), "", state, 0, 0);
        return new ClusterDescription(
                "id", leader, 1, List.of(broker), offline, underReplicated, List.of(), 0, List.of());
    }

    @Test
    void shouldBeHealthyDespiteWarningsAndDrains() {
        var health = new ClusterHealth(cluster(1, DRAINING, 0, 0), List.of(), true, List.of("not secured"));

        assertThat(health.isHealthy()).isTrue();
    }

    @Test
    void shouldBeUnhealthyIfOnlyTheMetadataShowsAProblem() {
        assertThat(List.of(
                        cluster(0, ACTIVE, 0, 0),
                        cluster(1, FENCED, 0, 0),
                        cluster(1, ACTIVE, 1, 0),
                        cluster(1, ACTIVE, 0, 1)))
                .noneMatch(cluster -> new ClusterHealth(cluster, List.of(), true).isHealthy());
    }

    @Test
    void shouldBeUnhealthyIfOnlyABrokerReportsAProblem() {
        var health = new ClusterHealth(cluster(1, ACTIVE, 0, 0), List.of("broker 1 is full"), true);

        assertThat(health.isHealthy()).isFalse();
    }
}
