package io.thalweg.benchmark.app;

import io.thalweg.benchmark.cloud.CloudJob;
import io.thalweg.benchmark.cloud.CloudScenario;
import io.thalweg.benchmark.cluster.Site;
import io.thalweg.benchmark.cluster.SystemUnderTest;
import io.thalweg.benchmark.cluster.ThalwegSystem;
import io.thalweg.benchmark.report.CloudPage;
import io.thalweg.benchmark.report.Machine;
import io.thalweg.benchmark.report.Results;
import io.thalweg.benchmark.report.Results.Note;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Runs each cluster in a process of its own under {@code volume.sh}, and reports the figures. */
@Command(
        name = "cloud",
        mixinStandardHelpOptions = true,
        description = {
            "Compare Thalweg with Kafka on cloud volumes, with a memory limit, and over distant links.",
            "Scenarios: cold-{quiet,first,topic,partition}, live-alone, live-quiet, live-busy, rebuild,"
                    + " {consume,produce,mirror}-{1,50}ms, collect-{mixed,small,compacted}.",
            "--lead-in, --warmup and --keep have no effect."
        })
final class CloudCommand implements Callable<Integer> {
    @ParentCommand
    private @Nullable BenchmarkCommand parent;

    @Option(names = "--systems", paramLabel = "S", split = ",", description = "thalweg, kafka or both (default)")
    private List<String> systems = List.of("thalweg", "kafka");

    @Option(
            names = "--memory",
            paramLabel = "MIB",
            description = "limit of each broker, including its page cache (default: 1536)")
    private int memoryMib = 1_536;

    @Option(
            names = "--data",
            paramLabel = "MIB",
            description = "old data on the first broker (default: ten times --memory, quick: 1024)")
    private @Nullable Integer dataMib;

    @Option(
            names = "--settle",
            paramLabel = "N",
            description = "seconds for Thalweg's collector after that write (default: 35)")
    private int pauseSeconds = 35;

    @Option(names = "--collect-seconds", paramLabel = "N", description = "duration of collect-* (default: 90)")
    private int collectSeconds = 90;

    @Option(names = "--collect-tries", paramLabel = "N", description = "tries of collect-* (default: 1)")
    private int collectTries = 1;

    @Option(names = "--report", paramLabel = "FILE", description = "the page to update, with its chart (default: none)")
    private @Nullable Path report;

    @Option(names = "--no-run", description = "only report the figures in --results")
    private boolean noRun;

    private final long beganNanos = System.nanoTime();
    private int clusters;
    private volatile boolean stopped;

    @Override
    public Integer call() throws IOException, InterruptedException {
        boolean succeeded = noRun || measure();
        CloudPage page =
                new CloudPage(noRun ? options().existingResults() : options().results());
        System.out.println("\n" + page.tables());
        if (report != null) {
            page.write(report);
        }
        return succeeded ? 0 : 1;
    }

    private RunOptions options() {
        return Objects.requireNonNull(parent).options;
    }

    private boolean measure() throws IOException, InterruptedException {
        if (memoryMib < 1 || pauseSeconds < 0 || collectSeconds < 1 || collectTries < 1) {
            throw new IllegalArgumentException("--memory and --collect-* must be positive, and --settle at least 0");
        }
        List<CloudScenario> chosen = options().scenarios(List.of("*")).stream()
                .flatMap(pattern -> CloudScenario.matching(pattern).stream())
                .distinct()
                .sorted()
                .toList();
        List<SystemUnderTest> measured =
                systems.stream().distinct().map(this::system).toList();
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop));
        boolean succeeded = true;
        for (SystemUnderTest system : measured) {
            List<CloudScenario> shared = chosen.stream()
                    .filter(each -> !each.collects() && (system instanceof ThalwegSystem || !each.isThalwegOnly()))
                    .toList();
            succeeded &=
                    run(system, shared, options().tries(), options().timing().seconds());
        }
        for (CloudScenario scenario : chosen) {
            boolean goesOn = scenario.collects() && systems.contains("thalweg");
            for (int attempt = 1; goesOn && attempt <= collectTries; attempt++) {
                goesOn = run(new ThalwegSystem(), List.of(scenario), attempt, collectSeconds);
                succeeded &= goesOn;
            }
        }
        return succeeded;
    }

    /** Waits until the volumes are removed. */
    private void stop() {
        stopped = true;
        ProcessHandle.current().children().forEach(child -> {
            child.destroy();
            child.onExit().join();
        });
    }

    private SystemUnderTest system(String name) {
        return switch (name) {
            case "thalweg" -> new ThalwegSystem();
            case "kafka" -> options().kafka();
            default -> throw new IllegalArgumentException("unknown system " + name + "; use thalweg or kafka");
        };
    }

    /** Runs the missing tries on a new cluster, and returns whether none failed. */
    private boolean run(SystemUnderTest system, List<CloudScenario> scenarios, int tries, int seconds)
            throws IOException, InterruptedException {
        Path file = options().resultsFile();
        Results results = new Results(file);
        if (options().isLate(beganNanos)
                || scenarios.stream().allMatch(each -> results.has(system.title(), tries, each.id()))) {
            return true;
        }
        Site site = options().limitedSite().in("cluster-" + ++clusters);
        long bytes = (long) RunOptions.atLeast(16, "--data", dataMib, site.lasting() ? 10 * memoryMib : 1_024) << 20;
        describe(results, site, bytes);
        boolean ours = system instanceof ThalwegSystem;
        // Room for the old data and its copies, or for the sizing formula.
        long gigabytes = (bytes >> 30) * 3 / 2 + 8 + seconds / 100;
        List<String> command = new ArrayList<>(
                List.of(site.home().resolve("deploy/benchmark/volume.sh").toString()));
        command.addAll(List.of("--count", "" + Site.BROKERS, "--size", "" + gigabytes, "--memory", "" + memoryMib));
        command.addAll(List.of("unshare", "--net", "sh", "-c", "ip link set lo up && exec \"$@\"", "sh"));
        command.addAll(List.of(site.java(), "-Xms1g", "-Xmx1g", "-XX:+UseG1GC", "-XX:+AlwaysPreTouch"));
        command.addAll(site.compilerOptions());
        command.addAll(system.load(site).subList(0, 2));
        command.add("io.thalweg.benchmark." + (ours ? "thalweg.ThalwegCloudLoad" : "kafka.KafkaCloudLoad"));
        command.addAll(new CloudJob(
                        site,
                        options().kafka().version(),
                        file,
                        scenarios,
                        tries,
                        seconds,
                        bytes,
                        ours ? pauseSeconds : 0)
                .arguments());
        ProcessBuilder process = new ProcessBuilder(command).inheritIO();
        process.environment()
                .put("TMPDIR", Files.createDirectories(site.folder()).toString());
        int status = process.start().waitFor();
        if (stopped) {
            throw new InterruptedException("stopped; repeat the command with --results " + file + " to resume");
        }
        return status == 0;
    }

    private void describe(Results results, Site site, long bytes) throws IOException, InterruptedException {
        results.note(Note.MACHINE, Machine.describe(site.home(), site.javaHome(), LocalDate.now(ZoneOffset.UTC)));
        results.note(
                Note.METHOD,
                String.format(
                        Locale.ROOT,
                        "Each broker of Thalweg and of Apache Kafka %s has a memory limit of %,d MiB,"
                                + " and its %s heap. The first broker stores %.1f GB, which is %.1f times the whole"
                                + " limit. Thalweg's collector then has %d s before the first read.",
                        options().kafka().version(),
                        memoryMib,
                        site.heap(),
                        bytes / 1e9,
                        (double) (bytes >> 20) / memoryMib,
                        pauseSeconds));
        int seconds = options().timing().seconds();
        results.note(
                Note.METHOD,
                String.format(
                        Locale.ROOT,
                        "A try lasts %d s, or until its data ends. It lasts %d s over a distant link,"
                                + " and %d s for the collector.",
                        seconds,
                        Math.max(1, seconds / 2),
                        collectSeconds));
    }
}
