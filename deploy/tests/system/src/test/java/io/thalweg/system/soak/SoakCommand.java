package io.thalweg.system.soak;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.system.chaos.Folders;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Three brokers with the chart's JVM options, and very many clients; checks the growth and peak of their memory. */
@Command(
        name = "soak",
        mixinStandardHelpOptions = true,
        description = "Whether brokers keep their bounds of memory under many producers and slow consumers.")
final class SoakCommand implements Callable<Integer> {
    private static final String TOPIC = "soak";
    private static final int PARTITIONS = 12;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int SAMPLE_SECONDS = 5;
    private static final int FEWEST_SAMPLES = 8;

    @Option(names = "--producers", paramLabel = "N", description = "producers (default: ${DEFAULT-VALUE})")
    private int producers = 1_000;

    @Option(names = "--consumers", paramLabel = "N", description = "slow consumers (default: ${DEFAULT-VALUE})")
    private int consumers = 1_000;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "clients with connections of their own (default: ${DEFAULT-VALUE})")
    private int clients = 50;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "records per second of all producers, 0 for as many as they can (default: ${DEFAULT-VALUE})")
    private int rate = 500;

    @Option(
            names = "--producer-kb",
            paramLabel = "N",
            description = "KiB that each producer may have waiting and under way (default: ${DEFAULT-VALUE})")
    private int producerKibibytes = 1_024;

    @Option(names = "--value-bytes", paramLabel = "N", description = "of a record (default: ${DEFAULT-VALUE})")
    private int valueBytes = 1_000;

    @Option(names = "--seconds", paramLabel = "N", description = "how long (default: ${DEFAULT-VALUE})")
    private int seconds = 600;

    @Option(
            names = "--stall",
            paramLabel = "N",
            description = "stop the clock of one broker for N seconds, once in each quarter (default: never)")
    private int stallSeconds;

    @Option(
            names = "--cpus",
            paramLabel = "N",
            description = "CPUs that each broker's JVM reports (default: ${DEFAULT-VALUE})")
    private int cpus = 64;

    @Option(names = "--keep", description = "leave the folders of the brokers, with their logs")
    private boolean keep;

    @Option(names = "--home", paramLabel = "DIR", required = true, description = "root of the checkout")
    private Path home = Path.of(".");

    private SoakCommand() {}

    /** Runs it and exits: with 0 if the brokers kept their bounds and no record was given up. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new SoakCommand()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("thalweg-soak-");
        System.out.println("brokers in " + folder);
        ChartDefaults chart = ChartDefaults.read(home);
        boolean sound;
        try (BrokerSet brokers = BrokerSet.of(home, folder, "6s")) {
            for (BrokerProcess broker : brokers.all()) {
                broker.setVariable("THALWEG_JAVA_OPTS", chart.javaOptions() + " -XX:ActiveProcessorCount=" + cpus);
                // As in a pod. The optimizing compiler needs memory too.
                broker.setVariable("THALWEG_COMPILER", "full");
            }
            brokers.heal();
            Patience.await("ready brokers", PATIENCE, brokers::areReady);
            createTopic(brokers);
            sound = watch(brokers);
            for (BrokerProcess broker : brokers.all()) {
                sound &= broker.isRunning() && stayedWithin(chart.memoryLimitBytes(), broker);
            }
        }
        if (sound && !keep) {
            Folders.delete(folder);
        }
        say(sound ? "passed" : "FAILED; the brokers' logs are in " + folder);
        return sound ? 0 : 1;
    }

    /** Uses the kernel's high-water mark, because samples miss short peaks. */
    private static boolean stayedWithin(long limitBytes, BrokerProcess broker) throws IOException {
        Properties status = new Properties();
        try (var in = Files.newInputStream(Path.of("/proc/" + broker.process().orElseThrow(), "status"))) {
            status.load(in);
        }
        long peakBytes = Long.parseLong(status.getProperty("VmHWM").replace(" kB", "")) << 10;
        boolean within = peakBytes <= limitBytes;
        say(String.format(
                "%s: %s threads; peak resident memory %d MiB, %s the chart's limit of %d MiB",
                broker, status.getProperty("Threads"), peakBytes >> 20, within ? "within" : "ABOVE", limitBytes >> 20));
        return within;
    }

    private static void createTopic(BrokerSet brokers) {
        try (ThalwegClient client =
                ThalwegClient.builder().bootstrap(brokers.bootstrap()).connect()) {
            client.admin()
                    .createTopic(NewTopic.named(TOPIC)
                            .partitions(PARTITIONS)
                            .replicas(BrokerSet.SIZE)
                            .config("retention.bytes", Long.toString(64L << 20)))
                    .join();
        }
    }

    private boolean watch(BrokerSet brokers) throws InterruptedException {
        MemoryLog memory = new MemoryLog();
        SoakClients.Size size =
                new SoakClients.Size(clients, producers, consumers, (long) producerKibibytes << 10, rate, valueBytes);
        try (SoakClients clients = new SoakClients(size, brokers.bootstrap(), TOPIC, PARTITIONS)) {
            int samples = Math.max(FEWEST_SAMPLES, seconds / SAMPLE_SECONDS);
            for (int sample = 1; sample <= samples; sample++) {
                TimeUnit.SECONDS.sleep(SAMPLE_SECONDS);
                say(sample(brokers, memory) + "; acknowledged " + clients.acknowledged() + ", failed "
                        + clients.failed() + ", read " + clients.read());
                if (stallSeconds > 0 && sample % (samples / 4) == samples / 8) {
                    stall(brokers.broker(BrokerSet.SIZE));
                }
            }
            brokers.alarms().forEach(System.out::println);
            say(String.format("the largest broker's memory: %.2f times what it was", memory.growth()));
            return !memory.grew()
                    && clients.failed() == 0
                    && clients.acknowledged() > 0
                    && clients.read() > 0
                    && brokers.all().stream().allMatch(BrokerProcess::isRunning)
                    && brokers.alarms().isEmpty();
        }
    }

    /** A broker that is busy or dead may not answer; the next sample will tell. */
    private static String sample(BrokerSet brokers, MemoryLog memory) {
        try {
            memory.add(brokers.all().stream()
                    .map(broker -> BrokerMemory.of(broker.metrics()))
                    .toList());
            return memory.newest();
        } catch (UncheckedIOException e) {
            return "no answer from a broker, " + e.getCause();
        }
    }

    private void stall(BrokerProcess broker) throws InterruptedException {
        say("the clock of " + broker + " stops for " + stallSeconds + " s");
        broker.pause();
        TimeUnit.SECONDS.sleep(stallSeconds);
        broker.resume();
    }

    private static void say(String text) {
        System.out.println(LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.SECONDS) + " " + text);
    }
}
