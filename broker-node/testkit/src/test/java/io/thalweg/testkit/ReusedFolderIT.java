package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.admin.NewTopic;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each cluster has new ports, so all voters of a reused directory move at once. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ReusedFolderIT {
    @Test
    void shouldStartWithTheDataOfAnEarlierCluster(@TempDir Path directory) {
        ThalwegClusterBuilder builder = ThalwegCluster.builder().brokers(3).folder(directory);
        try (ThalwegCluster first = builder.start()) {
            first.client().admin().createTopic(NewTopic.named("orders")).join();
        }

        try (ThalwegCluster second = builder.start()) {
            assertThat(second.client().admin().describeTopic("orders").join().name())
                    .isEqualTo("orders");
        }
    }
}
