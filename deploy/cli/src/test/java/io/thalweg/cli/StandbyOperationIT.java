package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.cli.mirror.standby.MirrorFence;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.NewToken;
import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.access.Quota;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.access.rule.RoleRule;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaMode;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Profile;
import io.thalweg.harness.Slow;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Access, metrics, the fence and schema ids of a standby. The source also stands in for Kafka. */
@Slow
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class StandbyOperationIT {
    private static final String PASSWORD = "the first password";
    private static final AccessRule READ = AccessRule.allow("app", Operation.READ, Resource.topic("orders"));

    private final List<Integer> ports = FreePorts.find(2);
    private final Path directory;
    private final CopiedCluster source;
    private final CopiedCluster target;
    private final AccessAdmin original;
    private final AccessAdmin copy;

    StandbyOperationIT(@TempDir Path directory) {
        this.directory = directory;
        source = new CopiedCluster(
                directory.resolve("source"), Map.of("listener.kafka.bind", "127.0.0.1:" + ports.get(0)));
        target = new CopiedCluster(directory.resolve("target"));
        original = source.client().access();
        copy = target.client().access();
        source.run("topic create orders --partitions 2").ended(0);
        source.produce("orders", 0, 10, Compression.NONE);
    }

    @AfterAll
    void stop() {
        source.close();
        target.close();
    }

    @Test
    @Order(1)
    void shouldRestoreSchemasAfterTheIdOfATestSchemaIsReleased(@TempDir Path store) {
        var real = source.client()
                .schemas()
                .register("orders-value", SchemaCopyIT.avro("Order", "a"))
                .join();
        target.client()
                .schemas()
                .register("test", SchemaCopyIT.avro("Test", "a"))
                .join();
        source.run("backup create --without-access", store).ended(0);
        target.run("schema release 1").ended(4, "Permanently delete");
        target.run("schema delete test").ended(0);
        target.run("schema delete test --permanent").ended(0);
        target.run("backup restore --prefix old-", store).ended(4, "SCHEMA_CONFLICT", "schema release");

        target.run("schema release 1").ended(0);

        target.run("backup restore --prefix old-", store).ended(0);
        assertThat(target.client().schemas().get("old-orders-value", 1).join().id())
                .isEqualTo(real.id());
    }

    @Test
    @Order(2)
    void shouldNotFollowASourceThatWasSetUpAgain() {
        original.createUser(NewUser.named("app").password(PASSWORD)).join();
        copy.createUser(NewUser.named("app").password(PASSWORD)).join();
        copy.createUser(NewUser.named("stray")).join();
        target.run("acl allow --role sso:local --topic orders --consumer").ended(0);

        mirror("--with-access --follow-access").ended(4, "ACCESS_UNRELATED", "stray", "role sso:local");
        mirror("--keep-user stray").ended(2, "requires --follow-access");

        assertThat(copy.listUsers().join()).hasSize(2);
    }

    @Test
    @Order(3)
    void shouldFollowRevocationsAndSpareTheTargetsOwnUsers() {
        copy.createUser(NewUser.named("ops").superUser(true).password(PASSWORD)).join();
        copy.createUser(NewUser.named("probe")).join();
        original.createUser(NewUser.named("ops").disabled(true)).join();
        original.createUser(NewUser.named("boss").superUser(true)).join();
        original.createToken(NewToken.of("app")).join();
        var ofTeam = new RoleRule("sso:team", READ.operation(), READ.resource());
        original.addAcls(List.of(READ, ofTeam)).join();
        original.setQuota(Quota.of("app").connections(9)).join();

        try (var mirror = new RunningMirror(
                "--timeout 2m --follow-access --replace-access --keep-user probe --metrics-address 127.0.0.1:"
                        + ports.get(1),
                "--from",
                source.name(),
                "--to",
                target.name())) {
            mirror.awaitNote("the first cut is complete");
            assertThat(copy.listUsers().join()).extracting("name").containsExactly("app", "boss", "ops", "probe");
            assertThat(copy.listRules("app").join()).containsExactly(READ);
            assertThat(copy.listAcls().join())
                    .filteredOn(RoleRule.class::isInstance)
                    .containsExactly(ofTeam);
            assertThat(copy.listQuotas().join()).hasSize(1);
            awaitMetrics();

            original.revokeToken(copy.listTokens().join().get(0).id()).join();
            original.removeAcls(List.of(READ, ofTeam)).join();
            original.setPassword("app", "the second password").join();
            original.setQuota(Quota.of("app")).join();
            await().atMost(CopiedCluster.PATIENCE)
                    .until(() -> copy.listQuotas().join().isEmpty());
        }
        assertThat(copy.listTokens().join()).isEmpty();
        assertThat(copy.listRules("app").join()).isEmpty();
        login("app", "the second password").close();

        original.deleteUser("boss").join();
        CommandRun.of(
                        "mirror",
                        "--until-end",
                        "--timeout=2m",
                        "--follow-access",
                        "--from",
                        target.name(),
                        "--to",
                        source.name())
                .ended(4, "TOPIC_EXISTS");
        assertThat(original.listUsers().join()).as("with swapped clusters").hasSize(2);
        original.createUser(NewUser.named("leaver").superUser(true).password(PASSWORD))
                .join();
        mirror("--with-access").ended(0);
        assertThat(copy.listUsers().join()).hasSize(5);
        original.deleteUser("leaver").join();
        mirror("--follow-access").ended(0, "do not follow the source: ops");
        assertThat(copy.listUsers().join()).extracting("name").containsExactly("app", "ops");
        assertThat(copy.listAcls().join()).isEmpty();
        login("ops", PASSWORD).close();
    }

    @Test
    @Order(4)
    void shouldFollowTheAclsOfKafka() throws IOException {
        String secret = Files.readString(directory.resolve("source/security/admin.secret"))
                .strip();
        Path login = Files.writeString(directory.resolve("kafka.properties"), """
                security.protocol=SASL_SSL
                ssl.truststore.type=PEM
                ssl.truststore.location=%s
                sasl.mechanism=PLAIN
                sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="%s";
                """.formatted(
                        directory.resolve("source/security/ca.crt"), secret));
        source.run("topic create clicks").ended(0);
        source.run("acl deny intern --topic clicks --operation read").ended(0);
        source.run("acl allow app --topic clicks --operation read").ended(0);
        target.run("acl deny app --topic clicks --operation read").ended(0);
        copy.addRules(List.of(READ)).join();
        source.run("acl allow --role sso:team --topic clicks --operation read").ended(0);
        target.run("acl allow --role sso:local --topic clicks --operation read").ended(0);
        target.run("acl allow app --topic clicks --operation read").ended(0);

        try (var mirror = new RunningMirror(
                "--timeout 2m --topic clicks --follow-access --metrics-address 127.0.0.1:" + ports.get(1),
                "--from-kafka",
                "127.0.0.1:" + ports.get(0),
                "--kafka-config",
                login,
                "--to",
                target.name())) {
            mirror.awaitNote("the first cut is complete");
            awaitMetrics();
        }

        assertThat(copy.listRules().join()).isEqualTo(original.listRules().join());
        assertThat(target.run("acl list").out()).contains("sso:local").doesNotContain("sso:team");
    }

    @Test
    @Order(5)
    void shouldOpenTheStagingOnlyToUsersWhoMayAlterTheCluster() throws IOException {
        String staging = MirrorFence.TOPIC_PREFIX + "staged."
                + target.log("old-orders", 0).topicId();
        Path team = TeamUser.profile(
                target,
                directory.resolve("team"),
                "--topic * --operation all",
                "--topic " + staging + " --operation all",
                "--cluster --operation create");
        target.run("topic create " + staging).ended(0);

        for (String command :
                List.of("topic create " + MirrorFence.TOPIC, "topic delete " + staging, "topic describe " + staging)) {
            TeamUser.runAs(team, command).ended(4, "FORBIDDEN");
        }
        assertThat(target.run("topic list").ended(0).out()).doesNotContain(staging);

        target.run("acl allow team --cluster --operation alter").ended(0);
        LogName log = target.log(staging, 0);
        try (var client = target.builder().profile(Profile.read(team)).connect()) {
            client.copying().append(log, 0, log.topicId(), List.of(), 1);
            target.run("acl deny team --topic old-orders --operation all").ended(0);
            assertThatThrownBy(() -> client.copying().read(log, 0, -1)).hasMessageContaining("may not read");
            assertThatThrownBy(() -> client.copying().append(log, 1, log.topicId(), List.of(), 2))
                    .hasMessageContaining("may not write");
        }
        TeamUser.runAs(team, "topic delete " + staging).ended(0);
    }

    @Test
    @Order(6)
    void shouldRejectEveryChangeOfAMirrorUntilThePromotionIsUndone(@TempDir Path store) {
        int lostId = source.client()
                .schemas()
                .register("lost", SchemaCopyIT.avro("Lost", "a"))
                .join()
                .id();
        LogName log = target.log("orders", 0);
        // A mirror of an earlier release does not ask whether the target is promoted.
        try (var old = target.builder().clientId("thalweg-cli-mirror").connect()) {
            // The cut of the topic from Kafka does not cover transactions.
            target.run("cluster promote --skip-offsets").ended(0, "\"wholeTransactions\":false");

            List<Runnable> changes = List.of(
                    () -> old.copying().append(log, 5, log.topicId(), List.of(), 9),
                    () -> old.copying()
                            .place(
                                    "billing",
                                    Map.of(log.partition(), CommittedOffset.of(1)),
                                    Map.of("orders", log.topicId())),
                    () -> old.copying().holdQueue("workers", log),
                    () -> old.admin().createTopic(NewTopic.named("late")).join(),
                    () -> old.admin()
                            .alterTopic(new TopicAlteration("orders", Map.of(), Set.of(), 3))
                            .join(),
                    () -> old.admin().deleteTopic(MirrorFence.TOPIC).join(),
                    () -> old.access().addRules(List.of(READ)).join(),
                    () -> old.schemas()
                            .setMode(SchemaAdmin.GLOBAL, SchemaMode.IMPORT, true)
                            .join());
            changes.forEach(change -> assertThatThrownBy(change::run).hasMessageContaining("has been promoted"));
        }
        mirror("--topic orders").ended(4, "TARGET_PROMOTED");
        assertThat(target.client()
                        .schemas()
                        .register("new", SchemaCopyIT.avro("New", "a"))
                        .join()
                        .id())
                .isGreaterThan(lostId);
        target.run("backup create --without-access --topic orders", store).ended(0);
        target.run("backup restore --prefix again-", store).ended(0);
        CommandRun.of(CopiedCluster.arguments(
                        "mirror --until-end --timeout 2m --topic again-orders --from",
                        target.name(),
                        "--to",
                        source.name()))
                .ended(0);
        assertThat(source.records("again-orders", 0)).hasSize(5);

        target.run("cluster promote --undo").ended(0);
        target.run("topic delete orders").ended(0);
        mirror("--topic orders").ended(0);
        assertThat(target.records("orders", 0)).hasSize(5);
    }

    private void awaitMetrics() {
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            try (var page = URI.create("http://127.0.0.1:" + ports.get(1) + "/metrics")
                    .toURL()
                    .openStream()) {
                assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                        .contains("\nthalweg_mirror_lag_records 0\n")
                        .containsPattern("cut_age_seconds \\d")
                        .containsPattern("access_age_seconds \\d");
            }
        });
    }

    private ThalwegClient login(String user, String password) {
        return target.builder()
                .credentials(Credentials.password(user, password))
                .connect();
    }

    private CommandRun mirror(String options) {
        return CommandRun.of(CopiedCluster.arguments(
                "mirror --until-end --timeout 2m " + options, "--from", source.name(), "--to", target.name()));
    }
}
