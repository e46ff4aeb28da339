package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.ReleaseOnly;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An upgrade unlinks the jars of a running broker, and puts other files under some of their names. */
@Timeout(180)
@ReleaseOnly("checks an upgrade of the package")
final class ReplacedJarsIT {
    @TempDir
    private Path directory;

    @Test
    void shouldKeepServingAfterItsJarsWereReplaced() throws Exception {
        Path lib = Files.createDirectory(directory.resolve("lib"));
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        for (Path jar : list(Path.of("target/thalweg/lib"))) {
            Files.copy(jar, lib.resolve(jar.getFileName()));
        }
        List<Integer> ports = FreePorts.find(4);
        Process broker = start(lib, temporary, ports);
        try (ThalwegClient client = ThalwegClient.builder()
                .bootstrap("127.0.0.1:" + ports.get(0))
                .connectTimeout(Duration.ofMinutes(2))
                .connect()) {
            for (Path jar : list(lib)) {
                Files.delete(jar);
                Files.writeString(jar, "another version");
            }

            storeWithEachCodec(client);

            assertThat(get(ports.get(3), "/")).contains("<html");
            assertThat(get(ports.get(3), "/metrics")).contains("thalweg_");
            assertThat(list(temporary)).noneMatch(file -> file.toString().contains("snappy"));
            broker.destroy();
            assertThat(broker.waitFor()).isZero();
        } finally {
            broker.destroyForcibly().waitFor();
        }
        assertThat(Files.readString(directory.resolve("log")))
                .contains("store open in a new data directory")
                .doesNotContain("LOSSY", "ERROR", "Cannot keep the jars open");
    }

    /** The broker decompresses each batch of a compacted topic to check its keys. */
    private static void storeWithEachCodec(ThalwegClient client) {
        client.admin()
                .createTopic(NewTopic.named("table").partitions(1).replicas(1).config("cleanup.policy", "compact"))
                .join();
        for (Compression codec : Compression.values()) {
            try (var producer = client.producer(Serdes.string(), Serdes.string())
                    .compression(codec)
                    .deliveryTimeout(Duration.ofSeconds(40))
                    .build()) {
                producer.sendAndWait(ProducerRecord.of("table", codec.name(), "compressible ".repeat(500)));
            }
        }
    }

    private Process start(Path lib, Path temporary, List<Integer> ports) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("../../deploy/bin/thalweg", "server")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile());
        Map<String, String> environment = builder.environment();
        environment.put("THALWEG_LIB", lib.toString());
        environment.put("THALWEG_COMPILER", "quick");
        environment.put("THALWEG_JAVA_OPTS", "-Djava.io.tmpdir=" + temporary);
        environment.put("THALWEG_CLUSTER_ID", "00112233-4455-6677-8899-aabbccddeeff");
        environment.put("THALWEG_BROKER_ID", "1");
        environment.put("THALWEG_DATA_DIR", directory.resolve("data").toString());
        environment.put("THALWEG_METADATA_VOTERS", "1@127.0.0.1:" + ports.get(1) + ":" + ports.get(2));
        environment.put("THALWEG_LISTENER_CLIENT_BIND", "127.0.0.1:" + ports.get(0));
        environment.put("THALWEG_LISTENER_PEER_BIND", "127.0.0.1:" + ports.get(1));
        environment.put("THALWEG_LISTENER_RAFT_BIND", "127.0.0.1:" + ports.get(2));
        environment.put("THALWEG_HTTP_BIND", "127.0.0.1:" + ports.get(3));
        return builder.start();
    }

    private static String get(int port, String path) throws IOException {
        try (InputStream body =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static List<Path> list(Path parent) throws IOException {
        try (Stream<Path> files = Files.list(parent)) {
            return files.toList();
        }
    }
}
