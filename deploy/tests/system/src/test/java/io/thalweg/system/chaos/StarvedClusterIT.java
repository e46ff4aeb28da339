package io.thalweg.system.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.chaos.cluster.Sanctions;
import io.thalweg.system.chaos.history.Finding;
import io.thalweg.system.chaos.liveness.Liveness;
import io.thalweg.system.chaos.load.Topic;
import io.thalweg.system.chaos.nemesis.Nemesis;
import io.thalweg.system.chaos.network.NetworkKind;
import io.thalweg.system.doors.rig.Load;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Brokers with a quarter of a CPU each serve the chaos load and bursts of new clients, and restart in turn. The
 * properties {@code starved.*} change the conditions.
 */
@ReleaseOnly("takes over 20 minutes; SickBrokerIT starves a cluster for one burst")
final class StarvedClusterIT {
    private static final int PERCENT = Integer.getInteger("starved.percent", 25);
    private static final Duration TIME = Duration.ofMinutes(Integer.getInteger("starved.minutes", 20));
    private static final int RESTARTS = Integer.getInteger("starved.restarts", 3);
    private static final int BURST = Integer.getInteger("starved.burst", 3);
    private static final Duration BURST_INTERVAL = Duration.ofSeconds(20);
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** Its producer and consumer must see no error. The chaos load has short timeouts, to cause unknown outcomes. */
    private static final Topic STEADY = new Topic("steady", 3);

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void shouldNeitherFenceNorDemoteARunningBroker() throws Exception {
        assumeTrue(BrokerSet.canLimitCpu(), "CPU quotas need root on Linux");
        Path folder = Files.createTempDirectory("thalweg-starved-");
        System.out.println("brokers in " + folder);

        List<Finding> findings = new ChaosRun(
                        folder, 1, System.out::println, Optional.empty(), List.of(), NetworkKind.best())
                .withDefaultSessionTimeout()
                .run((brokers, client, nemesis, applications) -> {
                    client.admin()
                            .createTopic(NewTopic.named(STEADY.name()).partitions(STEADY.partitions()))
                            .join();
                    try (var defaults = ThalwegClient.builder()
                                    .bootstrap(brokers.bootstrap())
                                    .connect();
                            var steady = new Load(defaults, STEADY)) {
                        starve(brokers, nemesis);
                        steady.finish();
                        steady.verify(client);
                        System.out.println("longest pause of the steady writes: "
                                + steady.longestGapMillis(Long.MIN_VALUE) + " ms");
                    }
                });

        assertThat(findings).as("logs and data are in %s", folder).isEmpty();
        Folders.delete(folder);
    }

    private static void starve(BrokerSet brokers, Nemesis nemesis) {
        Sanctions sanctions = new Sanctions(brokers);
        brokers.all().forEach(broker -> broker.limitCpu(PERCENT));
        long start = System.nanoTime();
        for (int round = 0; round <= RESTARTS; round++) {
            if (round > 0) {
                nemesis.rollingRestart();
            }
            serveBurstsUntil(brokers, start + TIME.toNanos() * (round + 1) / (RESTARTS + 1));
            assertThat(sanctions.except(List.of())).isEmpty();
        }
        brokers.heal();
    }

    private static void serveBurstsUntil(BrokerSet brokers, long endNanos) {
        do {
            Liveness.burst(brokers, BURST, LIMIT);
        } while (!Patience.until(BURST_INTERVAL, () -> System.nanoTime() > endNanos));
    }
}
