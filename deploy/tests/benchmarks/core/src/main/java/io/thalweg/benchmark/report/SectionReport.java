package io.thalweg.benchmark.report;

import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.plan.Scenario;
import io.thalweg.benchmark.plan.Section;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The figures of a section. */
final class SectionReport {
    private final Results results;
    private final Section section;
    private final List<Scenario> scenarios;
    private final String rival;

    SectionReport(Results results, Section section, List<Scenario> scenarios, String rival) {
        this.results = results;
        this.section = section;
        this.scenarios = scenarios.stream()
                .filter(scenario -> scenario.section() == section)
                .toList();
        this.rival = rival;
    }

    /** Whether nothing was measured. */
    boolean isEmpty() {
        return comparisons(section.metrics()).isEmpty();
    }

    private List<Comparison> comparisons(List<Metric> metrics) {
        List<Comparison> all = new ArrayList<>();
        for (String jdk : results.jdks()) {
            for (Scenario scenario : scenarios) {
                for (Pairing pairing : scenario.everyDurability() ? Pairing.values() : new Pairing[] {Pairing.OWN}) {
                    for (Metric metric : metrics) {
                        all.add(Comparison.of(results, scenario, pairing, jdk, metric, rival));
                    }
                }
            }
        }
        return all.stream().filter(each -> !each.isEmpty()).toList();
    }

    /** In Markdown; what is the same as in the row above is left out. */
    String table() {
        StringBuilder table = new StringBuilder("| Scenario | Durability | JDK | Figure | Thalweg | " + rival
                + " | Ratio |\n|---|---|---|---|---|---|---|\n");
        Comparison above = null;
        for (Comparison row : comparisons(section.metrics())) {
            boolean same = above != null
                    && above.scenario().equals(row.scenario())
                    && above.pairing() == row.pairing()
                    && above.jdk().equals(row.jdk());
            List<String> cells = List.of(
                    same ? "" : row.scenario().title(),
                    same ? "" : row.pairing().title(),
                    same ? "" : row.jdk(),
                    row.metric().title(),
                    text(row.ours()),
                    text(row.theirs()),
                    text(row.ratio()));
            table.append("| ").append(String.join(" | ", cells)).append(" |\n");
            above = row;
        }
        return table.toString();
    }

    private static String text(@Nullable Spread spread) {
        return spread == null ? "-" : Figure.of(spread);
    }

    /** The first line of {@link #data}. */
    static String dataHead(String rival) {
        return String.join(
                        "\t",
                        "section",
                        "scenario",
                        "durability",
                        "jdk",
                        "figure",
                        "Thalweg",
                        "lowest",
                        "highest",
                        rival,
                        "lowest",
                        "highest",
                        "ratio")
                + "\n";
    }

    /** A line for each figure, for programs. */
    String data() {
        StringBuilder data = new StringBuilder();
        for (Comparison row : comparisons(section.metrics())) {
            data.append(String.join(
                            "\t",
                            section.title(),
                            row.scenario().title(),
                            row.pairing().title(),
                            row.jdk(),
                            row.metric().title(),
                            data(row.ours()),
                            data(row.theirs()),
                            row.ratio() == null ? "" : number(row.ratio().median())))
                    .append('\n');
        }
        return data.toString();
    }

    private static String data(@Nullable Spread spread) {
        return spread == null
                ? "\t\t"
                : String.join("\t", number(spread.median()), number(spread.lowest()), number(spread.highest()));
    }

    private static String number(double value) {
        return new BigDecimal(value).round(new MathContext(4)).toPlainString();
    }

    String title() {
        return section.title();
    }
}
