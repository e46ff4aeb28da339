package io.thalweg.system.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.standby.Bank.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The source of a continuous mirror is killed together with its {@link Bank}, which then continues on the standby. */
final class FailoverDrillIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void shouldKeepTheBalancesAcrossAFailover() throws IOException {
        drill(1);
    }

    @Test
    @ReleaseOnly("starts four brokers; TransactionsIT and the simulator also take cuts across brokers")
    void shouldKeepTheBalancesWhenThreeBrokersAreLostOneAfterAnother() throws IOException {
        drill(3);
    }

    private void drill(int brokers) throws IOException {
        try (var sites = new Sites(directory, brokers)) {
            sites.start();
            BankAudit.createTopics(sites);
            sites.mirror(sites.source.bootstrap());
            Process bank = BankAudit.openBank(sites);
            try (ThalwegClient standby = Sites.connect(sites.standby.bootstrap())) {
                List<Entry> mirrored = awaitProgress(sites, standby);
                if (brokers > 1) {
                    sites.source.broker(1).kill();
                    mirrored = awaitProgress(sites, standby);
                }

                sites.source.all().forEach(BrokerProcess::kill);
                bank.destroyForcibly();
                assertThat(sites.promote()).contains("PROMOTED AT CUT", "AGE", "yes");

                List<Entry> promoted = BankAudit.consistentEntries(standby);
                assertThat(promoted).containsAll(mirrored);
                BankAudit.continueOn(sites, standby, promoted);
            }
            assertThat(sites.standby.alarms()).isEmpty();
        }
    }

    /** Waits until three more cuts have moved the offsets of the last listener, and returns the standby's entries. */
    private static List<Entry> awaitProgress(Sites sites, ThalwegClient standby) {
        Set<Map<TopicPartition, CommittedOffset>> seen = new HashSet<>();
        sites.await("mirrored offsets", () -> seen.add(BankAudit.committed(standby, "reporting")) && seen.size() > 3);
        return BankAudit.entries(standby, "entries");
    }
}
