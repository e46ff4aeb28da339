package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.check.AddressCheck;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.storage.folder.DataFolder;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServerCheckTest {
    private static final UUID CLUSTER = new UUID(1, 2);

    @TempDir
    private Path folder;

    private CommandLine line(String... more) throws SettingsException {
        Stream<String> usual = Stream.of(
                "cluster.id=" + CLUSTER,
                "broker.id=1",
                "data.dir=" + folder.resolve("data"),
                "metadata.voters=1@127.0.0.1:1:2",
                "listener.client.bind=127.0.0.1:0",
                "listener.peer.bind=127.0.0.1:0",
                "listener.raft.bind=127.0.0.1:0",
                "http.bind=127.0.0.1:0");
        return CommandLine.parse(Stream.concat(usual, Stream.of(more))
                .map(setting -> "--set=" + setting)
                .toList());
    }

    private String check(int exitCode, String... settings) throws SettingsException {
        var out = new ByteArrayOutputStream();
        int ended = ServerCheck.run(line(settings), Map.of(), new PrintStream(out, true, StandardCharsets.UTF_8));
        String text = out.toString(StandardCharsets.UTF_8);
        assertThat(ended).as(text).isEqualTo(exitCode);
        return text;
    }

    @Test
    void shouldPassANewBrokerAndLeaveNothingBehind() throws Exception {
        assertThat(check(0)).contains("will be created", "open files", "memory", "clock", "disk space");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void shouldKeepAnOrderlyStopOrderlyAndSeeAClockThatWentBack() throws Exception {
        DataFolder.open(folder.resolve("data"), CLUSTER, 1, "boot", UUID::randomUUID)
                .closeCleanly();
        Path marker = folder.resolve("data/restart.json");
        String before = Files.readString(marker);
        Files.setLastModifiedTime(marker, FileTime.from(Instant.now().plus(Duration.ofDays(1))));

        assertThat(check(0)).contains("contains the data of this broker", "is before the last write");
        assertThat(marker).hasContent(before);
    }

    @Test
    void shouldNameAllProblemsAtOnce() throws Exception {
        DataFolder.open(folder.resolve("data"), CLUSTER, 2, "boot", UUID::randomUUID)
                .closeCleanly();
        Path none = folder.resolve("none");

        try (var taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            String text = check(
                    4,
                    "http.bind=127.0.0.1:" + taken.getLocalPort(),
                    "admin.secret.file=" + none,
                    "tls.certificate=" + none,
                    "tls.key=" + none,
                    "tls.authorities=" + none);

            assertThat(text).contains("belongs to broker 2", "http.bind = ", "TLS files", "problems: 4");
        }
    }

    @Test
    void shouldPrintTheAddressesAndProtocolOfEachKafkaListener() throws Exception {
        String text = check(
                0,
                "listener.kafka.bind=127.0.0.1:0",
                "listener.kafka.advertised=localhost:9092",
                "listener.kafka.internal.bind=127.0.0.1:0",
                "listener.kafka.internal.advertised=localhost:19092",
                "listener.kafka.internal.security.protocol=SASL_PLAINTEXT");

        assertThat(text)
                .containsSubsequence(
                        "listener.kafka on 127.0.0.1:0 advertises localhost:9092, with plaintext and optional SASL",
                        "listener.kafka.internal on 127.0.0.1:0 advertises localhost:19092, with SASL_PLAINTEXT");
    }

    @Test
    void shouldRefuseAFileInPlaceOfTheFolder() throws Exception {
        Files.createFile(folder.resolve("data"));

        assertThat(check(4)).contains("is not a directory");
    }

    @Test
    void shouldNameHostsWithoutAnAddress() throws Exception {
        ServerSettings settings = line("listener.client.advertised=localhost:1").settings(Map.of(), warning -> {});

        assertThat(AddressCheck.names(settings, "127.0.0.1"::equals).text()).isEqualTo("cannot resolve localhost");
    }
}
