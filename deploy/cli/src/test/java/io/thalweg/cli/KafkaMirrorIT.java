package io.thalweg.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.producer.Compression;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code mirror --from-kafka} with the Kafka port of a secured broker as its source. */
final class KafkaMirrorIT {

    private static Path directory;
    private static CopiedCluster source;
    private static CopiedCluster target;
    private static String kafkaPort;
    private static Path login;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();

    @BeforeAll
    static void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        kafkaPort = "127.0.0.1:" + FreePorts.find(1).get(0);
        source = new CopiedCluster(directory.resolve("source"), Map.of("listener.kafka.bind", kafkaPort));
        target = new CopiedCluster(directory.resolve("target"));
        String secret = Files.readString(directory.resolve("source/security/admin.secret"));
        login = login("login", "password=\"" + secret.strip() + "\";");
    }

    @AfterAll
    static void stop() {
        source.close();
        target.close();
    }

    @Test
    void shouldCopyWithEqualOffsetsAndResume() {
        source.run("topic create orders --partitions 3 --config retention.ms=30d")
                .ended(0);
        source.produce("orders", 0, 200, Compression.LZ4);
        source.run("topic trim orders --partition 0 --before 17 --yes").ended(0);
        source.commit("billing", "orders", 42);
        source.run("acl allow billing --topic orders --group billing --consumer")
                .ended(0);
        source.run("acl deny intern --topic orders --operation read").ended(0);

        mirror("--topic orders --with-access").ended(0, "\"records\":183", "\"groups\":1", "create these users");

        assertCopied("orders", 3);
        assertThat(target.committed("billing", "orders")).isEqualTo(new CommittedOffset(42, -1, "note"));
        assertThat(target.client().access().listRules().join())
                .isNotEmpty()
                .isEqualTo(source.client().access().listRules().join());
        assertThat(target.client().admin().describeTopic("orders").join().config())
                .isEqualTo(
                        source.client().admin().describeTopic("orders").join().config());

        source.produce("orders", 200, 20, Compression.NONE);
        source.run("topic trim orders --partition 1 --before 30 --yes").ended(0);
        source.run("topic alter orders --partitions 4 --config key.order=none").ended(0);
        source.run("topic alter orders --reset key.order").ended(0);
        mirror("--topic orders").ended(0, "\"records\":20", "copied only with --with-access");
        assertCopied("orders", 4);

        target.produce("orders", 0, 1, Compression.NONE);
        source.run("topic trim orders --before latest --yes").ended(0);
        mirror("--topic orders").ended(4, "TARGET_HAS_RECORDS");
        assertThat(target.records("orders", 0).firstKey()).isEqualTo(17);
    }

    @Test
    void shouldFollowAnyGrowthWithoutClaimingAnOrderOrAnIndex() {
        source.run("topic create grown --partitions 2").ended(0);
        source.produce("grown", 0, 20, Compression.NONE);
        source.run("topic create indexed --partitions 1").ended(0);
        String lines =
                IntStream.range(0, 20).mapToObj(key -> "k" + key + "=1\n").collect(Collectors.joining());
        CommandRun.withInput(lines, source.command("produce indexed --key-separator ="))
                .ended(0);
        String both = "--topic grown --topic indexed";
        mirror(both).ended(0);
        target.run("topic alter indexed --config key.index=true").ended(0);
        await(() -> target.run("get indexed k0").out().contains("\"offset\""));

        for (int count : List.of(4, 7)) {
            for (String topic : List.of("grown", "indexed")) {
                source.run("topic alter " + topic + " --config key.order=none --partitions " + count)
                        .ended(0);
                source.run("topic alter " + topic + " --reset key.order").ended(0);
            }
            CommandRun.withInput(lines, source.command("produce grown --key-separator ="))
                    .ended(0);
            mirror(both).ended(0, "\"records\":20");

            assertCopied("grown", count);
            assertCopied("indexed", count);
            assertThat(target.client().admin().listTopicSplits("grown").join()).isEmpty();
            assertThat(target.run("get indexed k0").err()).contains("KEY_INDEX_UNUSABLE");
        }
        target.run("topic alter indexed --config key.index=true").ended(0);
        assertThat(target.run("get indexed k0").err()).contains("KEY_INDEX_UNUSABLE", "murmur2");
    }

    @Test
    void shouldCopyAShareGroupWithItsSettings() {
        source.run("topic create jobs --partitions 2").ended(0);
        source.produce("jobs", 0, 10, Compression.NONE);
        source.run("queue alter workers --config share.auto.offset.reset=latest --config retry.backoff.ms=7")
                .ended(0);
        source.run("queue reset workers --topic jobs --to 3 --yes").ended(0);

        mirror("--topic jobs").ended(0, "\"groups\":1");

        var original =
                source.client().admin().queues().describeStored("workers").join();
        var copy = target.client().admin().queues().describeStored("workers").join();
        assertThat(copy.startOffsets()).hasSize(2).isEqualTo(original.startOffsets());
        assertThat(copy.settings()).isEqualTo(original.settings());
    }

    @Test
    void shouldCopyTheSettingsOfAConsumerGroup() throws IOException {
        source.run("topic create tuned --partitions 2").ended(0);
        source.produce("tuned", 0, 4, Compression.NONE);
        source.commit("patient", "tuned", 1);
        joinWithTheConsumerProtocol("patient", "tuned");
        var settings = Map.of("consumer.session.timeout.ms", "90000", "consumer.heartbeat.interval.ms", "50000");
        for (String group : List.of("patient", "unrelated")) {
            source.client()
                    .admin()
                    .alterGroupSettings(group, settings, Set.of())
                    .join();
        }

        mirror("--topic tuned").ended(0, "\"groups\":1");

        assertThat(target.client().admin().listGroupSettings().join()).isEqualTo(Map.of("patient", settings));
    }

    private static void joinWithTheConsumerProtocol(String group, String topic) throws IOException {
        var properties = new Properties();
        try (InputStream in = Files.newInputStream(login)) {
            properties.load(in);
        }
        properties.remove("interceptor.classes");
        properties.setProperty("bootstrap.servers", kafkaPort);
        properties.setProperty("group.id", group);
        properties.setProperty("group.protocol", "consumer");
        try (var consumer = new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            await(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
        }
    }

    @Test
    void shouldCopyRecordsThatExceedTheBudgetOfAPoll() {
        source.run("topic create large --partitions 1 --config max.message.bytes=8MiB")
                .ended(0);
        String lines = ("x".repeat(900_000) + "\n").repeat(25);
        CommandRun.withInput(lines, source.command("produce large --compression lz4"))
                .ended(0);

        mirror("--topic large --compression lz4").ended(0, "\"records\":25");
    }

    @Test
    void shouldStopRatherThanLeaveRecordsOut() {
        source.run("topic create short --partitions 2").ended(0);
        source.produce("short", 0, 10, Compression.NONE);
        mirror("--topic short").ended(0);
        source.produce("short", 10, 10, Compression.NONE);
        source.run("topic trim short --partition 0 --before 8 --yes").ended(0);

        source.run("topic create shorter --partitions 2").ended(0);
        source.produce("shorter", 0, 4, Compression.NONE);
        mirror("--topic short*").ended(1, "RECORDS_EXPIRED", "offsets 5 to 7", "topic short is incomplete");
        assertCopied("shorter", 2);
        mirror("--topic short --skip-lost").ended(0, "offsets 5 to 7");
        assertCopied("short", 2);
    }

    @Test
    void shouldFollowUntilATopicIsRecreated() throws InterruptedException {
        source.run("topic create live --partitions 2").ended(0);
        Thread mirror = follow("live");
        try {
            await(() -> out.toString(UTF_8).contains("\"lag\":0") || exitCode.isDone());
            source.produce("live", 0, 10, Compression.NONE);
            source.commit("follower", "live", 3);
            await(() -> target.committed("follower", "live").offset() == 3 || exitCode.isDone());
            await(() -> target.records("live", 1).size() == 5 || exitCode.isDone());
            assertCopied("live", 2);
            NavigableMap<Long, String> copied = target.records("live", 0);

            source.run("topic delete live").ended(0);
            source.run("topic create live --partitions 2").ended(0);
            source.produce("live", 100, 40, Compression.NONE);
            await(() -> err.toString(UTF_8).contains("TOPIC_EXISTS") || exitCode.isDone());

            assertThat(exitCode).isNotDone();
            assertThat(err.toString(UTF_8)).contains("was deleted in Kafka", "TOPIC_EXISTS");
            assertThat(target.records("live", 0)).isEqualTo(copied);
        } finally {
            mirror.interrupt();
            mirror.join();
        }
    }

    @Test
    void shouldKeepTheCopyOfAnEmptiedTopic() throws InterruptedException {
        source.run("topic create emptied --partitions 2").ended(0);
        source.produce("emptied", 0, 10, Compression.NONE);
        mirror("--topic emptied").ended(0);

        // Operators empty a topic in either way.
        source.run("topic trim emptied --before latest --yes").ended(0);
        source.run("topic alter emptied --config retention.ms=1h").ended(0);
        CommandRun run = mirror("--topic emptied");

        assertThat(target.records("emptied", 0)).hasSize(5);
        assertThat(target.client().admin().describeTopic("emptied").join().config())
                .doesNotContainKey("retention.ms");
        run.ended(0, "keeps records that Kafka has deleted", "retention.ms=3600000 is not copied");

        source.produce("emptied", 10, 2, Compression.NONE);
        Thread mirror = follow("emptied");
        try {
            await(() -> err.toString(UTF_8).contains("keeps records that Kafka has deleted") || exitCode.isDone());
        } finally {
            mirror.interrupt();
            mirror.join();
        }
        assertThat(target.records("emptied", 0).firstKey()).isZero();

        mirror("--topic emptied --follow-deletions").ended(0);
        assertCopied("emptied", 2);
        assertThat(target.client().admin().describeTopic("emptied").join().config())
                .containsKey("retention.ms");
    }

    @Test
    void shouldFollowThePurgeOfARepartitionTopic() {
        source.run("topic create a-repartition --partitions 2 --config retention.ms=-1")
                .ended(0);
        source.produce("a-repartition", 0, 2, Compression.NONE);
        mirror("--topic a-repartition").ended(0);
        source.run("topic trim a-repartition --before latest --yes").ended(0);

        mirror("--topic a-repartition").ended(0);

        assertCopied("a-repartition", 2);
    }

    @Test
    void shouldTrimNoPartitionOfATopicWhoseProducersHaveMoved() throws InterruptedException {
        source.run("topic create moved --partitions 2").ended(0);
        source.produce("moved", 0, 10, Compression.NONE);
        mirror("--topic moved").ended(0);
        Thread mirror = follow("moved");
        try {
            await(() -> out.toString(UTF_8).contains("\"lag\":") || exitCode.isDone());

            // The producers have written to partition 0 only.
            target.produce("moved", 0, 1, Compression.NONE);
            source.run("topic trim moved --partition 1 --before latest --yes").ended(0);
            await(() -> err.toString(UTF_8).contains("TARGET_HAS_RECORDS")
                    || target.records("moved", 1).isEmpty());

            assertThat(target.records("moved", 1)).hasSize(5);
            assertThat(err.toString(UTF_8)).contains("TARGET_HAS_RECORDS");
        } finally {
            mirror.interrupt();
            mirror.join();
        }
    }

    @Test
    void shouldExplainWrongSettingsWithoutRepeatingSecrets() throws IOException {
        CommandRun.of(arguments("--until-end", login("wrong", "password=\"wrong\";")))
                .ended(4, "UNAUTHENTICATED", "--kafka-config");
        CommandRun malformed = CommandRun.of(arguments("--until-end", login("malformed", "password=open sesame;")))
                .ended(2, "sasl.jaas.config");
        assertThat(malformed.err()).doesNotContain("sesame");
        CommandRun.of(arguments("--until-end", directory.resolve("missing"))).ended(2, "does not exist");
        mirror("--topic mistyped").ended(3, "TOPIC_NOT_FOUND");
        mirror("--from " + kafkaPort).ended(2, "either --from or --from-kafka");
        CommandRun.of("mirror", "--to", target.name()).ended(2, "either --from or --from-kafka");
        CommandRun.of("mirror", "--from", source.name(), "--to", target.name(), "--compression", "lz4")
                .ended(2, "require --from-kafka");
    }

    /** The file of an application, with consumer settings that the mirror must not obey. */
    private static Path login(String name, String password) throws IOException {
        return Files.writeString(
                directory.resolve(name), """
                security.protocol=SASL_SSL
                ssl.truststore.type=PEM
                ssl.truststore.location=%s
                sasl.mechanism=PLAIN
                sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" %s
                group.id=billing
                enable.auto.commit=true
                auto.offset.reset=latest
                value.deserializer=com.example.Missing
                interceptor.classes=com.example.Missing
                """.formatted(directory.resolve("source/security/ca.crt"), password));
    }

    private Thread follow(String topic) {
        var terminal = Terminal.of(InputStream.nullInputStream(), out, new PrintStream(err, true, UTF_8), false, false);
        var mirror =
                new Thread(() -> exitCode.complete(Main.run(terminal, Map.of(), arguments("--topic " + topic, login))));
        mirror.start();
        return mirror;
    }

    private static CommandRun mirror(String options) {
        return CommandRun.of(arguments("--until-end " + options, login));
    }

    private static String[] arguments(String options, Path properties) {
        return CopiedCluster.arguments(
                "mirror -o json --timeout 2m " + options,
                "--from-kafka",
                kafkaPort,
                "--kafka-config",
                properties,
                "--to",
                target.name());
    }

    private static void assertCopied(String topic, int partitions) {
        for (int index = 0; index < partitions; index++) {
            assertThat(records(target, topic, index)).isEqualTo(records(source, topic, index));
            var partition = new TopicPartition(topic, index);
            for (Position position : List.of(Position.earliest(), Position.latest())) {
                assertThat(target.locate(partition, position)).isEqualTo(source.locate(partition, position));
            }
        }
    }

    /** Without the append time, which Kafka's protocol does not carry. */
    private static Map<Long, String> records(CopiedCluster cluster, String topic, int partition) {
        NavigableMap<Long, String> records = cluster.records(topic, partition);
        records.replaceAll((offset, text) -> text.substring(0, text.lastIndexOf(' ')));
        return records;
    }

    private static void await(BooleanSupplier condition) {
        Awaitility.await().pollInSameThread().atMost(CopiedCluster.PATIENCE).until(condition::getAsBoolean);
    }
}
