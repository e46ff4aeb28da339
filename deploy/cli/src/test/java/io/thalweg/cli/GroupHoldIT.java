package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A listener lags while its topic grows. */
@Timeout(120)
final class GroupHoldIT {
    private static final int KEYS = 8;

    @Test
    void shouldShowTheHoldAndThenHandleEachKeyInOrder(@TempDir Path directory) {
        List<String> handled = new CopyOnWriteArrayList<>();
        var resume = new CountDownLatch(1);
        try (var cluster = CopiedCluster.open(directory, Map.of())) {
            cluster.run("topic create orders --partitions 1").ended(0);
            try (var producer = cluster.client()
                            .producer(Serdes.string(), Serdes.string())
                            .build();
                    var _ = cluster.client()
                            .listener(Serdes.string(), Serdes.string())
                            .group("billing")
                            .topics("orders")
                            .start((record, _) -> {
                                if ("old".equals(record.value())) {
                                    resume.await();
                                }
                                handled.add(record.key() + record.value());
                            })) {
                IntStream.range(0, KEYS)
                        .forEach(key -> producer.sendAndWait(ProducerRecord.of("orders", "k" + key, "old")));
                cluster.run("topic alter orders --partitions 2").ended(0);
                // The parent accepts records until its fence is set, and they would raise the fence.
                await().atMost(Duration.ofSeconds(30))
                        .until(() -> cluster.client().admin().listTopicSplits("orders").join().stream()
                                .anyMatch(split -> split.fenceOf(1) == KEYS));
                IntStream.range(0, KEYS)
                        .forEach(key -> producer.sendAndWait(ProducerRecord.of("orders", "k" + key, "new")));

                await().atMost(Duration.ofSeconds(20))
                        .untilAsserted(
                                () -> assertThat(cluster.run("group describe billing")
                                                .out())
                                        .contains(
                                                "\"held\":[{\"topic\":\"orders\",\"partition\":1,\"waitsFor\":0,\"fence\":8}]"));
                assertThat(handled).isEmpty();
                resume.countDown();

                await().atMost(Duration.ofSeconds(20)).until(() -> handled.size() == 2 * KEYS);
                for (int key = 0; key < KEYS; key++) {
                    assertThat(handled).containsSubsequence("k" + key + "old", "k" + key + "new");
                }
                assertThat(cluster.run("consume orders --group late --from earliest --until-end")
                                .ended(0)
                                .lines())
                        .hasSize(2 * KEYS);
            } finally {
                resume.countDown();
            }
        }
    }
}
