package io.thalweg.system.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.client.ThalwegClient;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.disk.SmallDisk;
import io.thalweg.system.chaos.network.NetworkKind;
import io.thalweg.system.chaos.storage.SoakPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Three brokers on small disks, of which a large share is live, take many times the size of a disk without refusing a
 * write. Afterwards every broker has all retained records and committed offsets.
 *
 * <pre>
 * parameter                        .ci/run   .ci/release   system property
 * size of each disk in MiB            1024          1536   soak.disk.mib
 * live share of the disk in %           45            55   soak.live.percent
 * bytes written, in disk sizes           2            20   soak.turnovers
 * kills                                  2            12   soak.kills
 * </pre>
 *
 * <p>Of the space above the 256 MiB reserve, the live shares are 60 % and 66 %. In proportion to the disks, journal
 * files have 4 MiB ({@code -Dthalweg.journal.bytes}), and retention runs every second
 * ({@code -Dthalweg.retention.millis}).
 */
final class StorageSoakIT {
    private static final Path HOME = Path.of("../../..").toAbsolutePath().normalize();

    /**
     * Files of 4 MiB and a retention pass every second. A disk must have room for the writes of one retention interval,
     * and those of the default 30 seconds alone would fill these.
     */
    private static final String SCALED_DOWN =
            "-Dthalweg.journal.bytes=" + (16 << 20) + " -Dthalweg.retention.millis=1000";

    @Test
    void shouldWriteTwiceTheSizeOfTheDisks() throws Exception {
        soak(new SoakPlan(1_024, 45, 2, 2));
    }

    @Test
    @ReleaseOnly("takes a quarter of an hour; the short form checks the same")
    void shouldWriteTwentyTimesTheSizeOfTheDisks() throws Exception {
        soak(new SoakPlan(1_536, 55, 20, 12));
    }

    private static void soak(SoakPlan defaults) throws Exception {
        SoakPlan plan = defaults.withSystemProperties();
        Path directory = Files.createTempDirectory("thalweg-storage-soak-");
        System.out.println(plan + "; the logs of a failed run stay in " + directory);
        List<SmallDisk> disks = new ArrayList<>();
        try (BrokerSet brokers = BrokerSet.of(HOME, directory, "6s", BrokerSet.SIZE, NetworkKind.LOOPBACK)) {
            for (BrokerProcess broker : brokers.all()) {
                Optional<SmallDisk> disk = SmallDisk.mount(broker.data(), plan.diskMebibytes());
                assumeTrue(disk.isPresent(), "a small file system needs Linux and the right to mount (root)");
                disks.add(disk.orElseThrow());
                broker.setVariable("THALWEG_JAVA_OPTS", SCALED_DOWN);
            }
            brokers.heal();
            try (ThalwegClient client = Applications.connect(brokers)) {
                new StorageSoak(plan, brokers, disks, client).run();
            }
            assertThat(brokers.alarms()).isEmpty();
        } finally {
            disks.forEach(SmallDisk::close);
        }
        Folders.delete(directory);
    }
}
