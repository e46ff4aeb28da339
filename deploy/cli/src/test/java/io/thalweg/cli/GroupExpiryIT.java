package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.producer.Compression;
import io.thalweg.harness.Slow;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker with {@code offsets.retention}, as a source and as a standby. */
@Slow
final class GroupExpiryIT {
    private static final Map<String, String> SETTINGS = Map.of("offsets.retention", "1s");

    @Test
    void shouldExpireTheGroupsOfAStandbyOnlyAfterItsPromotion(@TempDir Path folder) {
        try (var source = CopiedCluster.open(folder.resolve("source"), Map.of());
                var standby = CopiedCluster.open(folder.resolve("standby"), SETTINGS);
                var control = CopiedCluster.open(folder.resolve("control"), SETTINGS)) {
            for (CopiedCluster cluster : new CopiedCluster[] {source, control}) {
                cluster.run("topic create orders --partitions 2").ended(0);
                cluster.produce("orders", 0, 10, Compression.NONE);
            }
            source.commit("billing", "orders", 3);
            CommandRun.of("mirror", "--until-end", "--from", source.name(), "--to", standby.name())
                    .ended(0);

            // Two expiries in turn take longer than one in the standby would.
            for (int round = 0; round < 2; round++) {
                control.commit("billing", "orders", 3);
                awaitExpiry(control);
            }
            assertThat(source.committed("billing", "orders").offset()).isEqualTo(3);
            assertThat(standby.committed("billing", "orders").offset()).isEqualTo(3);

            standby.run("cluster promote --reuse-offsets").ended(0);
            awaitExpiry(standby);
        }
    }

    private static void awaitExpiry(CopiedCluster cluster) {
        await().atMost(CopiedCluster.PATIENCE)
                .until(() -> !cluster.client().copying().groups().contains("billing"));
    }
}
