package io.thalweg.benchmark.app;

import io.thalweg.benchmark.cluster.ThalwegSystem;
import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.load.Workload.Span;
import io.thalweg.benchmark.plan.Catalogue;
import io.thalweg.benchmark.plan.Round;
import io.thalweg.benchmark.regression.Regression;
import io.thalweg.benchmark.report.Machine;
import io.thalweg.benchmark.report.Results;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Measures this build and a release in turn, and compares them. */
@Command(
        name = "regression",
        mixinStandardHelpOptions = true,
        description = "Compare this build with a release. Exits with 1 if CPU time or throughput is twice as bad.")
final class RegressionCommand implements Callable<Integer> {
    @ParentCommand
    private @Nullable BenchmarkCommand parent;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "10",
            description = "duration of each measurement (default: 10)")
    private int seconds = 10;

    @Option(
            names = "--warmup",
            paramLabel = "N",
            defaultValue = "20",
            description = "seconds of load before each measurement (default: 20)")
    private int warmup = 20;

    @Option(names = "--release", paramLabel = "DIR", required = true, description = "the build to compare with")
    private Path release = Path.of(".");

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchmarkCommand options = Objects.requireNonNull(parent);
        Path directory = options.newFolder();
        Results results = new Results(directory.resolve("results.tsv"));
        ThalwegSystem build = new ThalwegSystem();
        ThalwegSystem released = new ThalwegSystem(release);
        List<Round> rounds = Round.of(
                List.of(options.java()), List.of(released, build), new Catalogue(true).named(Regression.SCENARIOS), 1);
        boolean complete = options.rounds(directory, new Span(warmup, seconds), false, results)
                .all(rounds);
        String jdk = Machine.jdk(options.java());
        boolean passes =
                Regression.passes(figures(results, jdk, build), figures(results, jdk, released), System.out::println);
        return passes && complete ? 0 : 1;
    }

    private static Regression.Figures figures(Results results, String jdk, ThalwegSystem system) {
        return (scenario, metric) -> results.values(jdk, system.title(), scenario, Durability.FSYNC, metric)
                .getOrDefault(1, Double.NaN);
    }
}
