package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.VoterDescription;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** By default, the vote of a dead broker moves with its replicas. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LostVoterIT {

    private static final Duration LIMIT = Duration.ofSeconds(90);

    @Test
    void shouldMoveTheVoteAndServeWithTheOldVoterAsAPlainBroker(@TempDir Path directory) {
        try (ThalwegCluster cluster = ThalwegCluster.builder()
                .brokers(4)
                .folder(directory)
                .setting("rereplication.after", "1s")
                .start()) {
            Admin admin = cluster.client().admin();

            cluster.broker(3).kill();
            awaitVoters(admin, 1, 2, 4);
            cluster.broker(3).start();
            admin.createTopic(NewTopic.named("orders")).join();

            cluster.broker(1).kill();
            awaitVoters(admin, 2, 3, 4);
        }
    }

    private static void awaitVoters(Admin admin, Integer... brokers) {
        await().atMost(LIMIT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(admin.describeVoters().join().voters())
                        .extracting(VoterDescription::broker)
                        .containsExactly(brokers));
    }
}
