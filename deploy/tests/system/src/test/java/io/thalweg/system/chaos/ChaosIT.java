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
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Three broker processes under faults. {@code -Dchaos.seed} repeats a choice of faults (their timing stays the
 * machine's), {@code -Dchaos.seconds} and {@code -Dchaos.runs} make it longer, {@code -Dchaos.faults} names the faults.
 * Without any of these, seed and faults are always the same.
 *
 * <p>{@code -Dchaos.faults} takes names such as {@code POWER_CUT_ALL,SLOW_DISK_LEADER}. {@code -Dchaos.network} is
 * {@code namespaces}, {@code proxy} or {@code loopback}; the default is the first that is available.
 *
 * <p><b>Network partitions.</b> {@code namespaces} (Linux, root) gives each broker a network namespace and drops
 * packets, so a one-way partition soon stalls both directions. {@code proxy} (Linux) holds the bytes in a TCP proxy and
 * delivers them afterwards, so the other direction keeps flowing. {@code loopback} omits network faults.
 *
 * <p><b>Power failures and disks.</b> These faults need Linux and a C compiler ({@code cc}), and are otherwise omitted
 * with a notice. A shim library ({@code chaos/disk/shim.c}) records each broker's writes, syncs and renames. A power
 * failure rebuilds the data directory from the synced data and a random subset of the other sectors. The shim also
 * simulates slow, hung and full disks.
 *
 * <p><b>Sick brokers.</b> Each {@code Sickness} gives two faults, such as {@code HUNG_DISK_OF_LEADER} and
 * {@code HUNG_DISK_OF_METADATA_LEADER}, which last until the other brokers have passed the liveness check. A lossy link
 * needs {@code namespaces} and {@code nft}. {@code -Dchaos.home} runs the brokers of another checkout.
 */
final class ChaosIT {
    private static final int MOST_SHOWN = 20;
    private static final long FIXED_SEED = 1;
    private static final boolean FIXED = Stream.of("seed", "seconds", "runs", "faults")
            .allMatch(option -> System.getProperty("chaos." + option) == null);

    @Test
    void shouldKeepEveryPromiseUnderFaults() throws Exception {
        long first = FIXED ? FIXED_SEED : Long.getLong("chaos.seed", new Random().nextInt(1_000_000));
        for (long seed = first; seed < first + Integer.getInteger("chaos.runs", 1); seed++) {
            System.out.println("chaos seed " + seed);
            Path folder = Files.createTempDirectory("thalweg-chaos-" + seed + "-");
            Optional<Shim> shim = Shim.compile(folder.resolve("shim"));
            NetworkKind network = NetworkKind.best();
            List<Finding> findings = new ChaosRun(
                            folder,
                            seed,
                            System.out::println,
                            shim,
                            FIXED ? fixed(network, shim.isPresent()) : wanted(),
                            network)
                    .withTransactions()
                    .withQueues()
                    .run(Duration.ofSeconds(FIXED ? 0 : Integer.getInteger("chaos.seconds", 8)));
            assertThat(findings.stream().limit(MOST_SHOWN))
                    .as("%d findings of seed %d; logs and data are in %s", findings.size(), seed, folder)
                    .isEmpty();
            Folders.delete(folder);
        }
    }

    private static List<String> fixed(NetworkKind network, boolean disks) {
        return List.of(
                network == NetworkKind.LOOPBACK ? "PAUSE_METADATA_LEADER" : "CUT_METADATA_LEADER_FROM_BROKERS",
                disks ? "POWER_CUT_ALL" : "KILL_ALL",
                "PAUSE_LEADER");
    }

    private static List<String> wanted() {
        String names = System.getProperty("chaos.faults", "");
        return names.isEmpty() ? List.of() : List.of(names.split(","));
    }
}
