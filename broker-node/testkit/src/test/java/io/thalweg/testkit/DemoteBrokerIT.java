package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.DegradedBroker;
import io.thalweg.client.api.admin.NewTopic;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An operator demotes one of three brokers. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class DemoteBrokerIT {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @Test
    void shouldKeepABrokerOutAcrossRestartsUnlessItIsNeededOrRestored() {
        try (ThalwegCluster cluster = ThalwegCluster.start(3)) {
            Admin admin = cluster.client().admin();
            admin.createTopic(NewTopic.named("orders").partitions(3).replicas(3))
                    .join();

            await().atMost(WAIT).until(() -> admin.demoteBroker(3).join() == 0);
            awaitInSync(admin, 1, 2);

            cluster.broker(3).stop();
            cluster.broker(3).start();
            assertThat(admin.listDegradedBrokers().join())
                    .map(DegradedBroker::cause)
                    .containsExactly("operator");
            assertThat(admin.checkHealth().join().problems()).anyMatch(line -> line.startsWith("broker 3 is degraded"));

            cluster.broker(2).stop();
            awaitInSync(admin, 1, 3);
            cluster.broker(2).start();
            awaitInSync(admin, 1, 2);

            admin.restoreBroker(3).join();
            await().atMost(WAIT).until(() -> admin.checkHealth().join().isHealthy());
        }
    }

    private static void awaitInSync(Admin admin, Integer... brokers) {
        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(
                                admin.describeTopic("orders").join().partitions())
                        .allSatisfy(partition -> assertThat(partition.inSync()).containsExactlyInAnyOrder(brokers)));
    }
}
