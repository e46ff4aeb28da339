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
 * Brokers on disks of which a large share is live take more than the size of a disk without refusing a write.
 * Afterwards every broker has all retained records and committed offsets. The system properties in {@link SoakPlan}
 * change the size of a run.
 *
 * <p>The first two tests use disks in memory, and scale the journal and the retention interval down. The others use
 * ext4 and the default settings.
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
        soak(SoakPlan.byShare(3, 1_024, 45, 2, 2), true);
    }

    @Test
    @ReleaseOnly("takes a quarter of an hour; the short form checks the same")
    void shouldWriteTwentyTimesTheSizeOfTheDisks() throws Exception {
        soak(SoakPlan.byShare(3, 1_536, 55, 20, 12), true);
    }

    @Test
    @ReleaseOnly("takes five minutes and 14 GB of disk")
    void shouldFitTheFormula() throws Exception {
        soak(SoakPlan.byFormula(1_792, 40, SoakPlan.Batches.LARGE), false);
    }

    @Test
    @ReleaseOnly("takes five minutes and 6 GB of disk")
    void shouldFitTheFormulaWithSmallBatchesAmongLargeOnes() throws Exception {
        soak(SoakPlan.byFormula(160, 20, SoakPlan.Batches.MIXED), false);
    }

    @Test
    @ReleaseOnly("takes over half an hour and 5 GB of disk")
    void shouldFitTheFormulaWithSmallBatches() throws Exception {
        soak(SoakPlan.byFormula(256, 8, SoakPlan.Batches.SMALL), false);
    }

    @Test
    @ReleaseOnly("takes a quarter of an hour and 26 GB of disk")
    void shouldRetain85PercentOfALargeDisk() throws Exception {
        soak(SoakPlan.byShare(1, 24_576, 85, 1.4, 1), false);
    }

    private static void soak(SoakPlan plan, boolean scaledDown) throws Exception {
        Path directory = Files.createTempDirectory("thalweg-storage-soak-");
        System.out.println(plan + "; the logs of a failed run stay in " + directory);
        List<SmallDisk> disks = new ArrayList<>();
        try (BrokerSet brokers = BrokerSet.of(
                HOME, directory, scaledDown ? "6s" : BrokerSet.DEFAULT_TIMING, plan.brokers(), NetworkKind.LOOPBACK)) {
            for (BrokerProcess broker : brokers.all()) {
                Optional<SmallDisk> disk = scaledDown
                        ? SmallDisk.mount(broker.data(), (int) (plan.diskBytes() >> 20))
                        : SmallDisk.mountExt4(broker.data(), plan.diskBytes());
                assumeTrue(disk.isPresent(), "a small file system needs Linux and the right to mount (root)");
                disks.add(disk.orElseThrow());
                broker.setVariable("THALWEG_JAVA_OPTS", scaledDown ? SCALED_DOWN : "");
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
