package io.thalweg.benchmark.report;

import io.thalweg.benchmark.plan.Scenario;
import io.thalweg.benchmark.report.Results.Note;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The generated sections of the performance page and the README, and the data file. */
public final class Page {
    private static final String RANGES = """
            A figure with a range is the median, minimum and maximum of up to %d tries. Any other figure comes from one try.""";

    private static final String RATIOS = """
            A ratio appears only if both systems have at least three tries, and their ranges do not overlap. The
            comparison with 256 KB batches is unconfirmed: Kafka's rate varied by a factor of almost two, and a
            repeat showed no clear difference.""";

    private static final String CONDITIONS = """
            The data file also lists the CPU use of JIT compilers, waiting systems and other processes during the
            measurements.""";

    private static final String INTRODUCTION = """
            Each system ran three brokers on the same machine. Records have 1 KB, and topics have 12 partitions with
            three replicas, unless a row says otherwise. Thalweg syncs each write to disk, and the other systems do not.
            NATS has no batches, so it appears only in some rows.""";

    private static final List<String> WORKLOADS = List.of(
            "*Mixed retention*: a tenth of the records go to a topic that keeps everything, and the rest to a topic"
                    + " that keeps 100 MB per partition.",
            "*Lagging consumer*: a consumer stays 3 s behind a saturated producer. CPU time includes the writes.",
            "*Cold reads* follow a drop of the page cache. The test with 1,000 partitions has just written 500 KB to"
                    + " each, in 16 KB batches, and reports the mean of five partitions.",
            "The *write pause* is that of the slowest partition, at 1,000 records/s."
                    + " [Availability](#availability) measures it in a separate run, with a different setup.");

    private static final String KAFKA_CLIENT = """
            Kafka's Java client ran against the [Kafka port](kafka.md) and against Kafka, in the same run as the
            [benchmarks](#benchmarks). The idle consumer waits on 5,000 empty partitions with one replica each. Its
            broker CPU time includes the cost of the idle brokers themselves.""";

    private static final String TRANSACTIONS = """
            Each loop reads ten records of 100 bytes, writes them back, and commits them with their offsets. The
            method is that of the [benchmarks](#benchmarks).
            These figures do not show which system is faster: with one loop, Kafka was mostly waiting, possibly for
            its retry back-offs, which were not tuned.""";

    private static final String LISTENER = """
            The next table compares Thalweg's [listener](listener.md) with Kafka's client on Kafka. In the first two
            rows, the listener is limited to ten records per transaction. By default, it puts all finished records
            into each transaction.
            Single tries are too noisy to show the cost of exactly-once processing.""";

    private static final String README = """
            These figures compare Thalweg with Apache Kafka. Each system ran three brokers with three replicas on the
            same machine. With its defaults, Thalweg syncs a record to disk before it acknowledges it, whereas Kafka
            acknowledges from the page cache.
            The brokers and the client shared the CPUs, and most measurements last only seconds.""";

    private static final String README_LINK = "[Performance](docs/performance.md) has the method and more results.";

    private final Results results;
    private final List<Scenario> scenarios;

    public Page(Results results, List<Scenario> scenarios) {
        this.results = results;
        this.scenarios = scenarios;
    }

    /**
     * Replaces the generated sections of the page, and writes all figures into a directory that is named after it.
     *
     * @param caveat a sentence for the introduction, or empty
     */
    public void write(Path file, String caveat) throws IOException {
        String directory = String.valueOf(file.getFileName()).replace(".md", "");
        Files.writeString(
                Files.createDirectories(file.resolveSibling(directory)).resolve("figures.tsv"),
                new Tables(results, scenarios).data());
        PageSection.write(file, benchmarks(directory + "/figures.tsv", caveat));
        PageSection.write(
                file,
                Markdown.blocks("## Kafka's client", Markdown.paragraph(KAFKA_CLIENT), table(PageTable.KAFKA_CLIENT)));
        PageSection.write(
                file,
                Markdown.blocks(
                        "## Transactions",
                        Markdown.paragraph(TRANSACTIONS),
                        table(PageTable.TRANSACTIONS),
                        Markdown.paragraph(LISTENER),
                        table(PageTable.LISTENER)));
    }

    /** Replaces the performance section of the README with a summary of the page. */
    public void writeReadme(Path file) throws IOException {
        PageSection.write(
                file,
                Markdown.blocks(
                        "## Performance",
                        Markdown.paragraph(README),
                        table(PageTable.README),
                        Markdown.paragraph(RATIOS),
                        Markdown.paragraph(String.join(" ", notes(Note.MACHINE), tries(), README_LINK))));
    }

    private String benchmarks(String figures, String caveat) {
        List<String> method = new ArrayList<>(results.notes(Note.METHOD));
        method.add(CONDITIONS);
        method.addAll(results.notes(Note.PROBLEM));
        return Markdown.blocks(
                "## Benchmarks",
                Markdown.paragraph(INTRODUCTION),
                Markdown.paragraph(String.join(" ", notes(Note.MACHINE), notes(Note.DISK), tries(), caveat)),
                Markdown.paragraph(RATIOS),
                table(PageTable.HEADLINE),
                "In the next table, saturated producers use 256 KB batches.",
                table(PageTable.MORE),
                Markdown.list(WORKLOADS),
                Markdown.paragraph(
                        "[All figures](" + figures + ") are also available as data. This command measures them in about"
                                + " half an hour. It rewrites this section, [Kafka's client](#kafkas-client), [Transactions](#transactions)"
                                + " and the summary in the README:"),
                "```\ndeploy/benchmark/run.sh --published --report docs/performance.md\n```",
                "### Benchmark method",
                Markdown.list(method));
    }

    private String table(PageTable table) {
        return table.text(results, Figure::of);
    }

    private String notes(Note kind) {
        return String.join(" ", results.notes(kind));
    }

    private String tries() {
        int tries = results.maxTries();
        return tries > 1 ? RANGES.formatted(tries) : "Each figure comes from one try.";
    }
}
