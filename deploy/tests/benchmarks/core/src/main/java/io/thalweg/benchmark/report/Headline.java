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
            new Headline("Writes with 16 KB batches, records/s", "produce-1kb-12p", Metric.RECORDS_PER_SECOND),
            new Headline("Writes with 256 KB batches, records/s", "large-1kb-12p", Metric.RECORDS_PER_SECOND),
            new Headline(
                    "Writes with 256 KB batches to one partition, records/s",
                    "large-1kb-1p",
                    Metric.RECORDS_PER_SECOND),
            new Headline(
                    "Writes with 256 KB batches, CPU seconds per GB", "large-1kb-12p", Metric.CPU_SECONDS_PER_GIGABYTE),
            new Headline(
                    "Writes with 256 KB batches, disk bytes per byte and replica", "large-1kb-12p", Metric.DISK_BYTES),
            new Headline("Writes with 256 KB batches, p99 latency in ms", "large-1kb-12p", Metric.ACK_P99),
            new Headline("Writes at 1,000 records/s, p99 latency in ms", "latency-1000", Metric.ACK_P99),
            new Headline("Send to poll at 10,000 records/s, median in ms", "latency-10000", Metric.END_TO_END_P50),
            new Headline(
                    "Reads of new records, records per CPU second", "consume-hot-1kb", Metric.RECORDS_PER_CPU_SECOND),
            new Headline("Cold reads, records per CPU second", "consume-cold-1kb", Metric.RECORDS_PER_CPU_SECOND),
            new Headline("Write pause after kill -9 of a broker, ms", "kill-leader", Metric.WORST_GAP));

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
        return rows.isEmpty() ? "" : "| Measurement | Thalweg | " + rival + " | Better |\n|---|---:|---:|---|\n" + rows;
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
