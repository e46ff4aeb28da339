package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.admin.EnabledTiering;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EnableTieringIT {
    @Test
    void shouldGiveConcurrentCallsTheSameTier(@TempDir Path directory) {
        try (ThalwegCluster cluster = ThalwegCluster.start(3)) {
            var admin = cluster.client().admin();

            var concurrent = admin.enableTiering(directory.toString(), "", "");
            EnabledTiering tiering =
                    admin.enableTiering(directory.toString(), "", "").join();

            assertThat(concurrent.join().tierId()).isEqualTo(tiering.tierId());
            assertThat(tiering.location()).isEqualTo(directory.toString());
        }
    }
}
