package io.thalweg.system.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.system.chaos.disk.Shim;
import io.thalweg.system.chaos.history.Finding;
import io.thalweg.system.chaos.network.NetworkKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@link ChaosIT} with Kafka's Java producer and consumers, judged by the same rules. The final logs are read with
 * Thalweg's client. It takes {@code chaos.seed}, {@code chaos.seconds} and {@code chaos.faults}; with neither of the
 * last two, each group protocol meets a kill, a pause and a network partition. One kill is a power failure, and the
 * other interrupts a reassignment.
 */
final class KafkaChaosIT {
    private static final int MOST_SHOWN = 20;

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void shouldKeepEveryPromiseUnderFaults(String groupProtocol) throws Exception {
        long seed = Long.getLong("chaos.seed", 1);
        int seconds = Integer.getInteger("chaos.seconds", 0);
        Path folder = Files.createTempDirectory("thalweg-kafka-chaos-" + seed + "-");
        NetworkKind network = NetworkKind.best();
        Optional<Shim> shim = Shim.compile(folder.resolve("shim"));
        String powerCut = shim.isPresent() ? "POWER_CUT_LEADER" : "KILL_LEADER";
        String kill = groupProtocol.equals("classic") ? powerCut : "MOVE_AND_KILL_LEADER";

        List<Finding> findings = new ChaosRun(
                        folder, seed, System.out::println, shim, faults(kill, network, seconds), network)
                .withKafkaClients(groupProtocol)
                .withTransactions()
                .run(Duration.ofSeconds(seconds));

        assertThat(findings.stream().limit(MOST_SHOWN))
                .as("%d findings of seed %d; logs and data are in %s", findings.size(), seed, folder)
                .isEmpty();
        Folders.delete(folder);
    }

    private static List<String> faults(String kill, NetworkKind network, int seconds) {
        String names = System.getProperty("chaos.faults", "");
        if (!names.isEmpty()) {
            return List.of(names.split(","));
        }
        String cut = network == NetworkKind.LOOPBACK ? "PAUSE_METADATA_LEADER" : "CUT_LEADER_OUTBOUND";
        return seconds > 0 ? List.of() : List.of(kill, "PAUSE_LEADER", cut);
    }
}
