package io.thalweg.system.availability;

import io.thalweg.benchmark.cluster.KafkaSystem;
import io.thalweg.benchmark.cluster.Site;
import io.thalweg.benchmark.report.PageSection;
import io.thalweg.system.chaos.Folders;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.disk.Shim;
import io.thalweg.system.chaos.network.NetworkKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures Thalweg and Kafka with one sick broker. */
@Command(
        name = "availability.sh sick",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Write latency while one broker is sick. Needs Linux, root, ip, nft and cc.")
final class SickCommand implements Callable<Integer> {
    enum Product {
        THALWEG,
        KAFKA,
        /** With {@code flush.messages=1}. */
        KAFKA_FSYNC
    }

    @Option(names = "--systems", paramLabel = "S", split = ",", description = "${COMPLETION-CANDIDATES}")
    private List<Product> systems = List.of(Product.THALWEG, Product.KAFKA);

    @Option(names = "--situations", paramLabel = "S", split = ",", description = "only these")
    private List<Situation> situations = List.of(Situation.values());

    @Option(names = "--tries", paramLabel = "N", description = "per situation; 0 only reports earlier results")
    private int tries = 3;

    @Option(names = "--saturation", paramLabel = "N", description = "also saturate Thalweg for N minutes")
    private int saturationMinutes;

    @Option(names = "--warmup", paramLabel = "N", description = "seconds of load before the first fault")
    private int warmUpSeconds = 15;

    @Option(names = "--limit", paramLabel = "N", description = "seconds after which a write counts as a timeout")
    private int limitSeconds = 45;

    @Option(names = "--results", paramLabel = "FILE", description = "append to this file, and report all of it")
    private @Nullable Path resultFile;

    @Option(names = "--note", paramLabel = "TEXT", description = "a remark for the page, such as other load")
    private List<String> notes = List.of();

    @Option(names = "--report", paramLabel = "FILE", description = "the page whose section is rewritten")
    private @Nullable Path report;

    @Option(names = "--keep", description = "keep the directories of the brokers, with their logs")
    private boolean keep;

    @Option(names = "--home", required = true, hidden = true)
    private Path home = Path.of(".");

    @Option(names = "--kafka", required = true, hidden = true)
    private String kafkaVersion = "";

    private SickCommand() {}

    public static void main(String[] args) {
        System.exit(new CommandLine(new SickCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path file = resultFile != null ? resultFile : Files.createTempFile("thalweg-availability-", ".tsv");
        System.out.println("results in " + file);
        for (Product system : systems) {
            if (tries > 0 || (saturationMinutes > 0 && system == Product.THALWEG)) {
                measure(system, new SickResults(file, title(system)));
            }
        }
        SickResults results = new SickResults(file, "");
        notes.forEach(results::addNote);
        String section = results.section();
        System.out.println(section);
        if (report != null) {
            PageSection.write(report, section);
        }
        return 0;
    }

    private String title(Product system) {
        return switch (system) {
            case THALWEG -> "Thalweg";
            case KAFKA -> "Kafka " + kafkaVersion;
            case KAFKA_FSYNC -> "Kafka " + kafkaVersion + ", `flush.messages=1`";
        };
    }

    private void measure(Product system, SickResults results) throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("thalweg-availability-");
        System.out.println("brokers in " + folder);
        Shim shim = Shim.compile(folder.resolve("shim"))
                .filter(compiled -> NetworkKind.NAMESPACES.isPossible())
                .orElseThrow(() -> new IllegalStateException("This measurement needs Linux, root, ip and cc."));
        if (tries > 0) {
            results.addNote("*Timeout* means no acknowledgement within " + limitSeconds + " s; the fault then ends.");
        }
        results.addNote(Place.of(home));
        Duration limit = Duration.ofSeconds(limitSeconds);
        try (BrokerSet brokers =
                        BrokerSet.of(home, folder, BrokerSet.DEFAULT_TIMING, BrokerSet.SIZE, NetworkKind.NAMESPACES);
                MeasuredCluster cluster = start(system, brokers.onDisks(shim.withoutRecording()), folder);
                TimedLoad load = new TimedLoad(cluster)) {
            load.percentile(100, warmUpSeconds, warmUpSeconds + 1, limit);
            SickRun run = new SickRun(brokers, cluster, load, limit, results);
            for (int round = 0; round < tries; round++) {
                situations.forEach(run::measure);
            }
            if (saturationMinutes > 0 && cluster instanceof MeasuredThalweg thalweg) {
                run.saturate(thalweg, saturationMinutes);
            }
        }
        if (!keep) {
            Folders.delete(folder);
        }
    }

    private MeasuredCluster start(Product system, BrokerSet brokers, Path folder)
            throws IOException, InterruptedException {
        if (system == Product.THALWEG) {
            return new MeasuredThalweg(brokers);
        }
        Site site = new Site(home, folder, Path.of(System.getProperty("java.home")), Site.DEFAULT_HEAP, false);
        Map<String, String> topicSettings = system == Product.KAFKA_FSYNC ? Map.of("flush.messages", "1") : Map.of();
        return new MeasuredKafka(brokers, new KafkaSystem(kafkaVersion), site, topicSettings);
    }
}
