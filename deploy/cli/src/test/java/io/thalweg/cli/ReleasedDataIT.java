package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.local.EmbeddedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Reads what each release has stored, and compares it with what the release itself printed. */
@Timeout(300)
final class ReleasedDataIT {
    /** The oldest release whose directories open without {@code --upgrade}. */
    private static final String WITHOUT_UPGRADE = "0.6.0";

    @TempDir
    private Path directory;

    static List<String> releases() throws IOException {
        return Files.readAllLines(ReleasedFixture.COMPATIBILITY.resolve("releases.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    static List<String> releasesThatNeedUpgrade() throws IOException {
        return releases().subList(0, releases().indexOf(WITHOUT_UPGRADE));
    }

    static List<String> releasesWithBackups() throws IOException {
        return since("0.2.0");
    }

    static List<String> releasesWithTiers() throws IOException {
        return since("0.4.0");
    }

    static List<String> releasesWithCuts() throws IOException {
        return since("0.5.0");
    }

    private static List<String> since(String first) throws IOException {
        List<String> all = releases();
        return all.subList(all.indexOf(first), all.size());
    }

    @ParameterizedTest
    @MethodSource("releasesThatNeedUpgrade")
    void shouldExitAndChangeNothingWithoutTheUpgradeFlag(String release) throws Exception {
        var fixture = ReleasedFixture.extract(release, directory);
        try (var cluster = fixture.stored("cluster", 3)) {
            Path data = fixture.path("cluster/broker-1/data");
            Map<Path, ByteBuffer> before = contentOf(data);
            String[] options = cluster.settings(1).entrySet().stream()
                    .flatMap(setting -> Stream.of("--set", setting.toString()))
                    .toArray(String[]::new);

            ServerRun run = ServerRun.of(CopiedCluster.HOME, directory.resolve("server.log"), options);

            assertThat(run.output()).contains("--upgrade");
            assertThat(run.exitCode()).isEqualTo(4);
            assertThat(contentOf(data)).isEqualTo(before);
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shouldOpenDirectoriesOfKilledCluster(String release) throws Exception {
        var fixture = ReleasedFixture.extract(release, directory);
        try (var cluster = fixture.stored("cluster", 3)) {
            open(cluster, release);
            if (since("0.3.0").contains(release)) {
                assertOpenTransactionsAreAborted(cluster);
            }
            if (releasesWithTiers().contains(release)) {
                findBucket(cluster, fixture);
            }

            fixture.assertContent(cluster, "copy");
            fixture.assertContent(cluster, "cluster");
            if (since("0.6.0").contains(release)) {
                run(cluster, "topic defaults").ended(0, "2000000");
            }
            assertAcceptsWrites(cluster);
        }
    }

    @ParameterizedTest
    @MethodSource("releasesWithCuts")
    void shouldPromoteStandby(String release) throws Exception {
        var fixture = ReleasedFixture.extract(release, directory);
        try (var standby = fixture.stored("standby", 1)) {
            open(standby, release);

            run(standby, "cluster promote --reuse-offsets");

            fixture.assertContent(standby, "copy");
            assertAcceptsWrites(standby);
        }
    }

    @ParameterizedTest
    @MethodSource("releasesWithBackups")
    void shouldRestoreIncrementalBackup(String release) throws Exception {
        var fixture = ReleasedFixture.extract(release, directory);
        try (var cluster = fixture.empty()) {
            cluster.start(Map.of());

            run(cluster, "backup restore --replicas 1", fixture.path("backup"));

            fixture.assertContent(cluster, "copy");
        }
    }

    @ParameterizedTest
    @MethodSource("releasesWithTiers")
    void shouldRestoreTier(String release) throws Exception {
        var fixture = ReleasedFixture.extract(release, directory);
        try (var cluster = fixture.empty();
                var catalogs = Files.list(fixture.path("bucket/catalogs"))) {
            String id = "tier-" + catalogs.findFirst().orElseThrow().getFileName();
            cluster.start(Map.of());

            run(cluster, "backup restore --replicas 1 --id", id, fixture.path("bucket"));

            fixture.assertContent(cluster, "tier");
        }
    }

    @ParameterizedTest
    @MethodSource("releasesWithCuts")
    void shouldRestoreContinuousBackup(String release) throws Exception {
        var fixture = ReleasedFixture.extract(release, directory);
        try (var cluster = fixture.empty()) {
            cluster.start(Map.of());
            run(cluster, "cluster tiering enable", directory.resolve("new-bucket"));

            run(cluster, "backup restore --replicas 1 --attach", fixture.path("bucket"));

            fixture.assertContent(cluster, "copy");
        }
    }

    private static void open(EmbeddedCluster cluster, String release) throws Exception {
        boolean upgrade = releasesThatNeedUpgrade().contains(release);
        cluster.start(upgrade ? Map.of("upgrade", "true") : Map.of());
        if (upgrade) {
            assertThat(json(cluster, "cluster features").path("finalised").asInt())
                    .isEqualTo(6);
        }
    }

    /** Three transactions with records and offsets have timed out, and precede the record {@code behind}. */
    private static void assertOpenTransactionsAreAborted(EmbeddedCluster cluster) {
        Awaitility.await()
                .pollInSameThread()
                .atMost(Duration.ofMinutes(3))
                .untilAsserted(() -> assertThat(
                                run(cluster, "consume open --until-end").lines())
                        .containsExactly("behind"));
        assertThat(run(cluster, "consume open --group open --until-end").lines())
                .containsExactly("behind");
    }

    /** The metadata has the bucket's path at the time of the recording, which does not exist here. */
    private static void findBucket(EmbeddedCluster cluster, ReleasedFixture fixture) {
        run(cluster, "cluster tiering move", fixture.path("bucket"));
        JsonNode partition = json(cluster, "topic describe tiered-old").at("/partitions/0");
        assertThat(partition.findValue("localStart").asLong()).isEqualTo(500);
    }

    private static void assertAcceptsWrites(EmbeddedCluster cluster) {
        CommandRun.withInput("later", "produce", "history", cluster.connection(), "--timeout=2m")
                .ended(0);
    }

    private static CommandRun run(EmbeddedCluster cluster, String words, Object... more) {
        String[] connection = {cluster.connection(), "--timeout=2m"};
        return CommandRun.of(ClusterCommands.concat(CopiedCluster.arguments(words, more), connection))
                .ended(0);
    }

    private static JsonNode json(EmbeddedCluster cluster, String words) {
        return run(cluster, words + " --output json").json();
    }

    private static Map<Path, ByteBuffer> contentOf(Path root) throws IOException {
        Map<Path, ByteBuffer> content = new TreeMap<>();
        try (var paths = Files.walk(root)) {
            for (Path path : paths.toList()) {
                content.put(path, ByteBuffer.wrap(Files.isDirectory(path) ? new byte[0] : Files.readAllBytes(path)));
            }
        }
        return content;
    }
}
