package io.thalweg.benchmark.report;

import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.plan.Scenario;
import io.thalweg.benchmark.plan.Section;
import io.thalweg.benchmark.report.Results.Note;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** All figures of a run, as tables for the terminal and as data for programs. */
public final class Tables {
    private static final MathContext DIGITS = new MathContext(4);

    private final Results results;
    private final List<Scenario> scenarios;

    public Tables(Results results, List<Scenario> scenarios) {
        this.results = results;
        this.scenarios = scenarios;
    }

    /** Returns one Markdown table per section, with the ratio of the first system to each of the others. */
    public String text() {
        StringBuilder text = new StringBuilder();
        for (Section section : Section.values()) {
            List<Scenario> members =
                    scenarios.stream().filter(each -> each.section() == section).toList();
            List<String> systems = results.systems().stream()
                    .filter(system -> members.stream().anyMatch(scenario -> isMeasured(system, scenario)))
                    .toList();
            if (!systems.isEmpty()) {
                text.append("## ").append(section.title()).append("\n\n");
                text.append(table(members, systems)).append('\n');
            }
        }
        results.notes(Note.WARM_UP).forEach(warmUp -> text.append(warmUp).append('\n'));
        results.notes(Note.PROBLEM).forEach(problem -> text.append(problem).append('\n'));
        return text.toString();
    }

    private boolean isMeasured(String system, Scenario scenario) {
        return scenario.section().metrics().stream()
                .anyMatch(metric ->
                        results.spread(system, scenario.name(), metric).isPresent());
    }

    private String table(List<Scenario> members, List<String> systems) {
        String first = systems.get(0);
        List<String> others = systems.subList(1, systems.size());
        List<String> head = new ArrayList<>(List.of("Scenario", "Figure"));
        head.addAll(systems);
        others.forEach(other -> head.add(first + " / " + other));
        StringBuilder table = new StringBuilder(Markdown.row(head) + "|---".repeat(head.size()) + "|\n");
        for (Scenario scenario : members) {
            String name = scenario.name();
            for (Metric metric : metrics(scenario)) {
                if (systems.stream()
                        .allMatch(system -> results.spread(system, name, metric).isEmpty())) {
                    continue;
                }
                List<String> cells = new ArrayList<>(List.of(name, metric.title()));
                systems.forEach(system -> cells.add(
                        results.spread(system, name, metric).map(Figure::of).orElse("-")));
                others.forEach(other -> cells.add(results.ratio(first, other, name, metric)
                        .map(pairs -> new Ratio(pairs).text())
                        .orElse("-")));
                table.append(Markdown.row(cells));
            }
        }
        return table.toString();
    }

    private static List<Metric> metrics(Scenario scenario) {
        return Stream.concat(scenario.section().metrics().stream(), Metric.conditions().stream())
                .toList();
    }

    /** Returns tab-separated values, with one line for each figure of each system. */
    String data() {
        StringBuilder data =
                new StringBuilder("scenario\tdescription\tfigure\tsystem\ttries\tmedian\tminimum\tmaximum\n");
        for (Scenario scenario : scenarios) {
            for (Metric metric : metrics(scenario)) {
                for (String system : results.systems()) {
                    results.spread(system, scenario.name(), metric)
                            .ifPresent(spread -> data.append(line(scenario, metric, system, spread)));
                }
            }
        }
        return data.toString();
    }

    private static String line(Scenario scenario, Metric metric, String system, Spread spread) {
        return String.join(
                        "\t",
                        scenario.name(),
                        scenario.section().title() + ": " + scenario.title(),
                        metric.title(),
                        system,
                        Integer.toString(spread.count()),
                        number(spread.median()),
                        number(spread.lowest()),
                        number(spread.highest()))
                + "\n";
    }

    private static String number(double value) {
        return new BigDecimal(value).round(DIGITS).toPlainString();
    }
}
