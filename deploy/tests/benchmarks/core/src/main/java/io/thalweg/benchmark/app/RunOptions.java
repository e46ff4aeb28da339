package io.thalweg.benchmark.app;

import io.thalweg.benchmark.cluster.Fleet;
import io.thalweg.benchmark.cluster.KafkaSystem;
import io.thalweg.benchmark.cluster.Site;
import io.thalweg.benchmark.cluster.SystemUnderTest;
import io.thalweg.benchmark.cluster.ThalwegSystem;
import io.thalweg.benchmark.cluster.Variant;
import io.thalweg.benchmark.load.Disk;
import io.thalweg.benchmark.load.DiskRate;
import io.thalweg.benchmark.plan.Catalogue;
import io.thalweg.benchmark.plan.Step;
import io.thalweg.benchmark.plan.Timing;
import io.thalweg.benchmark.report.Machine;
import io.thalweg.benchmark.report.Results;
import io.thalweg.benchmark.report.Results.Note;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that all commands share, and the run that they describe. */
final class RunOptions {
    /** Thalweg sorts its last tables in the second pass after a write, and passes are 30 s apart. */
    private static final Timing FULL = new Timing(60, 2, 5, 64);

    private static final Timing QUICK = new Timing(3, 1, 3, 0);
    private static final int DEFAULT_TRIES = 3;

    @Option(
            names = "--scenarios",
            paramLabel = "S",
            split = ",",
            scope = ScopeType.INHERIT,
            description = "only these, by name or section; * matches any characters")
    private List<String> scenarios = List.of();

    @Option(
            names = "--tries",
            paramLabel = "N",
            scope = ScopeType.INHERIT,
            description = "measurements of each scenario (default: 3, quick: 1)")
    private @Nullable Integer tries;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            scope = ScopeType.INHERIT,
            description = "duration of each measurement (default: 5, quick: 3)")
    private @Nullable Integer seconds;

    @Option(
            names = "--lead-in",
            paramLabel = "N",
            scope = ScopeType.INHERIT,
            description = "seconds of load before each measurement (default: 2, quick: 1)")
    private @Nullable Integer leadIn;

    @Option(
            names = "--rest",
            paramLabel = "N",
            scope = ScopeType.INHERIT,
            description = "seconds after each saturated write in which the store's deferred work is counted"
                    + " (default: 64, quick, interfaces and regression: 0)")
    private @Nullable Integer rest;

    @Option(
            names = "--warmup",
            paramLabel = "N",
            scope = ScopeType.INHERIT,
            description =
                    "limit in seconds of each warm-up, which ends when the rate is steady (default: 60, quick: 3)")
    private @Nullable Integer warmUp;

    @Option(
            names = "--quick",
            scope = ScopeType.INHERIT,
            description = "one short try with little data, for a rough comparison")
    private boolean quick;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            scope = ScopeType.INHERIT,
            description = "after N minutes, skip all remaining measurements except failover (default: no limit)")
    private double minutes = Double.POSITIVE_INFINITY;

    @Option(
            names = "--java",
            paramLabel = "DIR",
            split = ",",
            scope = ScopeType.INHERIT,
            description = "homes of the JDKs to run with (default: that of this process)")
    private List<Path> javaHomes = List.of(Path.of(System.getProperty("java.home")));

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            scope = ScopeType.INHERIT,
            description = "heap of each broker, or 'default' for that of each system's start script"
                    + " (default: 1g, cloud: default)")
    private @Nullable String heap;

    @Option(
            names = "--results",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description =
                    "where figures are stored; measurements that it already has are skipped (default: a new file)")
    private @Nullable Path resultsFile;

    @Option(
            names = "--work",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "where brokers keep their data (default: the temporary directory)")
    private Path work = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--keep", scope = ScopeType.INHERIT, description = "keep the directories of the brokers")
    private boolean keep;

    @Option(
            names = "--release",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "the build of the system 'release' (default: run.sh builds the latest release)")
    private @Nullable Path release;

    @Option(names = "--home", paramLabel = "DIR", required = true, description = "root of the checkout")
    private Path home = Path.of(".");

    @Option(names = "--kafka", paramLabel = "V", required = true, description = "version of the Kafka jars")
    private String kafka = "";

    private @Nullable Path directory;

    Path home() {
        return home.toAbsolutePath().normalize();
    }

    KafkaSystem kafka() {
        return new KafkaSystem(kafka);
    }

    ThalwegSystem release() {
        if (release == null) {
            throw new IllegalArgumentException("a comparison with a release needs --release");
        }
        return new ThalwegSystem("Release", Variant.release(release));
    }

    Catalogue catalogue() {
        return new Catalogue(quick);
    }

    /** Returns the selected scenarios, or the defaults if none were selected. */
    List<String> scenarios(List<String> defaults) {
        return scenarios.isEmpty() ? defaults : scenarios;
    }

    /** Leaves out the rests after writes, unless {@code --rest} was given. */
    void defaultToNoRest() {
        rest = rest == null ? 0 : rest;
    }

    void requireOneJdk() {
        if (javaHomes.size() > 1) {
            throw new IllegalArgumentException("this command accepts only one JDK in --java");
        }
    }

    int tries() {
        return atLeast(1, "--tries", tries, quick ? 1 : DEFAULT_TRIES);
    }

    Timing timing() {
        Timing defaults = quick ? QUICK : FULL;
        return new Timing(
                atLeast(0, "--warmup", warmUp, defaults.warmUp()),
                atLeast(0, "--lead-in", leadIn, defaults.leadIn()),
                atLeast(1, "--seconds", seconds, defaults.seconds()),
                atLeast(0, "--rest", rest, defaults.rest()));
    }

    static int atLeast(int minimum, String option, @Nullable Integer value, int defaultValue) {
        if (value != null && value < minimum) {
            throw new IllegalArgumentException(option + " must be at least " + minimum);
        }
        return value == null ? defaultValue : value;
    }

    /** Returns the site of brokers with a memory limit, whose start scripts choose the heap by default. */
    Site limitedSite() throws IOException {
        requireOneJdk();
        return new Site(home(), directory(), javaHomes.get(0), heap == null ? Site.DEFAULT_HEAP : heap, !quick);
    }

    boolean isLate(long beganNanos) {
        return (System.nanoTime() - beganNanos) / 60e9 > minutes;
    }

    Path resultsFile() throws IOException {
        return resultsFile != null ? resultsFile : directory().resolve("results.tsv");
    }

    /** Opens the results of an earlier run, or starts new ones. */
    Results results() throws IOException {
        Path file = resultsFile();
        System.out.println("results in " + file);
        return new Results(file);
    }

    /** Opens the results of an earlier run. */
    Results existingResults() throws IOException {
        if (resultsFile == null || !Files.exists(resultsFile)) {
            throw new IllegalArgumentException("--no-run needs --results with the file of an earlier run");
        }
        return new Results(resultsFile);
    }

    private Path directory() throws IOException {
        if (directory == null) {
            // createDirectories rejects a link to a directory.
            if (!Files.isDirectory(work)) {
                Files.createDirectories(work);
            }
            directory = Files.createTempDirectory(work.toAbsolutePath(), "thalweg-benchmark-");
        }
        return directory;
    }

    /** Measures the disk, and then runs the plan with each JDK. Returns whether no step failed. */
    boolean run(List<Step> plan, Results results) throws IOException, InterruptedException {
        long began = System.nanoTime();
        Timing timing = timing();
        List<SystemUnderTest> systems =
                plan.stream().map(Step::system).distinct().toList();
        if (systems.isEmpty()) {
            throw new IllegalArgumentException("none of these systems can run these scenarios");
        }
        boolean succeeded = true;
        for (Path javaHome : javaHomes) {
            Site site = new Site(home(), directory(), javaHome, heap == null ? "1g" : heap, !quick);
            for (String note : MethodNotes.of(site, timing, systems)) {
                results.note(Note.METHOD, note);
            }
            results.note(Note.MACHINE, Machine.describe(home(), javaHome, LocalDate.now(ZoneOffset.UTC)));
            measureDisk(results, timing);
            String suffix = javaHomes.size() > 1 ? ", JDK " + Machine.jdk(javaHome) : "";
            try (Fleet fleet = new Fleet(site, keep)) {
                succeeded &= new Runner(fleet, catalogue(), timing, results, suffix).run(plan, () -> isLate(began));
            }
        }
        return succeeded;
    }

    private void measureDisk(Results results, Timing timing) throws IOException, InterruptedException {
        if (!results.has(Note.DISK)) {
            Disk.sync();
            double rate = DiskRate.measure(directory(), Duration.ofSeconds(timing.seconds()));
            String text = String.format(
                    Locale.ROOT,
                    "In a short test before the run, the disk took %,.0f MB/s of sequential, synced writes, which"
                            + " equals %,.0f records/s with three replicas. One sync of 4 KiB took %.2f ms (median).",
                    rate,
                    Math.floor(rate / Site.BROKERS) * 1_000,
                    DiskRate.syncMillis(directory()));
            Runner.log(text);
            results.note(Note.DISK, text);
        }
    }
}
