package io.thalweg.system.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.chaos.network.NetworkKind;
import java.io.File;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The drill "loss of two brokers", with the commands of docs/operations/scale.md. One client runs throughout. */
final class QuorumLossDrillIT {
    private static final Path HOME = Path.of("../../..").toAbsolutePath().normalize();
    private static final String FAST_TIER = "-Dthalweg.tier.segment.bytes=65536 -Dthalweg.tier.pass.millis=50";
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    private Path folder;

    private final List<String> acknowledged = new ArrayList<>();

    @Test
    void shouldContinueFromOneBrokerAndReturnToThree() throws Exception {
        List<String> commands = commandsOfTheManual();
        try (BrokerSet brokers = BrokerSet.of(HOME, folder, "10s", BrokerSet.SIZE, NetworkKind.LOOPBACK)) {
            brokers.all().forEach(broker -> broker.setVariable("THALWEG_JAVA_OPTS", FAST_TIER));
            brokers.heal();
            Patience.await("start", LIMIT, brokers::areReady);
            try (ThalwegClient client = ThalwegClient.builder()
                    .bootstrap(brokers.bootstrap())
                    .connectTimeout(LIMIT)
                    .requestTimeout(LIMIT)
                    .connect()) {
                fill(client);
                Patience.await("replication", LIMIT, () -> isReplicated(client));
                brokers.all().forEach(BrokerProcess::kill);
                Folders.delete(brokers.broker(2).data());
                Folders.delete(brokers.broker(3).data());

                assertThat(run(commands.get(0), brokers))
                        .containsSubsequence("What may be lost", "Type 'yes'", "Recovered.");
                brokers.broker(1).start();
                Patience.await("the survivor", LIMIT, brokers.broker(1)::isReady);
                verifyState(client);
                writeAndUpload(client);

                brokers.heal();
                Patience.await(
                        "three voters",
                        LIMIT,
                        () -> brokers.areReady()
                                && isReplicated(client)
                                && client.admin()
                                                .describeVoters()
                                                .join()
                                                .voters()
                                                .size()
                                        == 3);
                assertThat(run(commands.get(1), brokers)).contains("1-", "2-", "3-");
                assertThat(run(commands.get(2), brokers)).contains("healthy");

                brokers.broker(1).kill();
                assertThat(read(client)).isEqualTo(acknowledged);
                assertThat(brokers.alarms()).isEmpty();
            }
        }
    }

    private void fill(ThalwegClient client) {
        client.admin()
                .enableTiering(folder.resolve("bucket").toString(), "", "")
                .join();
        client.admin()
                .createTopic(NewTopic.named("orders").partitions(1).config("local.retention.ms", "0"))
                .join();
        client.admin().createTopic(NewTopic.named("jobs").partitions(1)).join();
        client.schemas()
                .register("kept", new SchemaDefinition(SchemaType.AVRO, "\"string\""))
                .join();
        writeAndUpload(client);
        try (var consumer = client.consumer(Serdes.string(), Serdes.string())
                .group("billing")
                .build()) {
            consumer.assign(List.of(ORDERS));
            consumer.commit(Map.of(ORDERS, CommittedOffset.of(7)));
        }
        try (var jobs = client.producer(Serdes.string(), Serdes.string()).build()) {
            jobs.send("jobs", "key", "finished").join();
            assertThat(work(client)).containsExactly("finished");
            jobs.send("jobs", "key", "waiting").join();
        }
    }

    private void verifyState(ThalwegClient client) {
        assertThat(read(client)).isEqualTo(acknowledged);
        try (var consumer = client.consumer(Serdes.string(), Serdes.string())
                .group("billing")
                .build()) {
            assertThat(consumer.committed(List.of(ORDERS)).values())
                    .map(CommittedOffset::offset)
                    .containsExactly(7L);
        }
        assertThat(work(client)).containsExactly("waiting");
        assertThat(client.schemas()
                        .register("kept", new SchemaDefinition(SchemaType.AVRO, "\"string\""))
                        .join()
                        .id())
                .isOne();
    }

    private void writeAndUpload(ThalwegClient client) {
        var random = new Random(acknowledged.size());
        List<String> values = Stream.generate(() -> new BigInteger(16_000, random).toString(16))
                .limit(40)
                .toList();
        long before = segments();
        try (var producer = client.producer(Serdes.string(), Serdes.string()).transactional("shop")) {
            producer.inTransaction(tx -> values.forEach(value -> tx.send("orders", "key", value)));
        }
        acknowledged.addAll(values);
        Patience.await("an upload", LIMIT, () -> segments() > before);
    }

    /** Files come and go meanwhile, which {@code Files.walk} does not tolerate. */
    private long segments() {
        return children(folder.resolve("bucket").toFile())
                .filter(tier -> !tier.getName().equals("catalogs"))
                .flatMap(QuorumLossDrillIT::children)
                .flatMap(QuorumLossDrillIT::children)
                .filter(file -> !file.getName().contains("draft"))
                .count();
    }

    private static Stream<File> children(File directory) {
        return Stream.ofNullable(directory.listFiles()).flatMap(Stream::of);
    }

    private List<String> read(ThalwegClient client) {
        List<String> values = new ArrayList<>();
        try (var consumer = client.consumer(Serdes.string(), Serdes.string()).build()) {
            consumer.assign(List.of(ORDERS));
            Patience.await("all records", LIMIT, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.size() >= acknowledged.size();
            });
        }
        return values;
    }

    private static List<String> work(ThalwegClient client) {
        Queue<String> jobs = new ConcurrentLinkedQueue<>();
        var worker = client.listener(Serdes.string(), Serdes.string())
                .group("workers")
                .topics("jobs")
                .queue()
                .start((record, out) -> jobs.add(record.value()));
        try (worker) {
            Patience.await("a job", LIMIT, () -> !jobs.isEmpty());
        }
        return List.copyOf(jobs);
    }

    private static boolean isReplicated(ThalwegClient client) {
        var cluster = client.admin().describeCluster().join();
        return cluster.offlinePartitions() == 0 && cluster.underReplicatedPartitions() == 0;
    }

    private static List<String> commandsOfTheManual() throws IOException {
        return Files.readAllLines(HOME.resolve("docs/operations/scale.md")).stream()
                .dropWhile(line -> !line.equals("## A majority is lost for good"))
                .takeWhile(line -> !line.startsWith("###"))
                .map(String::strip)
                .filter(line -> line.startsWith("thalweg "))
                .toList();
    }

    private String run(String command, BrokerSet brokers) throws IOException, InterruptedException {
        Map<String, Path> paths = Map.of(
                "thalweg",
                HOME.resolve("deploy/bin/thalweg"),
                "/etc/thalweg/server.properties",
                folder.resolve("broker-1/broker.properties"));
        Path output = folder.resolve("output");
        var builder = new ProcessBuilder(Stream.of(command.split(" "))
                        .map(word -> Objects.toString(paths.get(word), word))
                        .toList())
                .redirectInput(
                        Files.writeString(folder.resolve("input"), "yes\n").toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("THALWEG_BOOTSTRAP", brokers.bootstrap());
        builder.environment()
                .put("THALWEG_PROFILE_DIR", folder.resolve("profiles").toString());
        builder.environment().merge("THALWEG_JAVA_OPTS", FAST_TIER, (inherited, own) -> inherited + " " + own);
        Process process = builder.start();
        try {
            assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .as(command)
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        String text = Files.readString(output);
        System.out.println("$ " + command + "\n" + text);
        assertThat(process.exitValue()).as("%s", text).isZero();
        return text;
    }
}
