package io.thalweg.benchmark.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.benchmark.cluster.BrokerSetup;
import io.thalweg.benchmark.cluster.Fleet;
import io.thalweg.benchmark.cluster.Ports;
import io.thalweg.benchmark.cluster.Site;
import io.thalweg.benchmark.cluster.SystemUnderTest;
import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.load.LoadProcess;
import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.plan.Catalogue;
import io.thalweg.benchmark.plan.Plan;
import io.thalweg.benchmark.plan.Scenario;
import io.thalweg.benchmark.plan.Step;
import io.thalweg.benchmark.plan.Timing;
import io.thalweg.benchmark.report.Results;
import io.thalweg.harness.ReleaseOnly;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs plans on real processes. The brokers only sleep, and the load generator only records its jobs. */
final class RunnerTest {
    private final Catalogue catalogue = new Catalogue(true);

    @TempDir
    Path directory;

    /** Appends the topic of each job to a file, and fails the jobs with zstd or many partitions. */
    static final class RecordingLoad {
        private RecordingLoad() {}

        public static void main(String[] args) throws IOException {
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String scenario = line.replaceAll(".*\ttopic=([^\t]*)-[0-9]+\t.*", "$1\n");
                Files.writeString(Path.of(args[0]), scenario, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                System.out.println(LoadProcess.RESULT + " RECORDS_PER_SECOND 7");
                System.out.println(
                        scenario.contains("zstd") || scenario.contains("scale")
                                ? LoadProcess.FAILED
                                : LoadProcess.DONE);
            }
        }
    }

    private record FakeSystem(Path jobs) implements SystemUnderTest, BrokerSetup {
        @Override
        public String title() {
            return "Fake";
        }

        @Override
        public List<String> notes() {
            return List.of();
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
        public List<String> load(Site site) {
            return List.of(
                    "-cp", System.getProperty("java.class.path"), RecordingLoad.class.getName(), jobs.toString());
        }

        @Override
        public int portsPerBroker() {
            return 1;
        }

        @Override
        public void prepare(Site site, Ports ports) throws IOException {
            for (int id = 1; id <= Site.BROKERS; id++) {
                Files.createDirectories(site.folder().resolve("broker-" + id));
            }
        }

        @Override
        public List<String> broker(Site site, int id) {
            return List.of("sleep", "600");
        }
    }

    private boolean run(Results results, int tries, boolean late, String... scenarios)
            throws IOException, InterruptedException {
        List<Step> plan =
                Plan.of(catalogue, List.of(scenarios), List.of(new FakeSystem(directory.resolve("jobs"))), tries);
        return run(results, plan, late);
    }

    private boolean run(Results results, List<Step> plan, boolean late) throws IOException, InterruptedException {
        Site site = new Site(directory, directory, Path.of(System.getProperty("java.home")), "1g", false);
        try (Fleet fleet = new Fleet(site, false)) {
            return new Runner(fleet, catalogue, new Timing(3, 0, 1, 0), results, "").run(plan, () -> late);
        }
    }

    @Test
    @ReleaseOnly("tests the benchmark, which runs only before a release")
    void shouldWarmUpUntilSteadySkipFinishedStepsAndContinueAfterAFailure() throws IOException, InterruptedException {
        Results results = new Results(directory.resolve("results.tsv"));
        results.add("Fake", 1, "large-1kb-1p", Map.of(Metric.RECORDS_PER_SECOND, 1.0));

        assertThat(run(results, 1, false, "produce-1kb-12p-zstd", "large-1kb-1p", "large-100b-1p"))
                .isFalse();

        assertThat(Files.readAllLines(directory.resolve("jobs")))
                .containsExactly(
                        "produce-1kb-12p-zstd",
                        "produce-1kb-12p-zstd",
                        "large-100b-1p",
                        "large-100b-1p",
                        "large-100b-1p");
        assertThat(results.has("Fake", 1, "produce-1kb-12p-zstd")).isFalse();
        assertThat(results.median("Fake", "large-100b-1p", Metric.RECORDS_PER_SECOND))
                .isEqualTo(7);
    }

    @Test
    void shouldWarmUpAProgramWithOneRunOfItsSmallInput() throws IOException, InterruptedException {
        Scenario large = catalogue.named(List.of("backup-large")).getFirst();
        FakeSystem system = new FakeSystem(directory.resolve("jobs"));
        List<Step> plan = List.of(new Step(large, system, 1), new Step(large, system, 2));

        assertThat(run(new Results(directory.resolve("results.tsv")), plan, false))
                .isTrue();

        assertThat(Files.readAllLines(system.jobs())).containsExactly("backup-small", "backup-large", "backup-large");
    }

    @Test
    void shouldRunOnlyFailoverWhenLateAndReplaceTheClusterAfterEachKill() throws IOException, InterruptedException {
        assertThat(run(new Results(directory.resolve("results.tsv")), 2, true, "large-1kb-1p", "kill-leader"))
                .isTrue();

        assertThat(Files.readAllLines(directory.resolve("jobs")))
                .containsExactly(
                        "latency-10000",
                        "latency-10000",
                        "kill-leader",
                        "latency-10000",
                        "latency-10000",
                        "kill-leader");
    }

    @Test
    void shouldKeepTheEarlyFiguresOfAFailedLongStepAndSkipItsOtherTries() throws IOException, InterruptedException {
        Results results = new Results(directory.resolve("results.tsv"));

        assertThat(run(results, 3, false, "scale")).isFalse();

        assertThat(Files.readAllLines(directory.resolve("jobs"))).containsExactly("scale-200p");
        assertThat(results.has("Fake", 1, "scale-200p")).isTrue();
        assertThat(Files.readString(directory.resolve("results.tsv")))
                .contains("`scale-200p` on Fake, failed: the client reported an error.");
    }
}
