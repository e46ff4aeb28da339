package io.thalweg.benchmark.regression;

import io.thalweg.benchmark.load.Metric;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Compares this build with a release. Both are measured in one run, so the speed of the machine cancels out. */
public final class Regression {
    /** Small records, large batches, and many partitions. */
    public static final List<String> SCENARIOS =
            List.of("produce-1kb-12p", "produce-100b-12p", "large-1kb-12p", "keys-1kb-1000p");

    /** Single measurements on a shared machine differ by half, so only a factor of two counts as a regression. */
    private static final double MAX_FACTOR = 2;

    private Regression() {}

    /** The results of one build. */
    @FunctionalInterface
    public interface Figures {
        /** Returns NaN if the scenario gave no such figure. */
        double of(String scenario, Metric metric);
    }

    /** Reports one line for each scenario, and returns whether all were measured and none has regressed. */
    public static boolean passes(Figures build, Figures release, Consumer<String> report) {
        boolean passes = true;
        for (String scenario : SCENARIOS) {
            double cpu = ratio(build, release, scenario, Metric.CPU_SECONDS_PER_GIGABYTE);
            double rate = ratio(build, release, scenario, Metric.RECORDS_PER_SECOND);
            boolean good = cpu <= MAX_FACTOR && rate >= 1 / MAX_FACTOR;
            report.accept(String.format(
                    Locale.ROOT,
                    "%s: %.2f times the CPU and %.2f times the throughput of the release: %s",
                    scenario,
                    cpu,
                    rate,
                    good ? "passed" : "FAILED"));
            passes &= good;
        }
        return passes;
    }

    private static double ratio(Figures build, Figures release, String scenario, Metric metric) {
        return build.of(scenario, metric) / release.of(scenario, metric);
    }
}
