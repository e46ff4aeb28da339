package io.thalweg.benchmark.report;

import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.report.PageTable.Row;
import io.thalweg.benchmark.report.Results.Note;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The section of the performance page about cloud volumes. Its run has its own data file, but shares the chart. */
public final class CloudPage {
    static final String DATA_FILE = "cloud.tsv";

    private static final String INTRODUCTION = """
            Each broker has a volume with 1 ms per operation, 3,000 operations/s and 125 MB/s.
            [The cloud test bed](#the-cloud-test-bed) describes the workloads, and [every try](%s/cloud.tsv) is
            available as data. A figure without a range comes from one try.""";
    private static final Metric RATE = Metric.MEGABYTES_PER_SECOND;
    private static final Metric READS = Metric.DISK_READS_PER_MEGABYTE;
    private static final Metric DELIVERY = Metric.END_TO_END_P99;

    private static final Row QUIET =
            new Row("Cold quiet partition, records/s", "cold-quiet", Metric.RECORDS_PER_SECOND);
    private static final Row TOPIC = new Row("Cold busy topic, MB/s", "cold-topic", RATE);
    private static final Row PARTITION = new Row("Cold busy partition, MB/s", "cold-partition", RATE);
    private static final Row REBUILD = new Row("Rebuilding a replica, MB/s", "rebuild", RATE);
    private static final Row ALONE = new Row("Live records alone, delivery p99 in ms", "live-alone", DELIVERY);
    private static final Row BESIDE = new Row("Beside a busy replay, delivery p99 in ms", "live-busy", DELIVERY);
    private static final Row PRODUCE = new Row("Writes over a 50 ms round trip, MB/s", "produce-50ms", RATE);
    private static final Row CONSUME = new Row("Reads over a 50 ms round trip, MB/s", "consume-50ms", RATE);

    static final PageTable CHART =
            new PageTable(List.of(QUIET, TOPIC, PARTITION, REBUILD, ALONE, BESIDE, PRODUCE, CONSUME));

    static final PageTable COMPARED = new PageTable(List.of(
            QUIET,
            new Row(
                    "Cold quiet partition, disk reads per 1,000 records",
                    "cold-quiet",
                    Metric.DISK_READS_PER_THOUSAND_RECORDS),
            new Row("Cold quiet partition, ms to the first record", "cold-first", Metric.FIRST_COLD_RECORD),
            TOPIC,
            new Row("Cold busy topic, disk reads per MB", "cold-topic", READS),
            PARTITION,
            new Row("Cold busy partition, disk reads per MB", "cold-partition", READS),
            REBUILD,
            new Row("Rebuilding a replica, disk reads per MB", "rebuild", READS),
            new Row("Live records alone, ack p99 in ms", "live-alone", Metric.ACK_P99),
            ALONE,
            new Row("Beside a quiet replay, ack p99 in ms", "live-quiet", Metric.ACK_P99),
            new Row("Beside a quiet replay, delivery p99 in ms", "live-quiet", DELIVERY),
            new Row("Beside a busy replay, ack p99 in ms", "live-busy", Metric.ACK_P99),
            BESIDE,
            new Row("That busy replay, MB/s", "live-busy", RATE),
            new Row("Writes over a 1 ms round trip, MB/s", "produce-1ms", RATE),
            PRODUCE,
            new Row("Reads over a 1 ms round trip, MB/s", "consume-1ms", RATE),
            CONSUME,
            new Row("Mirror over a 1 ms round trip, MB/s", "mirror-1ms", RATE),
            new Row("Mirror over a 50 ms round trip, MB/s", "mirror-50ms", RATE)));

    private final Results results;

    public CloudPage(Results results) {
        this.results = results;
    }

    /** Replaces the section and its data file, and redraws the chart. */
    public void write(Path file) throws IOException {
        Path data = Files.createDirectories(file.resolveSibling(Page.dataDirectory(file)));
        results.copyTo(data.resolve(DATA_FILE));
        Chart.write(data);
        PageSection.write(
                file,
                Markdown.blocks(
                        "## A cloud volume",
                        Markdown.paragraph(INTRODUCTION.formatted(data.getFileName())),
                        Markdown.paragraph(String.join(" ", notes(Note.MACHINE, Note.DISK))),
                        tables(),
                        Markdown.list(notes(Note.METHOD, Note.PROBLEM))));
    }

    /** Returns the figures in Markdown. */
    public String tables() {
        List<String> demoted = results.scenariosWithAny(Metric.DEMOTED_BROKERS);
        return Markdown.blocks(
                COMPARED.text(results),
                collector(),
                Markdown.paragraph(
                        demoted.isEmpty()
                                ? "No broker was demoted."
                                : "A broker was demoted in `" + String.join("`, `", demoted) + "`."));
    }

    private String collector() {
        String rows = collector("Mixed retention", "collect-mixed")
                + collector("Small batches", "collect-small")
                + collector("A compacted topic", "collect-compacted");
        return rows.isEmpty()
                ? ""
                : "| Thalweg's collector | MB/s | Peak disk use, MB | Share of the formula | Disk reads/s"
                        + " | Disk writes/s | Slowest ack, ms |\n|---|---:|---:|---:|---:|---:|---:|\n" + rows;
    }

    private String collector(String title, String scenario) {
        List<String> cells = Stream.of(
                        RATE,
                        Metric.PEAK_DISK_MEGABYTES,
                        Metric.SHARE_OF_FORMULA,
                        Metric.DISK_READS_PER_SECOND,
                        Metric.DISK_WRITES_PER_SECOND,
                        Metric.ACK_MAX)
                .map(metric -> new Row(title, scenario, metric).cell(results, "Thalweg"))
                .toList();
        return cells.get(0).isEmpty() ? "" : "| " + title + " " + Markdown.row(cells);
    }

    private List<String> notes(Note... kinds) {
        return Arrays.stream(kinds)
                .flatMap(kind -> results.notes(kind).stream())
                .toList();
    }
}
