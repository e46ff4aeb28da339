package io.thalweg.compatibility.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.compatibility.registry.EmployeeSchemas.Version;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.Scratch;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.system.chaos.cluster.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The SDK registers version 1 of a schema, and the other client registers version 2. Both write with each version,
 * and read all records. The other client also tries to register an incompatible version.
 */
@ReleaseOnly("runs outside schema registry clients for Python and Node.js")
@ExtendWith(SharedCluster.class)
final class SchemaRegistryClientsIT {
    private static final String PYTHON = System.getProperty("programs.python", "/usr/bin/python3");
    private static final String NODE = System.getProperty("programs.node", "node");
    private static final Path PROGRAMS = Path.of("programs/registry");
    private static final Map<String, String> ADDRESS = Map.of("city", "Zürich");
    private static final List<String> ALL = List.of("Al,Zürich,", "Bo,Zürich,", "Cy,Zürich,ops", "Di,Zürich,dev");

    /** Only Confluent's npm client encodes message indexes as specified, so only it gets a second message. */
    private static final Map<String, String> PREAMBLES = Map.of(
            "confluent",
            "import 'google/protobuf/timestamp.proto'; message Log { map<string, google.protobuf.Timestamp> at = 1; }");

    private final Cluster cluster;

    SchemaRegistryClientsIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @ParameterizedTest
    @ValueSource(strings = {"AVRO", "PROTOBUF", "JSON"})
    void shouldServeConfluentForNode(String format) throws Exception {
        exchangeRecords("confluent", format);
    }

    @ParameterizedTest
    @ValueSource(strings = {"AVRO", "PROTOBUF", "JSON"})
    void shouldServeKafkaJs(String format) throws Exception {
        exchangeRecords("kafkajs", format);
    }

    @ParameterizedTest
    @ValueSource(strings = {"AVRO", "PROTOBUF", "JSON"})
    void shouldServeConfluentForPython(String format) throws Exception {
        exchangeRecords("python", format);
    }

    private void exchangeRecords(String client, String format) throws Exception {
        assumeTrue(Program.of("protoc", "--version").works(), "needs protobuf-compiler");
        String topic = "employees-" + client + "-" + format;
        Path directory = Files.createDirectories(Scratch.path(topic));
        EmployeeSchemas schemas =
                new EmployeeSchemas(directory, cluster.client().schemas());
        List<Version<?>> versions = new ArrayList<>();
        for (int version = 1; version <= 3; version++) {
            versions.add(
                    switch (format) {
                        case "AVRO" -> schemas.avro(version);
                        case "JSON" -> schemas.json(version);
                        default -> schemas.protobuf(version, PREAMBLES.getOrDefault(client, ""));
                    });
        }
        cluster.createTopic(topic, 1);

        write(topic, versions.get(0), Map.of("name", "Al", "address", ADDRESS));
        String rejection = program(client)
                .with(cluster.bootstrap(), "http://" + cluster.registry(1), topic, format, directory, "write")
                .run();
        write(topic, versions.get(1), Map.of("name", "Di", "address", ADDRESS, "team", "dev"));
        String output = program(client)
                .with(cluster.bootstrap(), "http://" + cluster.registry(2), topic, format, directory, "read")
                .run();

        assertThat(output.lines()).isEqualTo(ALL);
        assertThat(read(topic, versions.get(1))).isEqualTo(ALL);
        assertThat(read(topic, versions.get(0)))
                .zipSatisfy(
                        List.of("Al", "Bo", "Cy", "Di"),
                        (line, name) -> assertThat(line).startsWith(name + ",Zürich,"));
        assertThat(rejection).contains("incompatible", "name");
        assertThat(cluster.client().schemas().versions(topic + "-value", true).join())
                .as("both sides share the versions, although they print a schema differently")
                .hasSize(2);
    }

    private <T> void write(String topic, Version<T> version, Map<String, ?> employee) {
        try (Producer<String, T> producer =
                cluster.client().producer(Serdes.string(), version.serde()).build()) {
            producer.send(ProducerRecord.of(topic, "key", version.fromMap().apply(employee)))
                    .join();
        }
    }

    private <T> List<String> read(String topic, Version<T> version) {
        List<String> lines = new ArrayList<>();
        try (Consumer<String, T> consumer =
                cluster.client().consumer(Serdes.string(), version.serde()).build()) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            Patience.await("all records of " + topic, Running.LIMIT, () -> {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(record -> lines.add(line(version.toMap().apply(record.value()))));
                return lines.size() >= ALL.size();
            });
        }
        return lines;
    }

    private static String line(Map<?, ?> employee) {
        Map<?, ?> address = (Map<?, ?>) Objects.requireNonNull(employee.get("address"));
        return employee.get("name") + "," + address.get("city") + "," + Objects.toString(employee.get("team"), "");
    }

    private static Program program(String client) throws IOException {
        return client.equals("python") ? python() : node().with(client);
    }

    private static Program python() {
        assumeTrue(
                Program.of(PYTHON, "-c", "import confluent_kafka, fastavro, google.protobuf, jsonschema, requests")
                        .works(),
                "needs python3-confluent-kafka, -protobuf, -jsonschema and -requests, and fastavro in PYTHONPATH");
        return Program.of(PYTHON, "-X", "utf8", PROGRAMS.resolve("employees.py"));
    }

    private static Program node() throws IOException {
        Path installed = Scratch.path("registry-node");
        if (!Files.exists(installed)) {
            assumeTrue(Program.of("npm", "--version").works(), "needs npm");
            Files.createDirectories(installed);
            for (String file : List.of("package.json", "package-lock.json", "employees.js")) {
                Files.copy(PROGRAMS.resolve(file), installed.resolve(file));
            }
            Program.of("npm", "ci", "--prefix", installed)
                    .line("--ignore-scripts --no-audit --no-fund --prefer-offline")
                    .run();
        }
        return Program.of(NODE, installed.resolve("employees.js"));
    }
}
