package io.thalweg.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.copy.LogName;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.KafkaView;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.Scratch;
import io.thalweg.compatibility.rig.SecuredKafka;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.system.chaos.cluster.Patience;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs {@code thalweg mirror} from a real Kafka, with the permissions and login of docs/kafka-migration.md. */
@ExtendWith(SharedCluster.class)
final class MirrorFromKafkaIT {
    private static final Pattern LOGIN = Pattern.compile("(?s)(security.protocol = SASL_SSL.*?)```");
    private static final String THALWEG = "../../bin/thalweg";
    private static final int KILLS = 3;

    private static final String PLAIN = "move.plain";
    private static final String TRIMMED = "move.trimmed";
    private static final String COMPACTED = "move.compacted";
    private static final String TRANSACTIONS = "move.transactions";
    private static final String STAMPED = "move.stamped";

    private static SecuredKafka kafka;
    private static Admin admin;
    private static Path login;

    private final Cluster cluster;
    private int sent;

    MirrorFromKafkaIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @BeforeAll
    static void startKafka() {
        kafka = new SecuredKafka();
        admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrap()));
        Matcher onThePage = LOGIN.matcher(Scratch.read(Path.of("../../../docs/kafka-migration.md")));
        assertThat(onThePage.find()).isTrue();
        login = kafka.login(onThePage.group(1));
        String user = "ALLOW User:" + SecuredKafka.USER + " * ";
        createAcls(
                user + "READ TOPIC *",
                user + "DESCRIBE_CONFIGS TOPIC *",
                user + "DESCRIBE GROUP *",
                user + "DESCRIBE CLUSTER kafka-cluster");
    }

    @AfterAll
    static void stopKafka() {
        admin.close();
        kafka.close();
    }

    @Test
    void shouldKeepEveryOffsetWhileTheMirrorAndBrokersAreKilled() {
        var old = new KafkaView(kafka.bootstrap());
        var moved = new KafkaView(cluster.bootstrap());
        try (var producer = producer(Map.of());
                var transactional = producer(Map.of("transactional.id", "move"))) {
            prepareTopics(producer, transactional, old);
            for (int kill = 0; kill < KILLS; kill++) {
                try (Running mirror = mirror("move.*").start()) {
                    long before = copied();
                    writeToAll(producer, transactional);
                    mirror.await("more records", () -> copied() > before);
                    cluster.killLeader(List.of(PLAIN, COMPACTED, TRANSACTIONS).get(kill));
                    long atKill = copied();
                    writeToAll(producer, transactional);
                    mirror.await("records after the failover", () -> copied() > atKill);
                }
                cluster.heal();
            }
            try (Running mirror = mirror("move.*").with("--follow-deletions").start()) {
                mirror.await("a current copy", () -> mirror.err().contains("lag 0"));
                kafka.killAndRestart();
                get(admin.createPartitions(Map.of(PLAIN, NewPartitions.increaseTo(3)))
                        .all());
                send(producer, PLAIN, 2, 10);
                trim(TRIMMED, 0, 140);
                writeToAll(producer, transactional);
                for (String topic : List.of(PLAIN, TRIMMED)) {
                    mirror.await(
                            "the copy of " + topic, () -> moved.topic(topic).equals(old.topic(topic)));
                }
            }
        }
        commit("move-done", TRANSACTIONS, 0);
        old.resume("move-done", TRANSACTIONS);

        assertThat(mirror("move.*").with("--until-end").run()).contains("TOPICS");
        cluster.restartEach();

        for (String topic : List.of(PLAIN, TRIMMED, TRANSACTIONS, STAMPED)) {
            assertThat(moved.topic(topic)).as(topic).isEqualTo(old.topic(topic));
        }
        // The copy keeps what Kafka has compacted away since.
        var table = new TopicPartition(COMPACTED, 0);
        assertThat(moved.topic(COMPACTED).get(table))
                .doesNotHaveDuplicates()
                .containsSubsequence(requireNonNull(old.topic(COMPACTED).get(table)));
        assertThat(moved.resume("move-behind", TRANSACTIONS))
                .isNotEmpty()
                .isEqualTo(old.resume("move-behind", TRANSACTIONS));
        assertThat(moved.resume("move-done", TRANSACTIONS)).isEmpty();
        assertThat(cluster.admin().describeTopic(PLAIN).join().config()).containsEntry("retention.ms", "2592000000");
        assertNextOffsetIsKafkas(moved);
    }

    private void prepareTopics(
            KafkaProducer<String, String> producer, KafkaProducer<String, String> transactional, KafkaView old) {
        create(PLAIN, 2, Map.of());
        create(TRIMMED, 2, Map.of());
        create(TRANSACTIONS, 1, Map.of());
        create(STAMPED, 1, Map.of("message.timestamp.type", "LogAppendTime", "compression.type", "zstd"));
        create(COMPACTED, 1, Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
        transactional.initTransactions();
        send(producer, TRIMMED, 0, 200);
        send(producer, TRIMMED, 1, 50);
        trim(TRIMMED, 0, 123);
        trim(TRIMMED, 1, 50);
        transact(transactional, TRANSACTIONS, false);
        writeToAll(producer, transactional);
        Patience.await("Kafka's compaction", Running.LIMIT, () -> {
            send(producer, COMPACTED, 0, 1);
            return requireNonNull(old.topic(COMPACTED).get(new TopicPartition(COMPACTED, 0)))
                            .size()
                    < 200;
        });
        // Inside the first aborted transaction.
        commit("move-behind", TRANSACTIONS, 2);
    }

    private void writeToAll(KafkaProducer<String, String> producer, KafkaProducer<String, String> transactional) {
        send(producer, PLAIN, 0, 5_000);
        send(producer, TRIMMED, 0, 10);
        send(producer, COMPACTED, 0, 300);
        send(producer, STAMPED, 0, 10);
        for (int i = 0; i < 4; i++) {
            transact(transactional, TRANSACTIONS, i % 2 == 0);
        }
    }

    private void assertNextOffsetIsKafkas(KafkaView moved) {
        long inKafka;
        try (var producer = producer(Map.of())) {
            inKafka = get(producer.send(new ProducerRecord<>(TRANSACTIONS, "next")))
                    .offset();
        }
        try (var producer = producer(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            get(producer.send(new ProducerRecord<>(TRANSACTIONS, "next")));
        }
        assertThat(moved.resume("move-done", TRANSACTIONS)).containsExactly(inKafka + "=next");
    }

    @Test
    void shouldWaitForAnOpenTransactionAndReportSettings() {
        String topic = "open.transaction";
        create(topic, 1, Map.of("unclean.leader.election.enable", "true", "max.message.bytes", "20000000"));
        try (var producer = producer(Map.of());
                var transactional = producer(Map.of("transactional.id", "open", "transaction.timeout.ms", 600_000))) {
            transactional.initTransactions();
            send(producer, topic, 0, 3);
            transactional.beginTransaction();
            send(transactional, topic, 0, 3);
            commit("open", topic, 1);
            try (var member = new KafkaConsumer<>(
                    Map.of("bootstrap.servers", kafka.bootstrap(), "group.id", "open"),
                    new StringDeserializer(),
                    new StringDeserializer())) {
                transactional.sendOffsetsToTransaction(
                        Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(3)), member.groupMetadata());
            }
            send(producer, topic, 0, 3);

            assertThat(mirror(topic).with("--until-end").fail())
                    .contains("TRANSACTION_OPEN", "at offset 3", "group open has newer offsets")
                    .contains("unclean.leader.election.enable=true is not copied")
                    .doesNotContain("is lowered");
            transactional.abortTransaction();
        }
        var old = new KafkaView(kafka.bootstrap());
        Patience.await(
                "the marker", Running.LIMIT, () -> old.topic(topic).toString().contains("ends at 10"));
        mirror(topic).with("--until-end").run();
        assertThat(new KafkaView(cluster.bootstrap()).topic(topic)).isEqualTo(old.topic(topic));
    }

    @Test
    void shouldCopyAclsWithoutWideningAccess() {
        create("payroll", 1, Map.of());
        createAcls(
                "ALLOW User:* * READ TOPIC payroll",
                "DENY User:intern 192.0.2.1 READ TOPIC payroll",
                "ALLOW User:app 192.0.2.1 WRITE TOPIC payroll");
        assertThat(mirrorTo(target()).line("--topic payroll --until-end").fail())
                .contains("TARGET_NOT_SECURED");

        Path directory = Scratch.path("acl-target");
        Path profile = directory.resolve("security/admin.properties");
        try {
            Program.of(THALWEG)
                    .line("local up --secure --brokers 1 --base-port 0 --dir")
                    .with(directory)
                    .run();
            try (Running mirror = mirrorTo(profile.toString())
                    .line("--topic payroll --until-end --with-access")
                    .start()) {
                mirror.awaitSuccess();
                assertThat(mirror.err()).contains("broadened: the ACL `deny User:intern", "not copied: the ACL `allow");
            }
            Program list = Program.of(THALWEG).line("acl list --profile").with(profile);
            assertThat(list.run().replaceAll(" +", " "))
                    .contains("intern deny read topic:payroll", "* allow read topic:payroll")
                    .doesNotContain("write");
        } finally {
            Program.of(THALWEG)
                    .line("local down --delete --dir")
                    .with(directory)
                    .run();
        }
    }

    @Test
    void shouldExplainAMissingLogin() {
        String failure = Program.of(THALWEG, "mirror", "--from-kafka", kafka.securedBootstrap(), "--to", target())
                .fail();

        assertThat(failure).contains("UNREACHABLE", "security.protocol");
    }

    private Program mirror(String topics) {
        return mirrorTo(target()).with("--topic", topics, "--replicas", 3, "--allow-open-target");
    }

    /** On a busy machine, TLS and SCRAM in a new JVM can take longer than the default connect timeout of 10 s. */
    private static Program mirrorTo(String target) {
        return Program.of(THALWEG, "mirror", "--from-kafka", kafka.securedBootstrap())
                .with("--kafka-config", login, "--to", target, "--timeout", "30s");
    }

    private String target() {
        return cluster.admin().describeCluster().join().brokers().stream()
                .map(broker -> broker.address().toString())
                .collect(Collectors.joining(","));
    }

    /** The end of the busiest partition in the target. */
    private long copied() {
        return cluster.client().copying().topics().stream()
                .filter(topic -> topic.name().equals(PLAIN))
                .mapToLong(topic -> cluster.client()
                        .copying()
                        .ends(new LogName(new io.thalweg.client.api.TopicPartition(PLAIN, 0), topic.topicId()))
                        .highWatermark())
                .sum();
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", kafka.bootstrap()));
        settings.put("compression.type", "lz4");
        settings.putAll(more);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    /** Sends records with repeating keys, tombstones and a null header value, and waits for them. */
    private void send(KafkaProducer<String, String> producer, String topic, int partition, int count) {
        Stream.generate(() -> {
                    int number = sent++;
                    String key = "key-" + (number % 3 == 0 ? number : number % 20);
                    var record = new ProducerRecord<>(topic, partition, key, number % 7 == 0 ? null : "v" + number);
                    record.headers().add("null", null).add("n", key.getBytes(UTF_8));
                    return producer.send(record);
                })
                .limit(count)
                .toList()
                .forEach(MirrorFromKafkaIT::get);
    }

    private void transact(KafkaProducer<String, String> producer, String topic, boolean commit) {
        producer.beginTransaction();
        send(producer, topic, 0, 5);
        if (commit) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
    }

    private static void create(String topic, int partitions, Map<String, String> settings) {
        get(admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(settings)))
                .all());
    }

    private static void trim(String topic, int partition, long offset) {
        get(admin.deleteRecords(Map.of(new TopicPartition(topic, partition), RecordsToDelete.beforeOffset(offset)))
                .all());
    }

    private static void commit(String group, String topic, long offset) {
        get(admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                .all());
    }

    /** Each line has permission, principal, host, operation, resource type and name. */
    private static void createAcls(String... lines) {
        get(admin.createAcls(Stream.of(lines)
                        .map(line -> List.of(line.split(" ", -1)))
                        .map(words -> new AclBinding(
                                new ResourcePattern(
                                        ResourceType.valueOf(words.get(4)), words.get(5), PatternType.LITERAL),
                                new AccessControlEntry(
                                        words.get(1),
                                        words.get(2),
                                        AclOperation.valueOf(words.get(3)),
                                        AclPermissionType.valueOf(words.get(0)))))
                        .toList())
                .all());
    }

    private static <T> T get(Future<T> response) {
        try {
            return response.get();
        } catch (ExecutionException e) {
            throw new AssertionError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
