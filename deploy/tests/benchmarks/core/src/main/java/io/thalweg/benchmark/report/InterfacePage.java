package io.thalweg.benchmark.report;

import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.plan.Catalogue;
import io.thalweg.benchmark.report.PageTable.Row;
import io.thalweg.benchmark.report.Results.Note;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The section of the performance page that compares each interface with its peer. It has its own data file. */
public final class InterfacePage {
    static final String DATA_FILE = "interfaces.tsv";

    private static final String NODE = """
            The Node.js clients have their default settings, and records have 100 bytes. Rates exclude the start.""";
    private static final String COMMANDS = "The commands read or write lines of 100 bytes.";
    private static final String KEYS = "Sixteen threads call by key, with records of 1 KB unless noted.";
    private static final String INDEX = "One producer writes to 100,000 keys, with and without the key index.";
    private static final String RELEASE = """
            These interfaces have no peer, and are compared with a release
            (`--systems thalweg,release`). Copies have records of 1 KB and one replica.""";
    private static final String KAFKA = "These rows repeat benchmarks with this build (`--systems thalweg,kafka`).";

    /** The notes that begin with these words give the version and the guarantees of a peer. */
    private static final List<String> PEER_NOTES = List.of(
            "KafkaJS",
            "Confluent",
            "kcat",
            "NATS",
            "For calls by key",
            "With the key index",
            "Apache Kafka",
            "Release");

    private static final String THALWEG = "Thalweg";
    private static final Metric RATE = Metric.RECORDS_PER_SECOND;
    private static final Metric EFFICIENCY = Metric.RECORDS_PER_CPU_SECOND;
    private static final Metric CPU = Metric.PROGRAM_CPU_SECONDS;

    private final Catalogue catalogue = new Catalogue(false);
    private final Results results;

    /** One figure of the scenarios that match these patterns. */
    private record Selection(Metric metric, List<String> scenarios) {}

    public InterfacePage(Results results) {
        this.results = results;
    }

    /** Replaces the section and its data file. */
    public void write(Path file) throws IOException {
        Path data = Files.createDirectories(file.resolveSibling(Page.dataDirectory(file)));
        results.copyTo(data.resolve(DATA_FILE));
        PageSection.write(
                file,
                Markdown.blocks(
                        "## Interfaces",
                        Markdown.paragraph(introduction(data)),
                        Markdown.paragraph(String.join(" ", results.notes(Note.MACHINE))),
                        peers(),
                        withoutPeers(),
                        Markdown.list(notes())));
    }

    private static String introduction(Path data) {
        return """
                `deploy/benchmark/run.sh interfaces` measures each interface beside its peers, with the method of the
                [benchmarks](#benchmarks). Each row names its scenario, and the [data file](%s/%s) has every try.
                Figures of *programs* cover one process, including its start. Other CPU times include the brokers.""".formatted(data.getFileName(), DATA_FILE);
    }

    private String peers() {
        Selection nodeCpu = of(CPU, "node-send-*", "node-consume-*");
        Selection nodeRate = of(RATE, "node-send-bulk-large", "node-consume-large");
        return Markdown.blocks(
                described(
                        NODE,
                        table(THALWEG, "KafkaJS", nodeCpu, nodeRate),
                        table(THALWEG, "Confluent's client", nodeCpu, nodeRate)),
                described(
                        COMMANDS,
                        table(THALWEG, "kcat", of(CPU, "commands"), of(Metric.PROGRAM_SECONDS, "command-*e-small"))),
                described(KEYS, table(THALWEG, "NATS", of(EFFICIENCY, "key_calls"))),
                described(INDEX, table("Key index", THALWEG, of(RATE, "key_index"))),
                described(
                        KAFKA,
                        table(
                                THALWEG,
                                "Kafka",
                                of(EFFICIENCY, "single-100b", "consume-hot-1kb"),
                                of(RATE, "produce-1kb-12p", "consume-hot-1kb"),
                                of(Metric.DISK_BYTES, "single-100b", "single-100b-fsync"))));
    }

    private String withoutPeers() {
        return described(
                RELEASE,
                table(
                        THALWEG,
                        "Release",
                        of(RATE, "node-work-*"),
                        of(EFFICIENCY, "calls"),
                        of(Metric.ACK_P50, "busy"),
                        of(Metric.ACK_P99, "busy"),
                        of(CPU, "backup-small", "mirror-small", "topic-copy-small"),
                        of(Metric.CREATE_CPU, "backup-large"),
                        of(Metric.VERIFY_CPU, "backup-large"),
                        of(Metric.RESTORE_CPU, "backup-large"),
                        of(Metric.PROGRAM_CPU, "mirror-large", "topic-copy-large")));
    }

    private static Selection of(Metric metric, String... scenarios) {
        return new Selection(metric, List.of(scenarios));
    }

    private String table(String ours, String theirs, Selection... selections) {
        List<Row> rows = Stream.of(selections)
                .flatMap(chosen -> catalogue.named(chosen.scenarios).stream()
                        .map(each -> new Row(
                                "`" + each.name() + "` (" + each.title() + "), " + chosen.metric.title(),
                                each.name(),
                                chosen.metric,
                                ours,
                                theirs)))
                .toList();
        return new PageTable(rows).text(results, ours, theirs).orElse("");
    }

    /** Returns nothing if the run has no figure for these tables. */
    private static String described(String text, String... tables) {
        String all = Markdown.blocks(tables);
        return all.isBlank() ? "" : Markdown.blocks(Markdown.paragraph(text), all);
    }

    private List<String> notes() {
        List<String> notes = new ArrayList<>(results.notes(Note.METHOD));
        notes.removeIf(note -> PEER_NOTES.stream().noneMatch(note::startsWith));
        if (results.has(Note.WARM_UP)) {
            notes.add(Page.WARM_UP_BIAS);
        }
        notes.addAll(results.notes(Note.PROBLEM));
        return notes;
    }
}
