package io.thalweg.benchmark.cluster;

import io.thalweg.benchmark.driver.Codec;
import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.driver.TopicSpec;
import io.thalweg.benchmark.load.Workload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** NATS JetStream with its defaults. The program {@code nats-server} must be on the PATH. */
public final class NatsSystem implements SystemUnderTest, BrokerSetup {
    private static final int CLIENT = 0;
    private static final int ROUTE = 1;
    private static final int MANY_PARTITIONS = 100;
    private static final int VOLUME_DIVISOR = 10;

    @Override
    public String title() {
        return "NATS";
    }

    private static String version() {
        try {
            Process process = new ProcessBuilder("nats-server", "--version").start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return output.replace("nats-server: v", "").strip();
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "nats-server is not on the PATH; install it from Debian or conda-forge", e);
        }
    }

    @Override
    public List<String> notes() {
        return List.of(
                "NATS JetStream " + version() + " acknowledges from the page cache of a majority of the replicas."
                        + " Each partition is a stream. The producer sends single messages without idempotence, and has up to"
                        + " 4,000 in flight. Its read tests use a tenth of the data.",
                "For calls by key, NATS has one key-value bucket with all keys. A lookup is a direct get, which a"
                        + " follower may serve with a stale value. Thalweg's lookups go to the leader.");
    }

    @Override
    public Durability ownDurability() {
        return Durability.PAGE_CACHE;
    }

    /** The driver has no compression, retention or transactions, and cannot find the metadata leader. */
    @Override
    public boolean can(Workload workload) {
        return workload.producer().codec() == Codec.NONE
                && workload.topic().durability() == ownDurability()
                && workload.topic().partitions() < MANY_PARTITIONS
                && workload.records().idlePartitions() == 0
                && workload.topic().retentionBytes() == 0
                && workload.kind() != Workload.Kind.UNINDEXED_PRODUCE
                && !workload.kind().isLoop()
                && !workload.kind().killsBroker();
    }

    /** Without batches, filling a topic would take several times as long as with the other systems. */
    @Override
    public Workload adapt(Workload workload) {
        if (workload.kind().needsKeyIndex()) {
            // The bucket is the only stream.
            TopicSpec topic = workload.topic().other(workload.topic().name(), 0);
            return new Workload(workload.kind(), topic, workload.producer(), workload.records(), workload.span());
        }
        return workload.withTotalBytes(workload.records().totalBytes() / VOLUME_DIVISOR);
    }

    @Override
    public BrokerSetup brokers() {
        return this;
    }

    @Override
    public int portsPerBroker() {
        return ROUTE + 1;
    }

    @Override
    public void prepare(Site site, Ports ports) throws IOException {
        String routes = IntStream.rangeClosed(1, Site.BROKERS)
                .mapToObj(id -> "\"nats://" + ports.address(id, ROUTE) + "\"")
                .collect(Collectors.joining(", "));
        for (int id = 1; id <= Site.BROKERS; id++) {
            Files.createDirectories(site.broker(id));
            Files.writeString(config(site, id), """
                    server_name: "%d"
                    listen: "%s"
                    jetstream { store_dir: "%s" }
                    cluster { name: benchmark, listen: "%s", routes: [%s] }
                    """.formatted(
                    id, ports.address(id, CLIENT), site.broker(id).resolve("data"), ports.address(id, ROUTE), routes));
        }
    }

    @Override
    public List<String> broker(Site site, int id) {
        return List.of("nats-server", "-c", config(site, id).toString());
    }

    private static Path config(Site site, int id) {
        return site.broker(id).resolve("nats.conf");
    }

    @Override
    public List<String> load(Site site) {
        return List.of(
                "-cp",
                site.modules().resolve("benchmarks/core/target/classes") + ":"
                        + site.modules().resolve("benchmarks/nats/target/classes") + ":"
                        + site.modules().resolve("benchmarks/nats/target/lib") + "/*",
                "io.thalweg.benchmark.nats.NatsLoad");
    }
}
