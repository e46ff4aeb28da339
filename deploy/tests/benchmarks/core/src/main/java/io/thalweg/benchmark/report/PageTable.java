package io.thalweg.benchmark.report;

import io.thalweg.benchmark.load.Metric;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A table of the performance page or the README. Rows and columns without figures are omitted.
 *
 * @param columns the first is compared with Kafka
 */
record PageTable(List<Column> columns, List<Row> rows) {
    private static final Column THALWEG = new Column("Thalweg", "Thalweg");
    private static final Column PORT = new Column("Thalweg", "Thalweg with Kafka's client");
    private static final Column KAFKA = new Column("Kafka", "Kafka");
    private static final Column NATS = new Column("NATS", "NATS");

    /** A smaller factor is reported as no difference. */
    private static final double MIN_FACTOR = 1.05;

    private static final int MIN_TRIES = 3;

    private static final String SMALL = "produce-1kb-12p";
    private static final String LARGE = "large-1kb-12p";
    private static final String HOT = "consume-hot-1kb";
    private static final Metric RATE = Metric.RECORDS_PER_SECOND;
    private static final Metric COST = Metric.CPU_SECONDS_PER_GIGABYTE;
    private static final Metric EFFICIENCY = Metric.RECORDS_PER_CPU_SECOND;

    /** Scenarios without a ratio, however clear one run is. The text of {@link Page} gives the reason for each. */
    private static final Set<String> UNCONFIRMED = Set.of(LARGE, "transactions-1", "transactions-32");

    private static final Row SMALL_RATE = new Row("Writes with 16 KB batches, records/s", SMALL, RATE);
    private static final Row LARGE_RATE = new Row("Writes with 256 KB batches, records/s", LARGE, RATE);
    private static final Row LARGE_COST = new Row("Writes with 256 KB batches, CPU seconds per GB", LARGE, COST);
    private static final Row SUSTAINED = new Row("Writes, the last GB of 20, records/s", "day-20gb", Metric.LAST_PART);
    private static final Row PACED_P50 =
            new Row("Writes at 1,000 records/s, median latency in ms", "latency-1000", Metric.ACK_P50);
    private static final Row PACED_P99 =
            new Row("Writes at 1,000 records/s, p99 latency in ms", "latency-1000", Metric.ACK_P99);
    private static final Row HOT_RATE = new Row("Cached reads, records/s", HOT, RATE);
    private static final Row HOT_COST = new Row("Cached reads, records per CPU second", HOT, EFFICIENCY);

    static final PageTable README = new PageTable(
            List.of(THALWEG, KAFKA), List.of(SMALL_RATE, LARGE_RATE, SUSTAINED, PACED_P50, PACED_P99, HOT_COST));

    static final PageTable HEADLINE = new PageTable(
            List.of(THALWEG, KAFKA, NATS),
            List.of(
                    SMALL_RATE,
                    new Row("Writes with 16 KB batches, CPU seconds per GB", SMALL, COST),
                    LARGE_RATE,
                    LARGE_COST,
                    new Row("Writes with 256 KB batches, p99 latency in ms", LARGE, Metric.ACK_P99),
                    new Row("Writes with 256 KB batches, disk bytes per byte and replica", LARGE, Metric.DISK_BYTES),
                    new Row("Writes with 256 KB batches, broker memory in MB", LARGE, Metric.BROKER_MEGABYTES),
                    PACED_P50,
                    PACED_P99,
                    HOT_RATE,
                    HOT_COST));

    static final PageTable MORE = new PageTable(
            List.of(THALWEG, KAFKA),
            List.of(
                    new Row("Writes to one partition, records/s", "large-1kb-1p", RATE),
                    new Row("Writes with zstd, records/s", LARGE + "-zstd", RATE),
                    new Row("Writes without fsync, records/s", LARGE + "-os", RATE),
                    new Row("Writes without fsync, CPU seconds per GB", LARGE + "-os", COST),
                    new Row("Writes, the first GB of 20, records/s", "day-20gb", Metric.FIRST_PART),
                    SUSTAINED,
                    new Row("Mixed retention, records/s", "mixed-retention", RATE),
                    new Row("Mixed retention, disk bytes per byte and replica", "mixed-retention", Metric.DISK_BYTES),
                    new Row("Lagging consumer, records/s", "consume-behind", RATE),
                    new Row("Lagging consumer, CPU seconds per GB", "consume-behind", COST),
                    new Row("Cold reads, records/s", "consume-cold-1kb", RATE),
                    new Row("Cold reads, records per CPU second", "consume-cold-1kb", EFFICIENCY),
                    new Row("Cold read of one among 1,000 partitions, ms", "consume-cold-1000p", Metric.PARTITION_READ),
                    new Row("Write pause after `kill -9` of a broker, ms", "kill-leader", Metric.WORST_GAP)));

    static final PageTable KAFKA_CLIENT = new PageTable(
            List.of(PORT, KAFKA),
            List.of(
                    SMALL_RATE,
                    LARGE_RATE,
                    LARGE_COST,
                    HOT_RATE,
                    HOT_COST,
                    new Row("Idle consumer, broker CPU ms per second", "idle-consumer", Metric.BROKER_CPU_MILLIS),
                    new Row("Idle consumer, client CPU ms per second", "idle-consumer", Metric.CLIENT_CPU_MILLIS),
                    new Row("Idle consumer, network bytes per second", "idle-consumer", Metric.NETWORK_BYTES)));

    static final PageTable TRANSACTIONS = new PageTable(List.of(PORT, KAFKA), loops("Kafka's client"));

    static final PageTable LISTENER = new PageTable(
            List.of(THALWEG, KAFKA),
            Stream.concat(
                            loops("Listener").stream(),
                            Stream.of(
                                    new Row("Default listener, exactly once, records/s", "listener-exactly-once", RATE),
                                    new Row(
                                            "Default listener, at least once, records/s",
                                            "listener-at-least-once",
                                            RATE)))
                    .toList());

    /** @param system the title of the system in the results */
    record Column(String heading, String system) {}

    record Row(String title, String scenario, Metric metric) {}

    private static List<Row> loops(String client) {
        return List.of(
                new Row(client + ", 1 loop, transactions/s", "transactions-1", Metric.TRANSACTIONS_PER_SECOND),
                new Row(client + ", 32 loops, transactions/s", "transactions-32", Metric.TRANSACTIONS_PER_SECOND));
    }

    /** Returns the table in Markdown, or a sentence if the first column has no figures. */
    String text(Results results, Function<Spread, String> format) {
        List<Row> measured = rows.stream()
                .filter(row -> spread(results, columns.get(0), row).isPresent())
                .toList();
        if (measured.isEmpty()) {
            return "The last run did not include these measurements.";
        }
        List<Column> shown = columns.stream()
                .filter(column -> measured.stream()
                        .anyMatch(row -> spread(results, column, row).isPresent()))
                .toList();
        List<String> head = new ArrayList<>(List.of("Measurement"));
        shown.forEach(column -> head.add(column.heading));
        head.add("Thalweg vs. Kafka");
        StringBuilder table = new StringBuilder(Markdown.row(head) + "|---" + "|---:".repeat(shown.size()) + "|---|\n");
        for (Row row : measured) {
            List<String> cells = new ArrayList<>(List.of(row.title));
            shown.forEach(
                    column -> cells.add(spread(results, column, row).map(format).orElse("")));
            cells.add(spread(results, columns.get(0), row)
                    .flatMap(ours -> spread(results, KAFKA, row).map(theirs -> verdict(row, ours, theirs)))
                    .orElse(""));
            table.append(Markdown.row(cells));
        }
        return table.toString();
    }

    private static Optional<Spread> spread(Results results, Column column, Row row) {
        return results.spread(column.system, row.scenario, row.metric);
    }

    /** Returns the ratio of the medians, or only its direction if the figures do not support a ratio. */
    static String verdict(Row row, Spread ours, Spread theirs) {
        if (ours.median() == 0 || theirs.median() == 0) {
            return "";
        }
        double factor = Math.max(ours.median() / theirs.median(), theirs.median() / ours.median());
        if (factor < MIN_FACTOR) {
            return "no clear difference";
        }
        if (UNCONFIRMED.contains(row.scenario)) {
            return "unconfirmed";
        }
        String direction = row.metric.moreIsBetter() == (ours.median() > theirs.median()) ? "better" : "worse";
        if (ours.count() < MIN_TRIES || theirs.count() < MIN_TRIES) {
            return direction + ", but too few tries";
        }
        if (ours.overlaps(theirs)) {
            return direction + ", but ranges overlap";
        }
        return Figure.factor(factor) + " times " + direction;
    }
}
