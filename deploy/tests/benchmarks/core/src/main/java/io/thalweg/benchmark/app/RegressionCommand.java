package io.thalweg.benchmark.app;

import io.thalweg.benchmark.cluster.ThalwegSystem;
import io.thalweg.benchmark.plan.Plan;
import io.thalweg.benchmark.plan.Step;
import io.thalweg.benchmark.regression.Regression;
import io.thalweg.benchmark.report.Results;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** Measures this build and a release in turn, and compares them. */
@Command(
        name = "regression",
        mixinStandardHelpOptions = true,
        description = "Compare this build with a release. Exits with 1 if CPU time or throughput is twice as bad.")
final class RegressionCommand implements Callable<Integer> {
    @ParentCommand
    private @Nullable BenchmarkCommand parent;

    @Override
    public Integer call() throws IOException, InterruptedException {
        RunOptions options = Objects.requireNonNull(parent).options;
        options.requireOneJdk();
        options.defaultToNoRest();
        if (!options.scenarios(List.of()).isEmpty()) {
            throw new IllegalArgumentException(
                    "regression has fixed scenarios; use --systems thalweg,release to select others");
        }
        ThalwegSystem build = new ThalwegSystem();
        ThalwegSystem released = options.release();
        List<Step> plan = new ArrayList<>(
                Plan.of(options.catalogue(), Regression.SCENARIOS, List.of(build, released), options.tries()));
        plan.addAll(Plan.of(options.catalogue(), Regression.UNRELEASED, List.of(build), 1));
        Results results = options.results();
        boolean complete = options.run(plan, results);
        boolean passes = Regression.passes(figures(results, build), figures(results, released), System.out::println);
        return passes && complete ? 0 : 1;
    }

    private static Regression.Figures figures(Results results, ThalwegSystem system) {
        return (scenario, metric) -> results.median(system.title(), scenario, metric);
    }
}
