package io.thalweg.system.doors;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.doors.rig.SecuredCluster;
import io.thalweg.system.doors.rig.Timing;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the brokers write down: enough in the audit log, and nothing that gives a name or secret away elsewhere. */
abstract class TraceDoors {
    private final SecuredCluster cluster;

    TraceDoors(SecuredCluster cluster) {
        this.cluster = cluster;
        String token = cluster.user("traced-user").token();
        cluster.topic("traced-topic");
        cluster.stub().ask("DeleteTopic", token, "name: 'traced-topic'");
        cluster.stub().ask("DescribeGroup", token, "group: 'traced-group'");
        cluster.stub().ask("WhoAmI", token + "0", "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "admin CreateUser user:traced-user",
                "admin CreateTopic topic:traced-topic",
                "traced-user topic:traced-topic refused",
                "login-failed"
            })
    void shouldAudit(String values) {
        List<String> wanted = Stream.of(values.split(" ", -1))
                .map(value -> "\"" + value + "\"")
                .toList();

        Timing.await(
                "an audit line with " + wanted,
                () -> cluster.brokers().all().stream()
                        .flatMap(broker -> broker.said().lines())
                        .anyMatch(
                                line -> line.startsWith("{") && wanted.stream().allMatch(line::contains)));
    }

    @Test
    void shouldNameNoUserTopicOrGroupInMetrics() {
        for (BrokerProcess broker : cluster.brokers().all()) {
            assertThat(broker.metrics())
                    .contains("thalweg_access_mode{mode=\"enforce\"} 1")
                    .doesNotContain(cluster.names())
                    .doesNotContain("traced-group", "shop.", "bank.", "serviceaccount", "-person");
        }
    }

    @Test
    void shouldLogNoSecretAndNoError() {
        for (BrokerProcess broker : cluster.brokers().all()) {
            assertThat(cluster.secrets()).as("secrets in the log of %s", broker).noneMatch(broker.said()::contains);
            assertThat(broker.said().lines().count())
                    .as("lines in the log of %s: callers cannot fill it", broker)
                    .isLessThan(2_000);
        }
        assertThat(cluster.brokers().alarms()).isEmpty();
    }
}
