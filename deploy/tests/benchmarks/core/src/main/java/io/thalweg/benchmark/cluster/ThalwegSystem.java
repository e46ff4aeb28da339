package io.thalweg.benchmark.cluster;

import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.load.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Thalweg with its own client. The brokers are started by the launcher, and also have a Kafka port. */
public final class ThalwegSystem implements SystemUnderTest, BrokerSetup {
    private static final int CLIENT = 0;
    private static final int PEER = 1;
    private static final int RAFT = 2;
    private static final int HTTP = 3;

    static final int KAFKA = 4;

    private final String title;
    private final Variant variant;

    /** This checkout with its defaults. */
    public ThalwegSystem() {
        this("Thalweg", Variant.DEFAULT);
    }

    public ThalwegSystem(String title, Variant variant) {
        this.title = title;
        this.variant = variant;
    }

    @Override
    public String title() {
        return title;
    }

    @Override
    public List<String> notes() {
        List<String> notes = new ArrayList<>(List.of("Thalweg syncs a record to disk before it acknowledges it."));
        variant.version().ifPresent(version -> notes.add(title + " is Thalweg " + version + ", with its own clients."));
        return notes;
    }

    @Override
    public Durability ownDurability() {
        return Durability.FSYNC;
    }

    @Override
    public BrokerSetup brokers() {
        return this;
    }

    @Override
    public int portsPerBroker() {
        return KAFKA + 1;
    }

    @Override
    public void prepare(Site site, Ports ports) throws IOException {
        configure(site, ports, id -> Map.of("listener.kafka.bind", ports.address(id, KAFKA)));
    }

    /** Writes the configuration of each broker, with further settings by its id, which win. */
    void configure(Site site, Ports ports, IntFunction<Map<String, String>> further) throws IOException {
        String cluster = UUID.randomUUID().toString();
        String voters = IntStream.rangeClosed(1, Site.BROKERS)
                .mapToObj(id -> id + "@" + ports.address(id, PEER) + ":" + ports.number(id, RAFT))
                .collect(Collectors.joining(","));
        for (int id = 1; id <= Site.BROKERS; id++) {
            Map<String, String> settings = new LinkedHashMap<>();
            settings.put("cluster.id", cluster);
            settings.put("broker.id", Integer.toString(id));
            settings.put("data.dir", site.broker(id).resolve("data").toString());
            settings.put("metadata.voters", voters);
            settings.put("listener.client.bind", ports.address(id, CLIENT));
            settings.put("listener.peer.bind", ports.address(id, PEER));
            settings.put("listener.raft.bind", ports.address(id, RAFT));
            settings.put("http.bind", ports.address(id, HTTP));
            settings.putAll(further.apply(id));
            settings.putAll(variant.settings());
            PropertiesFile.write(site.broker(id).resolve("broker.properties"), settings);
        }
    }

    @Override
    public void addListener(Site site, int id, String bind, String advertised) throws IOException {
        Files.write(
                site.broker(id).resolve("broker.properties"),
                List.of("listener.external.bind=" + bind, "listener.external.advertised=" + advertised),
                StandardOpenOption.APPEND);
    }

    @Override
    public List<String> broker(Site site, int id) {
        List<String> options = new ArrayList<>(site.heapOptions(List.of()));
        options.addAll(variant.jvmOptions());
        List<String> command = new ArrayList<>();
        command.add("env");
        command.add("THALWEG_JAVA_HOME=" + site.javaHome());
        command.add("THALWEG_JAVA_OPTS=" + String.join(" ", options));
        command.add("THALWEG_COMPILER=" + (site.isQuick() ? "quick" : "full"));
        command.add(variant.launcher(site).toString());
        command.add("server");
        command.add("--config");
        command.add(site.broker(id).resolve("broker.properties").toString());
        return command;
    }

    @Override
    public Programs programs(Site site, String otherBootstrap) {
        return variant.programs(site, otherBootstrap);
    }

    @Override
    public List<String> load(Site site) {
        return List.of("-cp", variant.loadClassPath(site), "io.thalweg.benchmark.thalweg.ThalwegLoad");
    }
}
