package io.thalweg.benchmark.cloud;

import io.thalweg.benchmark.cluster.Cluster;
import io.thalweg.benchmark.cluster.Site;
import io.thalweg.benchmark.cluster.SystemUnderTest;
import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.report.Results;
import io.thalweg.benchmark.report.Results.Note;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Starts a cluster, and runs a {@link CloudJob} as its client. The process must run under {@code volume.sh}, in its own
 * network namespace. A failed try ends the job, because it leaves the cluster in an unknown state.
 */
public final class CloudProcess {
    private final CloudJob job;
    private final String title;
    private final Results results;
    private final CloudBrokers brokers;
    private final Topics topics;
    private final Driver liveDriver;
    private final DistanceRuns distance;
    private @Nullable HistoryRuns history;

    private CloudProcess(
            CloudJob job, String title, CloudBrokers brokers, Topics topics, Driver liveDriver, DistanceRuns distance)
            throws IOException {
        this.job = job;
        this.title = title;
        this.results = new Results(job.results());
        this.brokers = brokers;
        this.topics = topics;
        this.liveDriver = liveDriver;
        this.distance = distance;
    }

    /** Runs the job and exits. */
    public static void run(CloudJob job, SystemUnderTest system, Function<String, Driver> connect) {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        Path bed = Path.of(Objects.requireNonNull(System.getenv("BED"), "volume.sh sets BED"));
        Site site = job.site();
        Site mirrored = new Site(site.home(), bed.resolve("source"), site.javaHome(), site.heap(), false);
        DelayedLink link = new DelayedLink();
        CloudBrokers brokers = new CloudBrokers(system.brokers(), bed, link);
        log(system.title() + " starts; its logs are in " + site.folder());
        try (link;
                Cluster cluster = Cluster.start(brokers, site);
                Driver driver = connect.apply(cluster.bootstrap(0));
                Driver liveDriver = connect.apply(cluster.bootstrap(0))) {
            driver.awaitBrokers(Site.BROKERS);
            Topics topics = new Topics(driver, system.ownDurability());
            try (DistanceRuns distance =
                    new DistanceRuns(mirrored, topics, link, brokers.distantBootstrap(), connect)) {
                new CloudProcess(job, system.title(), brokers, topics, liveDriver, distance).runAll(bed, cluster);
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            e.printStackTrace(System.out);
            System.exit(1);
        }
        System.exit(0);
    }

    private void runAll(Path bed, Cluster cluster) throws IOException, InterruptedException {
        if (!results.has(Note.DISK)) {
            results.note(Note.DISK, Files.readString(bed.resolve("measured")));
        }
        for (CloudScenario scenario : job.scenarios()) {
            brokers.throttle(scenario.needsHistory() || scenario.collects());
            for (int attempt = 1; attempt <= job.tries(); attempt++) {
                if (!results.has(title, attempt, scenario.id())) {
                    runTry(scenario, attempt, cluster);
                }
            }
        }
    }

    private void runTry(CloudScenario scenario, int attempt, Cluster cluster) throws IOException, InterruptedException {
        try {
            Map<Metric, Double> figures = new EnumMap<>(measure(scenario, attempt));
            // A demotion lasts for at least 30 s, which is longer than a try.
            figures.merge(Metric.DEMOTED_BROKERS, (double) topics.driver().demotedBrokers(), Math::max);
            if (cluster.hasCrashed()) {
                throw new IOException("a broker has crashed");
            }
            results.add(title, attempt, scenario.id(), figures);
            log(title + " " + scenario.id() + ", try " + attempt + ": "
                    + figures.entrySet().stream()
                            .map(each -> String.format(
                                    Locale.ROOT, "%s %.2f", each.getKey().title(), each.getValue()))
                            .collect(Collectors.joining("; ")));
        } catch (IOException | RuntimeException e) {
            String cause = cluster.hasCrashed()
                    ? "a broker has crashed or exceeded its memory limit"
                    : String.valueOf(e.getMessage()).split("[:;\n]", 2)[0];
            results.missing(title, scenario.id(), Results.Gap.FAILED, cause);
            throw new IOException(scenario.id() + " failed: " + cause, e);
        }
    }

    private Map<Metric, Double> measure(CloudScenario scenario, int attempt) throws IOException, InterruptedException {
        int seconds = job.seconds();
        int half = Math.max(1, seconds / 2);
        return switch (scenario) {
            case COLD_QUIET -> history().quietPartition(attempt, seconds);
            case COLD_FIRST -> history().firstRecord();
            case COLD_TOPIC -> history().busyTopic(seconds);
            case COLD_PARTITION -> history().busyPartition(attempt, seconds);
            case LIVE_ALONE -> history().liveAlone(seconds);
            case LIVE_QUIET -> history().liveBesideQuiet(seconds);
            case LIVE_BUSY -> history().liveBesideBusy(seconds);
            case REBUILD -> history().rebuild(seconds);
            case CONSUME_1MS -> distance.consume(1, half);
            case CONSUME_50MS -> distance.consume(50, half);
            case PRODUCE_1MS -> distance.produce(1, half);
            case PRODUCE_50MS -> distance.produce(50, half);
            case MIRROR_1MS -> distance.mirror(1, half);
            case MIRROR_50MS -> distance.mirror(50, half);
            case COLLECT_MIXED -> CollectorRun.MIXED.run(topics, brokers.volume(1), seconds);
            case COLLECT_SMALL -> CollectorRun.SMALL.run(topics, brokers.volume(1), seconds);
            case COLLECT_COMPACTED -> CollectorRun.COMPACTED.run(topics, brokers.volume(1), seconds);
        };
    }

    private HistoryRuns history() throws IOException, InterruptedException {
        if (history == null) {
            Volume volume = brokers.volume(1);
            history = new HistoryRuns(topics, liveDriver, volume, job.historyBytes());
            log("writing " + job.historyBytes() / 1_000_000 + " MB");
            brokers.throttle(true);
            history.fill();
            // The collector needs two passes to notice that the writes have ended.
            TimeUnit.SECONDS.sleep(2L * job.pauseSeconds());
            brokers.throttle(false);
            history.fillWithNewerData();
            String cache = String.format(
                    Locale.ROOT,
                    "After the write, %s had %,d MB of page cache.",
                    title,
                    volume.cachedBytes() / 1_000_000);
            log(cache);
            results.note(Note.METHOD, cache);
            TimeUnit.SECONDS.sleep(job.pauseSeconds());
            brokers.throttle(true);
            history.warmUp(job.site().lasting() ? 10 : 2);
        }
        return history;
    }

    static void log(String text) {
        System.out.println(LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.SECONDS) + " " + text);
    }
}
