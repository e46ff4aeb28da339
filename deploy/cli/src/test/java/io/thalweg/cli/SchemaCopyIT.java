package io.thalweg.cli;

import static io.thalweg.cli.TeamUser.profile;
import static io.thalweg.cli.TeamUser.runAs;
import static io.thalweg.client.api.schema.SchemaAdmin.GLOBAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.schema.Compatibility;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.schema.SubjectSummary;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.Slow;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Carries schemas between two secured clusters. The source also stands in for Kafka and its registry. */
@Slow
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SchemaCopyIT {

    private final CopiedCluster source;
    private final CopiedCluster target;
    private final SchemaAdmin original;
    private final SchemaAdmin copy;
    private final List<Integer> ports = FreePorts.find(2);
    private final Path login;

    SchemaCopyIT(@TempDir Path directory) throws IOException {
        source = new CopiedCluster(
                directory.resolve("source"),
                Map.of(
                        "listener.kafka.bind",
                        "127.0.0.1:" + ports.get(0),
                        "listener.registry.bind",
                        "127.0.0.1:" + ports.get(1)));
        target = new CopiedCluster(directory.resolve("target"));
        original = source.client().schemas();
        copy = target.client().schemas();
        String secret = Files.readString(directory.resolve("source/security/admin.secret"))
                .strip();
        login = Files.writeString(directory.resolve("client.properties"), """
                security.protocol=SASL_SSL
                ssl.truststore.type=PEM
                ssl.truststore.location=%s
                sasl.mechanism=PLAIN
                sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="%s";
                schema.registry.basic.auth.user.info=admin:%s
                """.formatted(
                        directory.resolve("source/security/ca.crt"), secret, secret));
    }

    @AfterEach
    void alignTheNextIds() {
        original.importSchemas(
                        List.of(), List.of(), copy.exportSchemas("").join().highestId())
                .join();
        copy.importSchemas(
                        List.of(), List.of(), original.exportSchemas("").join().highestId())
                .join();
    }

    @AfterAll
    void stop() {
        source.close();
        target.close();
    }

    @Test
    @Order(1)
    void shouldMirrorTheFirstSchemaOfARegistryBeforeItsRecord() throws InterruptedException {
        source.run("topic create first --partitions 1").ended(0);
        send("first", 1);
        Thread mirror = startMirror("thalweg", "first");
        try {
            awaitRecords("first", 1);
            send("first", register("first-value", "First", "a").id());
            awaitRecords("first", 2);
            assertCopied("first-value", "first-value");
        } finally {
            mirror.interrupt();
            mirror.join();
            copy.setMode(GLOBAL, null, false).join();
        }
    }

    @Test
    void shouldRestoreSubjectsUnderTheNamesOfTheirTopics(@TempDir Path store) {
        fill("orders");
        register("unrelated-value", "Unrelated", "a");
        int erasedId = register("orders-value", "orders", "erased").id();
        original.deleteVersion("orders-value", 4, false).join();
        original.deleteVersion("orders-value", 4, true).join();
        source.run("backup create --without-access --topic orders", store).ended(0);

        target.run("backup restore --topic orders --prefix old-", store).ended(0);

        assertCopied("orders-value", "old-orders-value");
        assertCopied("orders-key", "old-orders-key");
        assertThat(copy.subjects("", true).join())
                .extracting(SubjectSummary::subject)
                .contains("orders-key")
                .doesNotContain("orders-value", "unrelated-value");
        SchemaVersion next =
                copy.register("old-orders-value", avro("orders", "next")).join();
        assertThat(next.id()).isGreaterThan(erasedId);
        assertThat(next.version()).isEqualTo(5);

        copy.setCompatibility("old-orders-value", Compatibility.FULL).join();
        target.run("topic delete old-orders").ended(0);
        target.run("backup restore --topic orders --prefix old-", store).ended(0);
        assertThat(copy.config("old-orders-value").join().compatibility()).isEqualTo(Compatibility.FULL);
    }

    @Test
    void shouldReuseAndVerifyThePartsOfALargeRegistry(@TempDir Path store) throws IOException {
        fill("large");
        int base = original.exportSchemas("").join().highestId();
        for (int from = 1; from <= 600; from += 200) {
            original.importSchemas(
                            IntStream.range(from, from + 200)
                                    .mapToObj(n -> new SchemaVersion(
                                            "large" + n + "-value",
                                            1,
                                            base + n,
                                            avro("L" + n, "x".repeat(2_000)),
                                            true))
                                    .toList(),
                            List.of(),
                            0)
                    .join();
        }
        source.run("backup create --without-access --topic large", store).ended(0);
        List<Path> parts = schemaFiles(store);
        CommandRun second = source.run("backup create --without-access --topic large", store)
                .ended(0, "\"newBytes\":0");
        assertThat(second.json().get("bytes").asLong()).isGreaterThan(600 * 2_000);
        CommandRun.of("backup", "prune", store.toString(), "--keep", "1").ended(0);
        assertThat(schemaFiles(store)).hasSizeGreaterThan(2).isEqualTo(parts);

        target.run("backup restore --topic large*", store).ended(0);
        assertThat(copy.subjects("large", true).join())
                .hasSize(603)
                .allMatch(subject -> subject.highestVersion() > 1_000)
                .usingRecursiveComparison()
                .ignoringFields("highestVersion")
                .isEqualTo(original.subjects("large", true).join());
        assertCopied("large600-value", "large600-value");

        Files.write(parts.get(0), new byte[(int) Files.size(parts.get(0))]);
        CommandRun.of("backup", "verify", store.toString()).ended(1, "schema registry", "checksum");
        Files.delete(parts.get(0));
        target.run("backup restore --prefix bare-", store).ended(1, "BACKUP_DAMAGED");
        target.run("backup restore --prefix bare- --without-schemas", store).ended(0);
    }

    @Test
    void shouldStopAtAConflictingIdBeforeItCopiesRecords(@TempDir Path store) {
        source.run("topic create clash --partitions 1").ended(0);
        int id = register("clash-value", "Clash", "a").id();
        send("clash", id);
        assertThat(copy.register("own-value", avro("Own", "a")).join().id()).isEqualTo(id);
        source.run("backup create --without-access --topic clash", store).ended(0);

        target.run("backup restore --topic clash", store).ended(4, "SCHEMA_CONFLICT", "id " + id);
        CommandRun.of(mirror("kafka", "clash --until-end", login)).ended(4, "SCHEMA_CONFLICT");
        CommandRun.of(mirror("thalweg", "clash --until-end", login)).ended(4, "SCHEMA_CONFLICT");

        assertThat(target.records("clash", 0)).isEmpty();
        assertThat(copy.config(GLOBAL).join().mode()).isNull();
        CommandRun.of(mirror("thalweg", "clash --until-end --without-schemas", login))
                .ended(0, "\"records\":1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"thalweg", "kafka"})
    void shouldMirrorEachSchemaBeforeItsRecordsUntilTheCutover(String kind) throws InterruptedException {
        String subject = kind + "-value";
        register(kind + ".other-value", kind, "older");
        fill(kind);
        Thread mirror = startMirror(kind, kind);
        try {
            awaitRecords(kind, 1);
            assertCopied(subject, subject);
            for (int count = 2; count <= 3; count++) {
                send(kind, register(subject, kind, "field" + count).id(), count == 3);
                awaitRecords(kind, count);
                assertCopied(subject, subject);
            }
            send(kind, register(subject, kind, "older").id());
            awaitRecords(kind, 4);
            assertCopied(subject, subject);
            assertThat(copy.register(subject, avro(kind, "field2")).join().version())
                    .isEqualTo(4);
            assertThatThrownBy(copy.register(subject, avro(kind, "early"))::join)
                    .hasMessageContaining("IMPORT");
        } finally {
            mirror.interrupt();
            mirror.join();
        }
        original.deleteVersion(subject, 4, false).join();
        original.setCompatibility(subject, null).join();

        CommandRun.of(mirror(kind, kind + " --until-end", login)).ended(0);

        assertCopied(subject, subject);
        assertCopied(kind + "/money type", kind + "/money type");
        assertThat(copy.register(kind + "2-value", avro(kind, "late")).join().id())
                .isGreaterThan(
                        original.get(subject, SchemaVersion.LATEST).join().id());
    }

    @Test
    void shouldCarryGuidsNormalizeAndTheKindOfWriters(@TempDir Path store) throws IOException {
        var extras = new CopiedExtras(source, target);
        extras.checkRestore(store);
        for (String kind : List.of("thalweg", "kafka")) {
            extras.checkMirror(kind + ".extras", mirror(kind, kind + ".extras --until-end", login));
        }
    }

    @Test
    void shouldReserveTheIdsOfSchemasThatAreNotCopied() {
        for (String kind : List.of("thalweg", "kafka")) {
            source.run("topic create " + kind + ".dead --partitions 1").ended(0);
            int id = register(kind + ".excluded-value", "Excluded", kind).id();
            send(kind + ".dead", id);

            CommandRun.of(mirror(kind, kind + ".dead --exclude */* --until-end", login))
                    .ended(0, "\"records\":1");

            assertThat(copy.exportSchemas("").join().highestId()).as(kind).isEqualTo(id);
        }
    }

    @Test
    void shouldNeedNoNewPermissionAndReportHiddenSubjects(@TempDir Path directory) throws IOException {
        fill("team");
        register("hidden-value", "Hidden", "a");
        Path reader = profile(source, directory.resolve("reader"), "--topic team --operation read");
        Path writer = profile(
                target,
                directory.resolve("writer"),
                "--cluster --operation alter",
                "--topic team --prefix --operation all",
                "--group thalweg-copy --prefix --operation read,delete");
        Path store = directory.resolve("store");
        String note = "may not describe, and these are omitted";

        runAs(reader, "backup create --without-access", store).ended(4, "describe all topics");
        runAs(reader, "backup create --without-access --only-visible", store).ended(0, note);
        runAs(writer, "backup restore --prefix team-", store).ended(0);
        assertCopied("team-value", "team-team-value");
        assertThat(copy.resolve(original.get("team-value", 3).join().id())
                        .join()
                        .dependencies())
                .hasSize(2);

        // The target's subjects that the user cannot see keep their rules.
        original.setCompatibility(GLOBAL, Compatibility.NONE).join();
        original.setCompatibility("shared/unit", Compatibility.NONE).join();
        copy.setCompatibility("shared/unit", Compatibility.FULL).join();
        Object[] ends = {"--until-end", "--from", reader, "--to", writer};
        CommandRun.of(CopiedCluster.arguments("mirror", ends)).ended(4, "describe all topics");
        CommandRun.of(CopiedCluster.arguments("mirror --topic team", ends)).ended(4, "describe all groups");
        CommandRun.of(CopiedCluster.arguments("mirror --only-visible", ends)).ended(0, note);
        original.setCompatibility(GLOBAL, null).join();
        assertCopied("team-value", "team-value");
        assertThat(target.records("team", 0)).isEqualTo(source.records("team", 0));
        assertThat(source.run("backup create --without-access --topic team", store)
                        .ended(0)
                        .err())
                .doesNotContain(note);
        runAs(writer, "backup restore --topic team --prefix team2-", store).ended(0, "shared/unit are not copied");
        assertThat(copy.config(GLOBAL).join().compatibility()).isNull();
        assertThat(copy.config("shared/unit").join().compatibility()).isEqualTo(Compatibility.FULL);

        Path file = Files.writeString(
                directory.resolve("team.yaml"),
                runAs(writer, "export").ended(0, note, "team-value").out());
        runAs(writer, "apply -o json -f", file).ended(0, "\"changes\":[]");
        runAs(writer, "apply --yes -f", Files.writeString(file, "topics: [{name: team3, partitions: 1}]"))
                .ended(0);
        runAs(writer, "apply --yes -f", Files.writeString(file, "schemas: [{subject: other, compatibility: none}]"))
                .ended(4, "other");
    }

    @Test
    void shouldExplainAWrongLoginAndAnUnknownCertificate(@TempDir Path directory) throws IOException {
        source.run("topic create _schemas --partitions 1").ended(0);
        Path file = directory.resolve("registry.properties");
        String[] command = mirror("kafka", "_schemas --until-end", file);

        Files.writeString(file, Files.readString(login) + "schema.registry.basic.auth.user.info=ann:sesame");
        assertThat(CommandRun.of(command)
                        .ended(4, "UNAUTHENTICATED", "--registry-config")
                        .err())
                .doesNotContain("sesame");
        Files.writeString(file, "");
        CommandRun.of(command).ended(4, "TLS_FAILED", "ssl.truststore.location");
        Files.writeString(file, "\uFEFFbearer.auth.credentials.source=OAUTHBEARER\r\n");
        CommandRun.of(command).ended(2, "not supported");
        command[command.length - 3] = "https://ann:sesame@127.0.0.1:" + ports.get(1);
        assertThat(CommandRun.of(command).ended(2, "put a login in").err()).doesNotContain("sesame");
        CommandRun.of(Arrays.copyOf(command, command.length - 4)).ended(0, "only with --from-registry");
    }

    @Test
    void shouldApplySchemasInTheOrderOfTheFile(@TempDir Path directory) throws IOException {
        Files.writeString(
                directory.resolve("unit.proto"), "\uFEFFsyntax = \"proto3\";\r\nmessage Unit { string name = 1; }\r\n");
        String yaml = """
                schemas:
                  - {subject: unit-value, file: unit.proto}
                  - subject: item-value
                    compatibility: full
                    normalize: true
                    type: protobuf
                    references: [{name: unit.proto, subject: unit-value}]
                    schema: |
                      syntax = "proto3";
                      import "unit.proto";
                      message Item { Unit unit = 1; int32 count = 2; }
                """;
        Path file = Files.writeString(directory.resolve("cluster.yaml"), yaml);

        target.run("apply -f", file).ended(0, "default -> FULL", "normalize default -> true");
        assertThat(copy.subjects("item", true).join()).isEmpty();
        target.run("apply --yes -f", file).ended(0);
        target.run("apply -f", file).ended(0, "\"changes\":[]");

        Files.writeString(file, yaml.replace("int32", "string"));
        target.run("apply --yes -f", file).ended(4, "cluster.yaml:3", "count", "nothing was changed");
        Files.writeString(file, yaml.replace("int32", "string").replace("full", "none"));
        target.run("apply --yes -f", file).ended(0);
        assertThat(copy.versions("item-value", false).join()).hasSize(2);
        Files.writeString(
                file,
                yaml.replace(
                        "schemas:", "schemas:\n  - {subject: unit-value, compatibility: none, schema: '\"int\"'}"));
        target.run("apply -f", file).ended(0, "a newer version than the schema of line 3");

        Files.writeString(file, yaml.replace("= 2;", "="));
        target.run("apply -f", file).ended(2, "cluster.yaml:3");
        Files.writeString(
                file, yaml + "  - {subject: unit-value, schema: x}\n  - {subject: a, file: no.avsc}\n  - {subject: b}");
        target.run("apply -f", file).ended(2, ":12: put this entry before", ":13: file", ":14: the entry needs");
    }

    @Test
    void shouldApplyAnExportWhereTheVersionsGetOtherNumbers(@TempDir Path directory) {
        fill("exported");
        String yaml =
                CommandRun.of("export", "--profile", source.name()).ended(0).out();
        String schemas = yaml.substring(yaml.indexOf("\nschemas:"));
        CommandRun.withInput(schemas, source.command("apply -f -")).ended(0, "\"changes\":[]");

        try (var other = new CopiedCluster(directory)) {
            CommandRun.withInput(schemas, other.command("apply --yes -f -")).ended(0);

            SchemaAdmin applied = other.client().schemas();
            assertThat(applied.get("exported-key", 1).join().schema().references())
                    .containsExactly(new SchemaReference("exportedMoney", "exported/money type", 1));
            assertThat(applied.versions("exported/money type", true).join())
                    .extracting(SchemaVersion::schema)
                    .containsExactly(
                            original.get("exported/money type", 2).join().schema(),
                            original.get("exported/money type", 3).join().schema());

            String backup = "backup create --without-access";
            other.run(backup, directory.resolve("store")).ended(0);
            other.run("topic create last --partitions 1").ended(0);
            other.run(backup, directory.resolve("store")).ended(0);
            other.run("topic delete last").ended(0);
            other.run(backup, directory.resolve("store")).ended(3, "NOTHING_SELECTED");
        }
    }

    /** Creates a topic whose subjects have a level, a soft-deleted version, and references to an older version. */
    private void fill(String topic) {
        String money = topic + "/money type";
        original.setCompatibility(topic + "-value", Compatibility.NONE).join();
        Stream.of("a", "b", "c").forEach(field -> register(money, topic + "Money", field));
        original.register(topic + "-key", referencing(topic + "Key", new SchemaReference(topic + "Money", money, 2)))
                .join();
        Stream.of("a", "b").forEach(field -> register(topic + "-value", topic, field));
        original.deleteVersion(topic + "-value", 1, false).join();
        SchemaDefinition value = referencing(topic, new SchemaReference(topic + "Key", topic + "-key", 1));
        source.run("topic create " + topic + " --partitions 1").ended(0);
        send(topic, original.register(topic + "-value", value).join().id());
    }

    private SchemaVersion register(String subject, String name, String field) {
        return original.register(subject, avro(name, field)).join();
    }

    static SchemaDefinition avro(String name, String field) {
        return new SchemaDefinition(SchemaType.AVRO, """
                {"type":"record","name":"%s","fields":[{"name":"%s","type":"int","default":0}]}""".formatted(name, field));
    }

    private static SchemaDefinition referencing(String name, SchemaReference reference) {
        return new SchemaDefinition(SchemaType.AVRO, """
                {"type":"record","name":"%s","fields":[{"name":"part","type":"%s"}]}""".formatted(name, reference.name()), List.of(reference));
    }

    private void send(String topic, int id) {
        send(topic, id, false);
    }

    private void send(String topic, int id, boolean inHeader) {
        byte[] data = ByteBuffer.allocate(6).putInt(1, id).array();
        var record = ProducerRecord.of(topic, "key", inHeader ? new byte[1] : data);
        try (var producer =
                source.client().producer(Serdes.string(), Serdes.bytes()).build()) {
            producer.send(inHeader ? record.header("__value_schema_id", "guid" + id) : record)
                    .join();
        }
    }

    private void awaitRecords(String topic, int count) {
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> target.records(topic, 0).size() == count);
    }

    private void assertCopied(String subject, String copiedSubject) {
        assertThat(copy.versions(copiedSubject, true).join())
                .isEqualTo(original.versions(subject, true).join().stream()
                        .map(each -> new SchemaVersion(
                                copiedSubject, each.version(), each.id(), each.schema(), each.deleted()))
                        .toList());
        assertThat(copy.config(copiedSubject).join().compatibility())
                .isEqualTo(original.config(subject).join().compatibility());
    }

    private Thread startMirror(String kind, String topic) {
        var terminal =
                Terminal.of(InputStream.nullInputStream(), OutputStream.nullOutputStream(), System.err, false, false);
        var mirror = new Thread(() -> Main.run(terminal, Map.of(), mirror(kind, topic, login)));
        mirror.start();
        return mirror;
    }

    private String[] mirror(String kind, String topicAndOptions, Path registryLogin) {
        String words = "mirror -o json --timeout 2m --without-groups --topic " + topicAndOptions + " --to";
        return kind.equals("thalweg")
                ? CopiedCluster.arguments(words, target.name(), "--from", source.name())
                : CopiedCluster.arguments(
                        words,
                        target.name(),
                        "--from-kafka",
                        "127.0.0.1:" + ports.get(0),
                        "--kafka-config",
                        login,
                        "--from-registry",
                        "https://127.0.0.1:" + ports.get(1),
                        "--registry-config",
                        registryLogin);
    }

    private static List<Path> schemaFiles(Path store) throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            return files.filter(file -> file.toString().endsWith(".schemas"))
                    .sorted()
                    .toList();
        }
    }
}
