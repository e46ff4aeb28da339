package io.thalweg.system.chaos;

import static io.thalweg.system.chaos.TieredCluster.HOME;
import static io.thalweg.system.chaos.TieredCluster.PATIENCE;
import static io.thalweg.system.chaos.TieredCluster.metric;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.chaos.network.NetworkKind;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A full schema registry in three broker processes with the default heap, which exit if they run out of memory. */
@ReleaseOnly("fills the registry twice, and restarts brokers")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class FullRegistryIT {

    private static final String USAGE = "thalweg_schema_registry_usage_ratio";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void shouldKeepTheMostVersions() throws Exception {
        run(100_000, 500, 145);
    }

    @Test
    void shouldKeepTheMostText() throws Exception {
        run(656, 4, 100_000);
    }

    private void run(int versions, int pageVersions, int randomBytes) throws Exception {
        System.out.println("the logs of a failed run stay in " + directory);
        try (var brokers = BrokerSet.of(HOME, directory, "6s", BrokerSet.SIZE, NetworkKind.LOOPBACK)) {
            // A catalog every 6 s.
            brokers.all().forEach(broker -> broker.setVariable("THALWEG_JAVA_OPTS", "-Dthalweg.tier.pass.millis=100"));
            start(brokers);
            try (ThalwegClient client = Applications.connect(brokers)) {
                for (int from = 0; from < versions; from += pageVersions) {
                    var page =
                            IntStream.range(from, from + pageVersions).mapToObj(index -> version(index, randomBytes));
                    client.schemas().importSchemas(page.toList(), List.of(), 0).join();
                }
                assertCatalogIsReadable(client);
            }
            double usage = metric(brokers.broker(1), USAGE);
            assertThat(usage).isGreaterThan(0.98);

            // A voter writes a snapshot when it stops.
            brokers.all().forEach(broker -> assertThat(broker.stop()).isZero());
            start(brokers);
            replaceDisk(brokers, brokers.broker(1));

            // The new voter is now needed for the quorum.
            brokers.broker(2).kill();
            try (ThalwegClient client = Applications.connect(brokers)) {
                SchemaVersion last = version(versions - 1, randomBytes);
                Patience.await(
                        "a quorum",
                        PATIENCE,
                        () -> client.schemas().exportSchemas("").join().highestId() == versions);
                assertThat(client.schemas().get(last.subject(), last.version()).join())
                        .isEqualTo(last);
            }
            assertThat(brokers.except(brokers.broker(2))).allMatch(broker -> metric(broker, USAGE) == usage);
            assertThat(brokers.alarms()).isEmpty();
        }
    }

    private static void start(BrokerSet brokers) {
        brokers.heal();
        Patience.await(
                "ready brokers",
                PATIENCE,
                () -> brokers.areReady() || !brokers.all().stream().allMatch(BrokerProcess::isRunning));
        assertThat(brokers.all()).allMatch(BrokerProcess::isRunning);
    }

    private static void replaceDisk(BrokerSet brokers, BrokerProcess broker) throws IOException {
        assertThat(brokers.all()).allMatch(BrokerProcess::isRunning);
        broker.kill();
        Files.move(broker.data(), broker.data().resolveSibling("lost"));
        start(brokers);
        assertThat(metric(broker, "thalweg_metadata_snapshot_seconds_count")).isZero();
        try (Stream<Path> files = Files.walk(broker.data().resolve("metadata"))) {
            assertThat(files.map(Path::toFile))
                    .as("an installed snapshot")
                    .anyMatch(file -> file.getName().startsWith("snapshot.") && file.length() > 20 << 20);
        }
    }

    /** The command has half the heap of a broker. */
    private void assertCatalogIsReadable(ThalwegClient client) throws IOException, InterruptedException {
        String bucket = Files.createDirectory(directory.resolve("bucket")).toString();
        String tier = client.admin().enableTiering(bucket, "", "").join().tierId();
        File catalogs = new File(bucket, "catalogs/" + tier);
        Patience.await("a catalog", PATIENCE, () -> {
            String[] names = catalogs.list((parent, name) -> name.matches("[\\d-]+"));
            return names != null && names.length > 0;
        });
        Path log = directory.resolve("verify.log");
        Process command = new ProcessBuilder(HOME.resolve("deploy/bin/thalweg").toString(), "backup", "verify", bucket)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(command.waitFor()).as(Files.readString(log)).isZero();
        } finally {
            command.destroyForcibly();
        }
    }

    private static SchemaVersion version(int index, int randomBytes) {
        byte[] doc = new byte[randomBytes];
        new Random(index).nextBytes(doc);
        String text = "{\"type\":\"record\",\"name\":\"R\",\"fields\":[],\"doc\":\""
                + Base64.getEncoder().encodeToString(doc) + "\"}";
        return new SchemaVersion(
                "subject-" + index / 10, index % 10 + 1, index + 1, new SchemaDefinition(SchemaType.AVRO, text), false);
    }
}
