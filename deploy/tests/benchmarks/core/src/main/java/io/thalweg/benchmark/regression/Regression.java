package io.thalweg.benchmark.regression;

import io.thalweg.benchmark.load.Metric;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Compares this build with a release. Both are measured in one run, so the speed of the machine cancels out. */
public final class Regression {
    /** Small records, large batches, many partitions, and each further interface. */
    public static final List<String> SCENARIOS = List.of(
            "produce-1kb-12p",
            "produce-100b-12p",
            "large-1kb-12p",
            "keys-1kb-1000p",
            "consume-hot-1kb",
            "key-lookup-hot",
            "key-lookup-page-cache",
            "key-append",
            "key-append-os",
            "node-send-large",
            "node-send-bulk-large",
            "node-consume-large",
            "node-work-large",
            "command-produce-small",
            "command-produce-large",
            "command-produce-json-large",
            "command-consume-large",
            "command-consume-json-large",
            "backup-large",
            "mirror-large",
            "one-transaction-16",
            "one-job-16",
            "send-beside-16");

    /** The latest release lacks these features, so they only have to succeed. */
    public static final List<String> UNRELEASED =
            List.of("key-lookup-100-hot", "key-lookup-100", "key-append-async", "topic-copy-large");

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
            double cpu = costs(scenario).stream()
                    .mapToDouble(metric -> ratio(build, release, scenario, metric))
                    .reduce(0, Math::max);
            double rate = ratio(build, release, scenario, Metric.RECORDS_PER_SECOND);
            boolean good = cpu <= MAX_FACTOR && rate >= 1 / MAX_FACTOR;
            report.accept(String.format(
                    Locale.ROOT,
                    "%s: %.2f times the cost and %.2f times the throughput of the release: %s",
                    scenario,
                    cpu,
                    rate,
                    good ? "passed" : "FAILED"));
            passes &= good;
        }
        return passes;
    }

    /** The brokers' CPU time would hide a regression of a program. Busy consumers use all CPU time that is left. */
    private static List<Metric> costs(String scenario) {
        return switch (scenario.substring(0, scenario.indexOf('-'))) {
            case "node", "command", "mirror" -> List.of(Metric.CPU_SECONDS_PER_GIGABYTE, Metric.PROGRAM_CPU);
            case "backup" -> List.of(Metric.CREATE_CPU, Metric.VERIFY_CPU, Metric.RESTORE_CPU);
            case "send" -> List.of(Metric.ACK_P50, Metric.ACK_P99);
            default -> List.of(Metric.CPU_SECONDS_PER_GIGABYTE);
        };
    }

    private static double ratio(Figures build, Figures release, String scenario, Metric metric) {
        return build.of(scenario, metric) / release.of(scenario, metric);
    }
}
