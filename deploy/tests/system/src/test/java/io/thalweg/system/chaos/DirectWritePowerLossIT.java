package io.thalweg.system.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.disk.Shim;
import io.thalweg.system.chaos.load.Topic;
import io.thalweg.system.chaos.nemesis.Nemesis;
import io.thalweg.system.chaos.nemesis.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Followers write large batches with direct I/O, and must have them after a power failure without their leader. */
final class DirectWritePowerLossIT {
    private static final Path HOME = Path.of("../../..").toAbsolutePath().normalize();
    private static final Topic TOPIC = new Topic("large", 1);
    private static final Duration SESSION = Duration.ofSeconds(3);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int RECORDS = 100;
    private static final int RECORD_BYTES = 200_000;

    private final AtomicLong acknowledged = new AtomicLong();

    @TempDir
    private Path temp;

    @Test
    void shouldKeepWhatFollowersWroteDirectly() throws Exception {
        crash("fsync", true);
    }

    @Test
    void shouldKeepUnsyncedDirectWritesAfterAProcessCrash() throws Exception {
        crash("os", false);
    }

    private void crash(String durability, boolean powerLoss) throws Exception {
        Optional<Shim> shim = Shim.compile(temp.resolve("shim"));
        assumeTrue(shim.isPresent(), "a power cut is played with a shim that needs Linux and a C compiler (cc)");
        long seed = Long.getLong("chaos.seed", new Random().nextInt(1_000_000));
        Random random = new Random(seed);
        try (BrokerSet brokers =
                BrokerSet.of(HOME, temp, SESSION.toSeconds() + "s").onDisks(shim.get())) {
            brokers.heal();
            try (ThalwegClient client = Applications.connect(brokers)) {
                Target target = new Target(brokers, client, TOPIC, random);
                new Nemesis(target, client, SESSION, PATIENCE, System.out::println).awaitWhole("the start");

                List<BrokerProcess> followers = writeUntilKilled(client, brokers, durability);
                if (powerLoss) {
                    followers.forEach(follower -> follower.disk().losePower(random, true));
                }
                followers.forEach(BrokerProcess::start);

                await().atMost(PATIENCE).until(() -> followers.stream().allMatch(BrokerProcess::isReady));
                assertHasAcknowledgedRecords(client, seed);
            }
        }
    }

    /** Kills all brokers while writes are in flight, and returns the followers. */
    private List<BrokerProcess> writeUntilKilled(ThalwegClient client, BrokerSet brokers, String durability)
            throws IOException {
        client.admin()
                .createTopic(NewTopic.named(TOPIC.name())
                        .partitions(1)
                        .replicas(BrokerSet.SIZE)
                        .config("durability", durability))
                .join();
        try (var producer = client.producer(Serdes.bytes(), Serdes.bytes())
                .deliveryTimeout(Duration.ofSeconds(10))
                .build()) {
            for (int number = 0; number < RECORDS / 2; number++) {
                producer.send(ProducerRecord.of(TOPIC.name(), value(number))).join();
                acknowledged.incrementAndGet();
            }
            int leader = client.admin()
                    .describeTopic(TOPIC.name())
                    .join()
                    .partitions()
                    .get(0)
                    .leader();
            List<BrokerProcess> followers = brokers.all().stream()
                    .filter(broker -> broker.id() != leader)
                    .toList();
            boolean supported =
                    Set.of("ext4", "xfs").contains(Files.getFileStore(temp).type());
            assertThat(followers).allMatch(follower -> wroteDirectly(follower) == supported);

            for (int number = RECORDS / 2; number < RECORDS; number++) {
                producer.send(ProducerRecord.of(TOPIC.name(), value(number)))
                        .thenRun(acknowledged::incrementAndGet)
                        .exceptionally(_ -> null); // The power fails on purpose.
            }
            await().pollInterval(Duration.ofMillis(1)).atMost(PATIENCE).until(() -> acknowledged.get() > RECORDS / 2);
            brokers.all().parallelStream().forEach(BrokerProcess::kill);
            producer.close(Duration.ZERO);
            return followers;
        }
    }

    private static boolean wroteDirectly(BrokerProcess broker) {
        return broker.metrics()
                .lines()
                .anyMatch(line -> line.startsWith("thalweg_store_direct_bytes_total") && !line.endsWith(" 0.0"));
    }

    private void assertHasAcknowledgedRecords(ThalwegClient client, long seed) {
        AtomicInteger read = new AtomicInteger();
        try (var consumer = client.consumer(Serdes.bytes(), Serdes.bytes()).build()) {
            consumer.assign(List.of(new TopicPartition(TOPIC.name(), 0)));
            await("the acknowledged records, with seed " + seed)
                    .pollInSameThread()
                    .atMost(PATIENCE)
                    .until(() -> {
                        for (var record : consumer.poll(Duration.ofMillis(200))) {
                            int number = read.getAndIncrement();
                            assertThat(record.offset()).isEqualTo(number);
                            assertThat(Arrays.mismatch(Objects.requireNonNull(record.value()), value(number)))
                                    .as("the first wrong byte of record %d, with seed %d", number, seed)
                                    .isEqualTo(-1);
                        }
                        return read.get() >= acknowledged.get();
                    });
        }
    }

    private static byte[] value(int number) {
        byte[] value = new byte[RECORD_BYTES];
        new Random(number).nextBytes(value);
        return value;
    }
}
