package io.thalweg.benchmark.cluster;

import com.sun.management.UnixOperatingSystemMXBean;
import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.load.Workload;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Apache Kafka: three nodes that are brokers and controllers, with the options of the JVM that its start script gives,
 * and its defaults, except for the settings in its {@link #notes}.
 */
public final class KafkaSystem implements SystemUnderTest, BrokerSetup {
    private static final int CLIENT = 0;
    private static final int CONTROLLER = 1;
    private static final List<String> START_SCRIPT_OPTIONS = List.of(
            "-server",
            "-XX:+UseG1GC",
            "-XX:MaxGCPauseMillis=20",
            "-XX:InitiatingHeapOccupancyPercent=35",
            "-XX:+ExplicitGCInvokesConcurrent",
            "-Djava.awt.headless=true");

    private final String version;

    /** @param version of the jars */
    public KafkaSystem(String version) {
        this.version = version;
    }

    public String version() {
        return version;
    }

    @Override
    public String title() {
        return "Kafka";
    }

    @Override
    public List<String> notes() {
        return List.of(
                "Apache Kafka " + version + " acknowledges from the page cache, unless `flush.messages=1` is set."
                        + " It has the JVM options of its start script. To save disk space, it removes the files of a deleted"
                        + " topic after one second, and checks retention every 30 s, as Thalweg does.",
                "Kafka has Thalweg's limit of 10,000 locked records per partition"
                        + " (`group.share.partition.max.record.locks`), and admits 1,000 members to a share group."
                        + " Transactions retry after 2 ms, in the broker (`add.partitions.to.txn.retry.backoff.ms`)"
                        + " and in Kafka's producer (`retry.backoff.ms`).",
                "Like Thalweg's, Kafka's brokers and consumers let the kernel size their socket buffers, and a fetch"
                        + " returns up to 2 MiB per partition.",
                "Failover includes the default failure detection: Kafka waits for its session timeout of 9 s, and"
                        + " Thalweg notices the closed port. Resident memory depends on the start scripts: Thalweg's"
                        + " limits the young generation to 20% of the heap, and Kafka's leaves it at up to 60%.",
                "Kafka's size at rest is measured at once and with a tenth of the records, because Kafka does not"
                        + " rewrite them. Its live heap includes the log cleaner's buffer of 128 MiB.");
    }

    @Override
    public Durability ownDurability() {
        return Durability.PAGE_CACHE;
    }

    @Override
    public boolean can(Workload workload) {
        return !workload.kind().needsListener() && !workload.kind().needsKeyIndex();
    }

    @Override
    public Workload adapt(Workload workload) {
        if (workload.kind() != Workload.Kind.STORED) {
            return workload;
        }
        return new Workload(
                        workload.kind(),
                        workload.topic(),
                        workload.producer(),
                        workload.records(),
                        new Workload.Span(0, 0))
                .withTotalBytes(workload.records().totalBytes() / 10);
    }

    @Override
    public Optional<String> obstacle(Workload workload) {
        long partitions =
                (long) workload.topic().partitions() + workload.records().idlePartitions();
        long limit = ManagementFactory.getPlatformMXBean(UnixOperatingSystemMXBean.class)
                .getMaxFileDescriptorCount();
        return partitions * workload.topic().replicas() / Site.BROKERS < limit
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT,
                        "Kafka keeps a file open for each replica, and this machine allows %,d per process",
                        limit));
    }

    @Override
    public BrokerSetup brokers() {
        return this;
    }

    @Override
    public int portsPerBroker() {
        return CONTROLLER + 1;
    }

    @Override
    public void prepare(Site site, Ports ports) throws IOException, InterruptedException {
        prepare(site, id -> ports.address(id, CLIENT), id -> ports.address(id, CONTROLLER));
    }

    /** Configures and formats the nodes, given the addresses of their client and controller listeners by id. */
    public void prepare(Site site, IntFunction<String> client, IntFunction<String> controller)
            throws IOException, InterruptedException {
        String cluster = clusterId(UUID.randomUUID());
        List<Process> formatting = new ArrayList<>();
        for (int id = 1; id <= Site.BROKERS; id++) {
            Path config = config(site, id);
            PropertiesFile.write(config, settings(site, client.apply(id), controller, id));
            List<String> command = new ArrayList<>(List.of(site.java(), "-Xmx256m", "-XX:TieredStopAtLevel=1"));
            command.addAll(classPath(site));
            command.addAll(
                    List.of("kafka.tools.StorageTool", "format", "--cluster-id=" + cluster, "-c", config.toString()));
            formatting.add(new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(site.broker(id).resolve("format.log").toFile())
                    .start());
        }
        for (Process process : formatting) {
            if (process.waitFor() != 0) {
                throw new IOException("Kafka's storage was not formatted; see format.log in " + site.folder());
            }
        }
    }

    /** Sixteen bytes in the form that Kafka wants for ids. */
    static String clusterId(UUID id) {
        byte[] bytes = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static Map<String, String> settings(Site site, String client, IntFunction<String> controller, int id) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("process.roles", "broker,controller");
        settings.put("node.id", Integer.toString(id));
        settings.put(
                "controller.quorum.voters",
                IntStream.rangeClosed(1, Site.BROKERS)
                        .mapToObj(voter -> voter + "@" + controller.apply(voter))
                        .collect(Collectors.joining(",")));
        settings.put("listeners", "PLAINTEXT://" + client + ",CONTROLLER://" + controller.apply(id));
        settings.put("advertised.listeners", "PLAINTEXT://" + client);
        settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("log.dirs", site.broker(id).resolve("data").toString());
        settings.put("auto.create.topics.enable", "false");
        settings.put("default.replication.factor", "3");
        settings.put("min.insync.replicas", "2");
        settings.put("group.share.max.size", "1000");
        settings.put("group.share.partition.max.record.locks", "10000");
        settings.put("group.share.max.partition.max.record.locks", "10000");
        settings.put("add.partitions.to.txn.retry.backoff.ms", "2");
        settings.put("socket.send.buffer.bytes", "-1");
        settings.put("socket.receive.buffer.bytes", "-1");
        settings.put("replica.socket.receive.buffer.bytes", "-1");
        settings.put("log.segment.delete.delay.ms", "1000");
        settings.put("log.retention.check.interval.ms", "30000");
        return settings;
    }

    @Override
    public void addListener(Site site, int id, String bind, String advertised) throws IOException {
        Map<String, String> additions = Map.of(
                "listeners", ",EXTERNAL://" + bind,
                "advertised.listeners", ",EXTERNAL://" + advertised,
                "listener.security.protocol.map", ",EXTERNAL:PLAINTEXT");
        Files.write(
                config(site, id),
                Files.readAllLines(config(site, id)).stream()
                        .map(line -> line + additions.getOrDefault(line.split("=", 2)[0], ""))
                        .toList());
    }

    @Override
    public List<String> broker(Site site, int id) {
        List<String> command = new ArrayList<>();
        command.add(site.java());
        command.addAll(site.heapOptions(List.of("-Xms1g", "-Xmx1g")));
        command.addAll(site.compilerOptions());
        command.addAll(START_SCRIPT_OPTIONS);
        command.addAll(classPath(site));
        command.add("kafka.Kafka");
        command.add(config(site, id).toString());
        return command;
    }

    static Path config(Site site, int id) {
        return site.broker(id).resolve("server.properties");
    }

    private static List<String> classPath(Site site) {
        return List.of("-cp", jars(site));
    }

    private static String jars(Site site) {
        return site.modules().resolve("benchmarks/kafka/target/kafka") + "/*";
    }

    /** With the client library and its libraries as released. */
    @Override
    public List<String> load(Site site) {
        return List.of(
                "-cp",
                site.modules().resolve("benchmarks/core/target/classes") + ":"
                        + site.modules().resolve("benchmarks/kafka/target/classes") + ":" + jars(site),
                "io.thalweg.benchmark.kafka.KafkaLoad");
    }
}
