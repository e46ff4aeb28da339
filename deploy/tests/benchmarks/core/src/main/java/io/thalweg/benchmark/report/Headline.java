package io.thalweg.benchmark.report;

import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.plan.Scenario;
import java.util.List;

/**
 * A row that a page opens with: what people ask first, whoever is ahead.
 *
 * @param question what they ask
 * @param scenario name of the scenario that answers it
 * @param metric the figure
 */
record Headline(String question, String scenario, Metric metric) {
    private static final List<Headline> ALL = List.of(
            new Headline("Writing, 16 KB batches: records/s", "produce-1kb-12p", Metric.RECORDS_PER_SECOND),
            new Headline("Writing, 256 KB batches: records/s", "large-1kb-12p", Metric.RECORDS_PER_SECOND),
            new Headline(
                    "Writing, 256 KB batches, one partition: records/s", "large-1kb-1p", Metric.RECORDS_PER_SECOND),
            new Headline("256 KB batches: processor seconds per GB", "large-1kb-12p", Metric.CPU_SECONDS_PER_GIGABYTE),
            new Headline("256 KB batches: bytes on each disk per byte sent", "large-1kb-12p", Metric.DISK_BYTES),
            new Headline("256 KB batches: slowest hundredth, ms", "large-1kb-12p", Metric.ACK_P99),
            new Headline("1 000 records/s: slowest hundredth, ms", "latency-1000", Metric.ACK_P99),
            new Headline("10 000 records/s: from send to poll, ms", "latency-10000", Metric.END_TO_END_P50),
            new Headline(
                    "Reading what is new: records per processor second",
                    "consume-hot-1kb",
                    Metric.RECORDS_PER_CPU_SECOND),
            new Headline(
                    "Reading what is old: records per processor second",
                    "consume-cold-1kb",
                    Metric.RECORDS_PER_CPU_SECOND),
            new Headline("A broker dies: ms without writes", "kill-leader", Metric.WORST_GAP));

    /** A table of all that were measured, each system as it is by default; empty if there are none. */
    static String table(Results results, List<Scenario> scenarios, String rival) {
        StringBuilder rows = new StringBuilder();
        for (String jdk : results.jdks()) {
            for (Headline each : ALL) {
                scenarios.stream()
                        .filter(scenario -> scenario.name().equals(each.scenario))
                        .map(scenario -> Comparison.of(results, scenario, Pairing.OWN, jdk, each.metric, rival))
                        .forEach(figures -> rows.append(each.row(figures, rival)));
            }
        }
        return rows.isEmpty() ? "" : "| | Thalweg | " + rival + " | Ahead |\n|---|---:|---:|---|\n" + rows;
    }

    private String row(Comparison figures, String rival) {
        Spread ours = figures.ours();
        Spread theirs = figures.theirs();
        if (ours == null || theirs == null) {
            return "";
        }
        boolean weAreAhead = metric.moreIsBetter() == ours.median() > theirs.median();
        double times =
                ours.median() > theirs.median() ? ours.median() / theirs.median() : theirs.median() / ours.median();
        return String.format(
                "| %s | %s | %s | %s, %s times |%n",
                question,
                Figure.of(ours.median()),
                Figure.of(theirs.median()),
                weAreAhead ? Comparison.OURS : rival,
                Figure.of(times));
    }
}
