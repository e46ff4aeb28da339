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
            A figure with a range is the median, minimum and maximum of up to %d tries.
            Any other figure comes from one try.""";

    private static final String INTRODUCTION = """
            Each system ran three brokers on the same machine. Records have 1 KB, topics have 12 partitions with
            three replicas, and producers send as fast as they can, unless a row says otherwise. Thalweg syncs each
            write to disk, and Kafka does not.""";
    private static final String SINGLE = """
            *Single writes* come from 200 producers in one JVM, with their own connections. Each writes to the
            partitions in turn, and waits for each acknowledgement. A try lasts five minutes, except with 20
            producers and with fsync in Kafka (`flush.messages=1`).""";
    private static final String AT_REST = """
            *Bytes at rest* are the growth of the data directories after a million records, each in its own batch,
            in 24 partitions. They include indexes and journals, but not preallocated zeros. *Disk bytes* are all
            bytes written to the device.""";
    private static final String LARGE = """
            The writes with zstd and without fsync (`durability=os`) use 256 KB batches. The writes with keys use
            16 KB batches, which rarely fill among 1,000 partitions.""";
    private static final String START = """
            The *first minute* begins when new brokers have created their first topic. The client is also new, and
            uses 16 KB batches.""";
    private static final String READS = """
            The cold read follows a write of 500 KB to each partition, in 16 KB batches, and a drop of the page
            cache. Each try is the mean of five partitions. Memory also depends on the earlier tests of the same
            brokers: the single writes have their own, and the reads follow writes with large batches. *Idle CPU* is
            the sum of the three brokers, without their JIT compilers.""";
    private static final String SCALE = """
            Each try starts new brokers, creates topics of 1,000 partitions, and writes a record to each
            partition. *Idle CPU* is the sum of the three brokers, without their JIT compilers. *Live heap* is
            that of one broker after a full garbage collection. *Failover* lasts from `kill -9` of a broker that
            does not lead the metadata until every partition has acknowledged a new record, with the default
            timeouts of each system. *Restart* lasts from the start of that broker until all replicas are in sync.""";
    private static final String DATA = """
            The [data file](%1$s/results.tsv) has every try and the full method, and there is a
            [summary](%1$s/figures.tsv). This command repeats the run in about two and a half hours:""";
    private static final String METHOD = """
            The systems take turns with equal heaps and limits. Producers are idempotent, and wait for all in-sync
            replicas. Most measurements last only seconds, after a warm-up. CPU time is the sum of the brokers and
            the client, and memory is the resident size of the largest broker. The CPU time and disk bytes of
            saturated writes include the work that Thalweg's store does in the following minute. The figures have
            these biases:""";
    private static final String IDLE_BIAS = """
            The waiting cluster keeps running. Thalweg's takes more CPU time than Kafka's, which favors Thalweg.""";
    private static final String KERNEL_BIAS = """
            CPU time excludes the kernel's writes of the page cache. A virtual machine's first access to memory is
            slow, which penalizes Kafka in the first minute.""";
    private static final String DISK_BIAS = """
            The harness therefore touches and releases 8 GiB before each write with uncompressed batches. While the
            host takes released memory back, the virtual disk stalls for up to 0.3 s at a time, which penalizes
            Thalweg's syncs.""";
    private static final String DEFAULTS_BIAS = """
            Kafka's failover includes its session timeout of 9 s, whereas Thalweg notices the closed port. Kafka's
            memory includes a larger young generation, and a cleaner buffer of 128 MiB.""";
    private static final String SETUP_BIAS = """
            Thalweg's size at rest is measured after its garbage collection.""";
    static final String WARM_UP_BIAS = """
            Some figures may understate a system, because it was not steady after its warm-up. The data file
            names them.""";
    private static final String KAFKA_CLIENT = """
            Kafka's Java client ran against the [Kafka port](kafka.md) and against Kafka, with the method of the
            [benchmarks](#benchmarks).""";
    private static final String TRANSACTIONS = """
            Each loop reads ten records of 100 bytes, writes them back, and commits them with their offsets. The
            method is that of the [benchmarks](#benchmarks).""";
    private static final String QUEUES = """
            Workers acknowledge a backlog of 100-byte records in three partitions, as a [queue](queues.md) without
            order, and do no other work. Thalweg's workers belong to one listener, and each of Kafka's is a share
            consumer. The method is that of the [benchmarks](#benchmarks).""";
    private static final String README = """
            Thalweg and Apache Kafka each ran three brokers with three replicas on one machine. With their defaults,
            Thalweg syncs a record to disk before it acknowledges it, and Kafka does not.""";

    private static final String README_LINK = """
            The idle cluster of the other system also ran, which favors Thalweg.
            [Performance](docs/performance.md) has the machine, the method, its other biases and more results.""";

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
        String directory = dataDirectory(file);
        Path data = Files.createDirectories(file.resolveSibling(directory));
        Files.writeString(data.resolve("figures.tsv"), new Tables(results, scenarios).data());
        results.copyTo(data.resolve("results.tsv"));
        Chart.write(data);
        PageSection.write(file, benchmarks(directory, caveat));
        PageSection.write(file, section("## Kafka's client", KAFKA_CLIENT, PageTable.KAFKA_CLIENT));
        PageSection.write(file, section("## Transactions", TRANSACTIONS, PageTable.TRANSACTIONS));
        PageSection.write(file, section("## Queues", QUEUES, PageTable.QUEUES));
    }

    static String dataDirectory(Path page) {
        return String.valueOf(page.getFileName()).replace(".md", "");
    }

    /** Replaces the performance section of the README with a summary of the page. */
    public void writeReadme(Path file) throws IOException {
        PageSection.write(
                file,
                Markdown.blocks(
                        "## Performance",
                        Markdown.paragraph(README),
                        PageTable.README.text(results),
                        Markdown.paragraph(tries() + " " + README_LINK)));
    }

    private String benchmarks(String directory, String caveat) {
        return Markdown.blocks(
                "## Benchmarks",
                Markdown.paragraph(INTRODUCTION),
                Markdown.paragraph(String.join(" ", notes(Note.MACHINE), notes(Note.DISK), caveat)),
                Markdown.paragraph(tries() + " " + Ratio.RULE),
                "### Writes",
                PageTable.WRITES.text(results),
                Markdown.list(List.of(SINGLE, AT_REST, LARGE, START)),
                section("### Reads and memory", READS, PageTable.READS),
                section("### Many partitions", SCALE, PageTable.SCALE),
                "### Benchmark method",
                Markdown.paragraph(DATA.formatted(directory)),
                "```\ndeploy/benchmark/run.sh --published --results run.tsv --report docs/performance.md\n```",
                Markdown.paragraph(METHOD),
                Markdown.list(biases()));
    }

    private List<String> biases() {
        List<String> biases = new ArrayList<>(List.of(IDLE_BIAS, KERNEL_BIAS, DISK_BIAS, DEFAULTS_BIAS, SETUP_BIAS));
        if (results.has(Note.WARM_UP)) {
            biases.add(WARM_UP_BIAS);
        }
        biases.addAll(results.notes(Note.PROBLEM));
        return biases;
    }

    private String section(String heading, String text, PageTable table) {
        return Markdown.blocks(heading, Markdown.paragraph(text), table.text(results));
    }

    private String notes(Note kind) {
        return String.join(" ", results.notes(kind));
    }

    private String tries() {
        int tries = results.maxTries();
        return tries > 1 ? RANGES.formatted(tries) : "Each figure comes from one try.";
    }
}
