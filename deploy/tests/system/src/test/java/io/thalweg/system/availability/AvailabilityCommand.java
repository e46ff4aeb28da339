package io.thalweg.system.availability;

import io.thalweg.benchmark.report.PageSection;
import io.thalweg.cli.option.DurationConverter;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.system.chaos.Folders;
import io.thalweg.system.chaos.network.NetworkKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Strikes each fault several times and writes down what it cost. */
@Command(
        name = "availability",
        mixinStandardHelpOptions = true,
        description = "How long partitions take no writes when brokers fail, leave and come back.",
        footer = "For slow disks, pauses and packet loss, see: availability.sh sick --help")
final class AvailabilityCommand implements Callable<Integer> {
    private static final int PARTITIONS = 12;
    private static final int RATE = 1_000;

    @Option(names = "--tries", paramLabel = "N", defaultValue = "10", description = "per fault (default: 10)")
    private int tries;

    @Option(names = "--faults", paramLabel = "F", split = ",", description = "only these: ${COMPLETION-CANDIDATES}")
    private List<Fault> faults = List.of(Fault.values());

    @Option(
            names = "--session",
            paramLabel = "T",
            converter = DurationConverter.class,
            description = "session timeout of the brokers (default: 2s, theirs)")
    private Duration session = Scene.DEFAULT_SESSION;

    @Option(
            names = "--warmup",
            paramLabel = "N",
            defaultValue = "60",
            description = "seconds of load before the first fault (default: 60)")
    private int warmUpSeconds = 60;

    @Option(
            names = "--log-gb",
            paramLabel = "N",
            description = "also restart a broker with a log of N GB after kill -9")
    private int logGigabytes;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "the page whose section Availability is rewritten (default: none)")
    private @Nullable Path report;

    @Option(names = "--keep", description = "leave the folders of the brokers, with their logs")
    private boolean keep;

    @Option(names = "--home", paramLabel = "DIR", required = true, description = "root of the checkout")
    private Path home = Path.of(".");

    private AvailabilityCommand() {}

    /** Runs it and exits. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new AvailabilityCommand()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Report all = new Report();
        ReportPage page = new ReportPage(warmUpSeconds);
        for (int size : faults.stream().mapToInt(Fault::brokers).distinct().toArray()) {
            List<Fault> these =
                    faults.stream().filter(fault -> fault.brokers() == size).toList();
            inFolder(folder -> strike(folder, size, these, all, page));
        }
        if (logGigabytes > 0) {
            inFolder(folder -> page.restart(new LogRestart(home, folder, session, logGigabytes).run(tries)));
        }
        String text = page.text(all, NetworkKind.best().description(), Place.of(home));
        System.out.println(text);
        Path file = report;
        if (file != null) {
            PageSection.write(file, text);
        }
        return 0;
    }

    /** Something that needs a folder for its brokers. */
    private interface Measurement {
        void run(Path folder) throws IOException, InterruptedException;
    }

    /** The folder also stays when the measurement fails, for its logs. */
    private void inFolder(Measurement measurement) throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("thalweg-availability-");
        System.out.println("brokers in " + folder);
        measurement.run(folder);
        if (!keep) {
            Folders.delete(folder);
        }
    }

    private void calm(FaultRun run, int size, ReportPage page) throws InterruptedException {
        double cold = run.calm();
        run.warmUp(Duration.ofSeconds(warmUpSeconds));
        page.calm(size, cold, run.calm());
    }

    private void strike(Path folder, int size, List<Fault> these, Report all, ReportPage page)
            throws InterruptedException {
        NewTopic topic = NewTopic.named(Scene.TOPIC).partitions(PARTITIONS).replicas(3);
        try (Scene scene = Scene.start(home, folder, session, size, topic);
                PacedLoad load = new PacedLoad(scene.client(), Scene.TOPIC, PARTITIONS, RATE)) {
            FaultRun run = new FaultRun(scene, load, session);
            calm(run, size, page);
            for (Fault fault : these) {
                if (!fault.isPossible(scene)) {
                    page.remark("Not measured, because this network cannot be cut: " + fault.title() + ".");
                    continue;
                }
                for (int number = 0; number < tries; number++) {
                    Trial trial = run.strike(fault);
                    System.out.println(LocalTime.now(ZoneOffset.UTC) + " " + trial);
                    all.add(trial);
                }
            }
            if (load.failures() > 0) {
                page.remark(load.failures() + " records failed with " + size + " brokers.");
            }
        }
    }
}
