package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.local.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What a release has stored and printed. {@code deploy/compatibility/fixture.sh} describes the files. */
record ReleasedFixture(Path directory) {
    static final Path COMPATIBILITY = CopiedCluster.HOME.resolve("deploy/compatibility");

    static ReleasedFixture extract(String release, Path directory) throws IOException {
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
        return new ReleasedFixture(directory);
    }

    boolean has(String name) {
        return Files.exists(path(name));
    }

    Path path(String name) {
        return directory.resolve(name);
    }

    /** The stopped brokers in a directory of the fixture. They get new ports, and thus move. */
    EmbeddedCluster stored(String name, int brokers) throws IOException {
        Path data = path(name + "/broker-1/data");
        JsonNode node = JsonMapper.shared().readTree(data.resolve("node.json"));
        for (int id = 1; id <= brokers; id++) {
            // A broker would look for its original at the addresses in this file.
            Files.delete(path(name + "/broker-" + id + "/data/voters"));
        }
        return cluster(name, brokers, node.get("cluster").asString());
    }

    /** A stopped broker without data. */
    EmbeddedCluster empty() {
        return cluster("empty", 1, UUID.randomUUID().toString());
    }

    private EmbeddedCluster cluster(String name, int brokers, String id) {
        Map<String, String> settings = new HashMap<>();
        settings.put("cluster.id", id);
        settings.put("session.timeout", "60s");
        return new EmbeddedCluster(path(name), brokers, has("credentials"), settings);
    }

    /** Repeats the commands of a scope, and compares their output with that of the release. */
    void assertContent(EmbeddedCluster cluster, String scope) throws IOException {
        List<Path> outputs;
        try (var files = Files.list(path("expected/" + scope))) {
            outputs = files.sorted().toList();
        }
        assertThat(outputs).isNotEmpty();
        for (Path output : outputs) {
            assertOutput(cluster, output);
        }
        if (has("credentials")) {
            assertCredentialsAreAccepted(cluster);
        }
    }

    private static void assertOutput(EmbeddedCluster cluster, Path file) throws IOException {
        List<String> lines = Files.readAllLines(file);
        String[] connection = {cluster.connection(), "--timeout=2m"};
        CommandRun run = CommandRun.of(ClusterCommands.concat(lines.getFirst().split("\t", -1), connection))
                .ended(0);
        String name = file.getFileName().toString();
        List<String> expected = lines.subList(1, lines.size());
        assertThat(expected).as(name).isNotEmpty();
        if (name.endsWith(".json")) {
            assertMembers(name, JsonMapper.shared().readTree(expected.getFirst()), run.json());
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
    private void assertCredentialsAreAccepted(EmbeddedCluster cluster) {
        as(cluster, "whoami --user ann --password-file", "ann.password").ended(0, "ann");
        as(cluster, "topic create forbidden --token-file", "shop.token").ended(4, "FORBIDDEN", "shop");
    }

    private CommandRun as(EmbeddedCluster cluster, String words, String credential) {
        return CommandRun.of(CopiedCluster.arguments(
                words,
                path("credentials/" + credential),
                "--tls-ca=" + cluster.authority(),
                "--bootstrap=" + cluster.bootstrap(),
                "--timeout=2m"));
    }
}
