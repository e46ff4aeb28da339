package io.thalweg.system.chaos.bucket;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.objectstore.ObjectStore;
import io.thalweg.objectstore.ObjectStoreException;
import io.thalweg.objectstore.RequestLimits;
import io.thalweg.objectstore.StoreLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** SeaweedFS on loopback. It verifies signatures, and creates the bucket with the first object. */
public final class SeaweedServer implements AutoCloseable {
    public static final String PLACE = "s3://history/cluster";
    public static final String KEY = "test-key";
    public static final String SECRET = "test-secret";

    private static final List<String> SERVICES = List.of("s3", "master", "volume", "filer");
    private static final Map<String, String> CREDENTIALS =
            Map.of("AWS_ACCESS_KEY_ID", KEY, "AWS_SECRET_ACCESS_KEY", SECRET);

    private final List<Integer> ports = FreePorts.find(2 * SERVICES.size());
    private final Process process;

    /** Does not wait until the server is ready. */
    public SeaweedServer(Path directory) throws IOException {
        Files.createDirectories(directory);
        List<String> command = new ArrayList<>(List.of(
                "weed",
                "-logtostderr",
                "server",
                "-dir=.",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=8192",
                // Compacting a volume stalls requests, which would be a fault that no test has injected.
                "-master.garbageThreshold=1.1",
                "-volume.max=32",
                "-volume.minFreeSpace=256MiB",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0"));
        var unassigned = ports.iterator();
        for (String service : SERVICES) {
            command.add("-" + service + ".port=" + unassigned.next());
            command.add("-" + service + ".port.grpc=" + unassigned.next());
        }
        var builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("server.log").toFile());
        builder.environment().putAll(CREDENTIALS);
        process = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly, "seaweed-end"));
    }

    public static void assumeInstalled() {
        assumeTrue(
                Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                        .anyMatch(each -> Files.isExecutable(Path.of(each, "weed"))),
                "SeaweedFS (weed) is not on the path");
    }

    public int port() {
        return ports.get(0);
    }

    /** Waits until the server accepts writes, and returns access to {@link #PLACE} that no fault affects. */
    public ObjectStore connect() {
        return connect(PLACE);
    }

    /** As {@link #connect()}, for another location. */
    public ObjectStore connect(String place) {
        ObjectStore store = new StoreLocation(place, "http://127.0.0.1:" + port(), "")
                .open(CREDENTIALS, null, RequestLimits.BROKER);
        Awaitility.await("SeaweedFS accepts writes")
                .atMost(Duration.ofMinutes(2))
                .failFast("SeaweedFS has exited", () -> !process.isAlive())
                .ignoreException(ObjectStoreException.class)
                .untilAsserted(() -> store.put("ready", new byte[1]));
        store.delete("ready");
        return store;
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        // No option moves these sockets.
        for (int index = 0; index < SERVICES.size(); index++) {
            Files.deleteIfExists(
                    Path.of("/tmp/seaweedfs-" + SERVICES.get(index) + "-grpc-" + ports.get(2 * index + 1) + ".sock"));
        }
    }
}
