package io.thalweg.benchmark.report;

import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.plan.Scenario;
import io.thalweg.benchmark.plan.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The benchmark section of the performance page, and its data file. */
public final class Page {
    private static final int LINE = 100;

    private final Results results;
    private final List<Scenario> scenarios;
    private final String rival;

    public Page(Results results, List<Scenario> scenarios, String rival) {
        this.results = results;
        this.scenarios = scenarios;
        this.rival = rival;
    }

    /**
     * The other system.
     *
     * @param product name and version
     * @param notes what readers must know of how it ran, in sentences
     */
    public record Rival(String product, List<String> notes) {}

    /**
     * What the head of the page tells.
     *
     * @param rival the other system
     * @param heap of each process
     * @param brokerWarmup seconds
     * @param warmup seconds
     * @param attempts how many
     * @param caveat what readers must know before they believe a figure, or empty
     */
    public record Setting(Rival rival, String heap, int brokerWarmup, int warmup, int attempts, String caveat) {}

    /** All tables. */
    public String tables() {
        StringBuilder text = new StringBuilder();
        for (Section section : Section.values()) {
            SectionReport report = report(section);
            if (!report.isEmpty()) {
                text.append("## ")
                        .append(report.title())
                        .append("\n\n")
                        .append(report.table())
                        .append('\n');
            }
        }
        return text + disturbance() + remarks();
    }

    /** Updates the section in the page, and writes all figures into a directory that is named after the page. */
    public void write(Path file, Setting setting) throws IOException {
        String folder = String.valueOf(file.getFileName()).replace(".md", "");
        Path figures = file.resolveSibling(folder).resolve("figures.tsv");
        Files.createDirectories(file.resolveSibling(folder));
        StringBuilder data = new StringBuilder(SectionReport.dataHead(rival));
        for (Section section : Section.values()) {
            data.append(report(section).data());
        }
        Files.writeString(figures, data);
        PageSection.write(
                file,
                page(
                                setting,
                                results.machines(),
                                folder + "/" + figures.getFileName(),
                                Headline.table(results, scenarios, rival))
                        + disturbance()
                        + remarks());
    }

    private static String page(Setting setting, String machines, String figures, String headlines) {
        Stream<String> conditions = Stream.concat(
                """
                Each system runs three brokers on loopback, with three replicas and acknowledgements from all in-sync \
                replicas. Producers are idempotent and have a 32 MB buffer.
                The brokers and the load generator share the CPUs, and CPU time includes all of them. Each process has a \
                heap of %s.
                Only one system runs at a time, on fresh data.
                Brokers warm up for %d s, then each client for %d s.
                %s
                Disk bytes include the warm-up and any data left in the page cache. Cold reads follow a drop of the page \
                cache.
                Latency is measured from the time at which a record is due, or from `send` for a saturated producer.
                Thalweg syncs a record to disk before it acknowledges it.
                """.formatted(setting.heap, setting.brokerWarmup, setting.warmup, runs(setting.attempts))
                        .lines(),
                setting.rival.notes.stream());
        return """
                ## Benchmarks

                %s

                %s
                %s

                ### Benchmark method

                %s

                """.formatted(
                        wrapped(
                                "",
                                "Thalweg and " + setting.rival.product
                                        + " ran on one machine, each with its default settings. "
                                        + (machines + " " + setting.caveat).strip()),
                        headlines,
                        wrapped(
                                "",
                                "[All figures](" + figures
                                        + ") cover more record and batch sizes, compression, and equal durability for both"
                                        + " systems. `deploy/benchmark/run.sh --report docs/performance.md` measures them and rewrites this section."),
                        conditions.map(each -> wrapped("- ", each)).collect(Collectors.joining("\n")));
    }

    private static String runs(int attempts) {
        return attempts == 1
                ? "Each figure comes from one run."
                : "Figures are the median of " + attempts + " runs. The data file also has the minimum and maximum.";
    }

    /** A paragraph or an item of a list, in lines as other pages have them. */
    private static String wrapped(String begin, String text) {
        StringBuilder lines = new StringBuilder(begin);
        int column = begin.length();
        for (String word : text.split(" ")) {
            if (column > begin.length() && column + 1 + word.length() > LINE) {
                lines.append('\n').append(" ".repeat(begin.length()));
                column = begin.length();
            } else if (column > begin.length()) {
                lines.append(' ');
                column++;
            }
            lines.append(word);
            column += word.length();
        }
        return lines.toString();
    }

    private SectionReport report(Section section) {
        return new SectionReport(results, section, scenarios, rival);
    }

    /** How quiet the machine was. */
    private String disturbance() {
        List<Double> foreign = results.all(Metric.FOREIGN_CORES).toList();
        if (foreign.isEmpty()) {
            return "";
        }
        Spread spread = Spread.of(foreign);
        return String.format(
                Locale.ROOT,
                "Other processes used %.2f CPUs in the median run, and %.2f in the worst.%n",
                spread.median(),
                spread.highest());
    }

    private String remarks() {
        StringBuilder text = new StringBuilder();
        results.remarks().forEach(remark -> text.append("\n- ").append(remark));
        return text.isEmpty() ? "" : text.append('\n').toString();
    }
}
