package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads what each release has stored, and compares it with what the release itself printed. {@code
 * deploy/compatibility/fixture.sh} writes the fixtures, and describes their content.
 */
@Timeout(300)
final class ReleasedDataIT {
    private static final Path COMPATIBILITY = CopiedCluster.HOME.resolve("deploy/compatibility");

    @TempDir
    private Path directory;

    static List<String> releases() throws IOException {
        return Files.readAllLines(COMPATIBILITY.resolve("releases.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    static Stream<String> releasesWithBackups() throws IOException {
        return since("0.2.0");
    }

    static Stream<String> releasesWithTiers() throws IOException {
        return since("0.4.0");
    }

    static Stream<String> releasesWithContinuousBackups() throws IOException {
        return since("0.5.0");
    }

    private static Stream<String> since(String first) throws IOException {
        return releases().stream().dropWhile(release -> !release.equals(first));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shouldOpenDataDirectoryOfKilledBroker(String release) throws IOException {
        try (var cluster = openData(release)) {
            assertContent(cluster, "data");

            CommandRun.withInput("later", cluster.command("produce history")).ended(0);
        }
    }

    @Test
    void shouldCopyAnIndexedTopicToFeatureLevel5WithoutItsIndex() throws IOException {
        try (var target = openData("0.5.0");
                var source = CopiedCluster.open(directory.resolve("source"), Map.of())) {
            source.run("topic create indexed --partitions 1 --config key.index=true")
                    .ended(0);
            CommandRun.withInput("a=1", source.command("produce indexed --key-separator ="))
                    .ended(0);
            Path store = directory.resolve("store");
            source.run("backup create", store).ended(0);

            String note = "key.index=true is not copied";
            target.run("backup restore --prefix restored-", store).ended(0, note);
            CommandRun.of("mirror", "--until-end", "--from", source.name(), "--to", target.name())
                    .ended(0, note);

            target.run("consume indexed --key a --until-end").ended(0, "\"value\":\"1\"");
            target.run("get restored-indexed a").ended(4, "feature level 6");
        }
    }

    private CopiedCluster openData(String release) throws IOException {
        extract(release);
        Path data =
                Files.createDirectories(directory.resolve("cluster/broker-1")).resolve("data");
        Files.move(directory.resolve("data"), data);
        // The broker gets new ports, and would look for its original at the addresses in this file.
        Files.deleteIfExists(data.resolve("voters"));
        JsonNode node = JsonMapper.shared().readTree(data.resolve("node.json"));
        Map<String, String> settings = Map.of("cluster.id", node.get("cluster").asString());

        return isSecured()
                ? new CopiedCluster(directory.resolve("cluster"), settings)
                : CopiedCluster.open(directory.resolve("cluster"), settings);
    }

    @ParameterizedTest
    @MethodSource("releasesWithBackups")
    void shouldRestoreIncrementalBackup(String release) throws IOException {
        extract(release);

        try (var cluster = new CopiedCluster(directory.resolve("cluster"))) {
            cluster.run("backup restore", directory.resolve("backup")).ended(0);

            assertContent(cluster, "backup");
        }
    }

    @ParameterizedTest
    @MethodSource("releasesWithTiers")
    void shouldRestoreTier(String release) throws IOException {
        extract(release);
        String id = "tier-" + Files.readString(directory.resolve("tier-id")).strip();

        try (var cluster = new CopiedCluster(directory.resolve("cluster"))) {
            cluster.run("backup restore --id", id, directory.resolve("bucket")).ended(0);

            assertContent(cluster, "tier");
        }
    }

    @ParameterizedTest
    @MethodSource("releasesWithContinuousBackups")
    void shouldRestoreContinuousBackup(String release) throws IOException {
        extract(release);

        try (var cluster = new CopiedCluster(directory.resolve("cluster"))) {
            cluster.run("cluster tiering enable", directory.resolve("new-bucket"))
                    .ended(0);
            cluster.run("backup restore --attach", directory.resolve("bucket")).ended(0);

            assertContent(cluster, "continuous-backup");
        }
    }

    private void extract(String release) throws IOException {
        Path fixture = COMPATIBILITY.resolve("fixtures/" + release + ".zip");
        assertThat(fixture)
                .as("the fixture that `deploy/compatibility.sh --fixture %s` writes", release)
                .isRegularFile();
        try (var archive = new ZipFile(fixture.toFile())) {
            for (ZipEntry entry : Collections.list(archive.entries())) {
                Path path = directory.resolve(entry.getName());
                Files.createDirectories(entry.isDirectory() ? path : path.getParent());
                if (!entry.isDirectory()) {
                    try (var content = archive.getInputStream(entry)) {
                        Files.copy(content, path);
                    }
                }
            }
        }
    }

    private boolean isSecured() {
        return Files.exists(directory.resolve("credentials"));
    }

    private void assertContent(CopiedCluster cluster, String source) throws IOException {
        List<Path> outputs;
        try (var files = Files.list(directory.resolve("expected").resolve(source))) {
            outputs = files.sorted().toList();
        }
        assertThat(outputs).isNotEmpty();
        for (Path output : outputs) {
            assertOutput(cluster, output);
        }
        if (isSecured()) {
            assertCredentialsAreAccepted(cluster);
        }
    }

    private void assertOutput(CopiedCluster cluster, Path file) throws IOException {
        List<String> lines = Files.readAllLines(file);
        String[] connection = {isSecured() ? "--profile" : "--bootstrap", cluster.name(), "--timeout=5m"};
        CommandRun run = CommandRun.of(ClusterCommands.concat(lines.get(0).split("\t", -1), connection))
                .ended(0);
        String name = file.getFileName().toString();
        List<String> expected = lines.subList(1, lines.size());
        assertThat(expected).as(name).isNotEmpty();
        if (name.endsWith(".json")) {
            assertMembers(name, JsonMapper.shared().readTree(expected.get(0)), run.json());
        } else {
            // Each line has its partition and offset, and the partitions respond in any order.
            assertThat(run.lines().stream().sorted().toList())
                    .as(name)
                    .isEqualTo(expected.stream().sorted().toList());
        }
    }

    /** This build may print more members of an object than the release, but no more elements of an array. */
    private static void assertMembers(String path, JsonNode expected, JsonNode actual) {
        assertThat(actual.getNodeType()).as("%s: %s", path, actual).isEqualTo(expected.getNodeType());
        if (expected.isObject()) {
            expected.forEachEntry((name, value) -> assertMembers(path + "/" + name, value, actual.path(name)));
        } else if (expected.isArray()) {
            assertThat(actual.size()).as("size of %s: %s", path, actual).isEqualTo(expected.size());
            for (int i = 0; i < expected.size(); i++) {
                assertMembers(path + "/" + i, expected.get(i), actual.path(i));
            }
        } else {
            assertThat(actual.toString()).as(path).isEqualTo(expected.toString());
        }
    }

    /** No list shows a password or a token. */
    private void assertCredentialsAreAccepted(CopiedCluster cluster) {
        Path credentials = directory.resolve("credentials");
        as(cluster, "whoami --user ann --password-file", credentials.resolve("ann.password"))
                .ended(0, "ann");
        as(cluster, "topic create forbidden --token-file", credentials.resolve("shop.token"))
                .ended(4, "FORBIDDEN", "shop");
    }

    private CommandRun as(CopiedCluster cluster, String words, Path credential) {
        Path authority = directory.resolve("cluster/security/ca.crt");
        return CommandRun.of(CopiedCluster.arguments(
                words, credential, "--tls-ca", authority, "--bootstrap", cluster.bootstrap(), "--timeout=5m"));
    }
}
