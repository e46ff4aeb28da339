package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.PartitionDescription;
import io.thalweg.client.api.serde.Serdes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The replicas of a dead broker are rebuilt under load, although the metadata leader crashes on the way. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RereplicationIT {

    private static final Duration LONGEST = Duration.ofSeconds(90);
    private static final int PARTITIONS = 32;
    private static final int KEYS = 50;

    @Test
    void shouldRebuildTheReplicasOfADeadBrokerWithoutLosingARecord(@TempDir Path directory) {
        try (ThalwegCluster cluster = ThalwegCluster.builder()
                        .brokers(4)
                        .folder(directory)
                        .setting("rereplication.after", "1s")
                        .setting("demotion.automatic", "false")
                        .start();
                var producer = cluster.client()
                        .producer(Serdes.string(), Serdes.integers())
                        .build();
                var consumer = cluster.client()
                        .consumer(Serdes.string(), Serdes.integers())
                        .build()) {
            Admin admin = cluster.client().admin();
            admin.createTopic(NewTopic.named("orders").partitions(PARTITIONS)).join();
            long hosted = replicasOnFourth(admin);
            try (KeyedLoad load = KeyedLoad.steady(producer, "orders", KEYS)) {
                load.awaitAcknowledged(200);

                cluster.broker(4).kill();
                await().atMost(LONGEST).ignoreExceptions().until(() -> replicasOnFourth(admin) < hosted);
                int leader = await().atMost(LONGEST)
                        .until(() -> admin.describeCluster().join().metadataLeader(), id -> id > 0);
                cluster.broker(leader).kill();
                cluster.broker(leader).start();

                await().atMost(LONGEST)
                        .ignoreExceptions()
                        .untilAsserted(() -> assertThat(partitions(admin)).allSatisfy(partition -> {
                            assertThat(partition.replicas()).containsExactlyInAnyOrder(1, 2, 3);
                            assertThat(partition.inSync()).hasSize(3);
                        }));
                int records = load.finish().size();
                cluster.broker(4).start();
                consumer.assign(IntStream.range(0, PARTITIONS)
                        .mapToObj(index -> new TopicPartition("orders", index))
                        .toList());
                new Ledger().read(consumer, records).assertExactly(KEYS, records / KEYS);
            }
        }
    }

    private static long replicasOnFourth(Admin admin) {
        return partitions(admin).stream()
                .filter(partition -> partition.replicas().contains(4))
                .count();
    }

    private static List<PartitionDescription> partitions(Admin admin) {
        return admin.describeTopic("orders").join().partitions();
    }
}
