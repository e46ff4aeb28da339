package io.thalweg.benchmark.report;

import io.thalweg.benchmark.load.Metric;
import java.util.List;
import java.util.Optional;

/** A table of the performance page or the README. It omits the rows that the run did not reach. */
record PageTable(List<Row> rows) {
    private static final String SINGLE = "single-100b-5min";
    private static final String FEW = "single-100b-20x";
    private static final String SMALL = "produce-1kb-12p";
    private static final String LARGE = "large-1kb-12p";
    private static final String HOT = "consume-hot-1kb";
    private static final String COLD = "consume-cold-1000p";
    private static final String MANY = "scale-10000p";
    private static final Metric RATE = Metric.RECORDS_PER_SECOND;
    private static final Metric COST = Metric.CPU_SECONDS_PER_GIGABYTE;
    private static final Metric EFFICIENCY = Metric.RECORDS_PER_CPU_SECOND;

    private static final Row SINGLE_COST =
            new Row("Single 100-byte writes, records per CPU second", SINGLE, EFFICIENCY);
    private static final Row SINGLE_DISK =
            new Row("Single 100-byte writes, disk bytes per byte and replica", SINGLE, Metric.DISK_BYTES);
    private static final Row KEYED = new Row("Writes with keys to 1,000 partitions, records/s", "keys-1kb-1000p", RATE);
    private static final Row SMALL_RATE = new Row("Writes with 16 KB batches, records/s", SMALL, RATE);
    private static final Row LARGE_RATE = new Row("Writes with 256 KB batches, records/s", LARGE, RATE);
    private static final Row LARGE_COST = new Row("Writes with 256 KB batches, CPU seconds per GB", LARGE, COST);
    private static final Row ZSTD = new Row("Writes with zstd, records/s", LARGE + "-zstd", RATE);
    private static final Row ZSTD_P99 = new Row("Writes with zstd, p99 latency in ms", LARGE + "-zstd", Metric.ACK_P99);
    private static final Row UNSYNCED = new Row("Writes without fsync, records/s", LARGE + "-os", RATE);
    private static final Row START = new Row("Writes in the first minute, records/s", "first-minute", RATE);
    private static final Row PACED_P50 =
            new Row("Writes at 1,000 records/s, median latency in ms", "latency-1000", Metric.ACK_P50);
    private static final Row PACED_P99 =
            new Row("Writes at 1,000 records/s, p99 latency in ms", "latency-1000", Metric.ACK_P99);
    private static final Row HOT_RATE = new Row("Cached reads, records/s", HOT, RATE);
    private static final Row HOT_COST = new Row("Cached reads, records per CPU second", HOT, EFFICIENCY);
    private static final Row COLD_TIME =
            new Row("Cold read of one among 1,000 partitions, ms", COLD, Metric.PARTITION_READ);
    private static final Row MEMORY = new Row("Broker memory after cached reads, MB", HOT, Metric.BROKER_MEGABYTES);
    private static final Row SINGLE_MEMORY =
            new Row("Broker memory after single writes, MB", SINGLE, Metric.BROKER_MEGABYTES);
    private static final Row AT_REST =
            new Row("Single 100-byte records, bytes at rest per replica", "stored-100b", Metric.STORED_BYTES);
    private static final Row MANY_IDLE =
            new Row("10,000 partitions, idle CPU ms per second", MANY, Metric.BROKER_CPU_MILLIS);
    private static final Row MANY_FAILOVER = new Row("10,000 partitions, failover in s", MANY, Metric.FAILOVER);

    static final PageTable README = of(SMALL_RATE, MANY_FAILOVER, SINGLE_DISK);

    static final PageTable CHART = of(
            SINGLE_COST,
            SINGLE_DISK,
            SMALL_RATE,
            KEYED,
            LARGE_RATE,
            ZSTD,
            ZSTD_P99,
            UNSYNCED,
            START,
            PACED_P50,
            PACED_P99,
            HOT_COST,
            HOT_COST.onPort(),
            COLD_TIME,
            SINGLE_MEMORY,
            MEMORY,
            AT_REST,
            MANY_IDLE,
            MANY_FAILOVER);

    static final PageTable WRITES = of(
            new Row("Single 100-byte writes, records/s", SINGLE, RATE),
            SINGLE_COST,
            new Row("Single 100-byte writes, p99 latency in ms", SINGLE, Metric.ACK_P99),
            SINGLE_DISK,
            new Row("Single writes of 20 producers, records/s", FEW, RATE),
            new Row("Single writes of 20 producers, records per CPU second", FEW, EFFICIENCY),
            new Row("Single writes with fsync in Kafka too, records/s", "single-100b-fsync", RATE),
            new Row("The same, disk bytes per byte and replica", "single-100b-fsync", Metric.DISK_BYTES),
            AT_REST,
            PACED_P50,
            PACED_P99,
            SMALL_RATE,
            new Row("Writes with 16 KB batches, CPU seconds per GB", SMALL, COST),
            KEYED,
            LARGE_RATE,
            LARGE_COST,
            new Row("Writes with 256 KB batches, p99 latency in ms", LARGE, Metric.ACK_P99),
            new Row("Writes with 256 KB batches, disk bytes per byte and replica", LARGE, Metric.DISK_BYTES),
            ZSTD,
            ZSTD_P99,
            new Row("Writes with zstd, disk bytes per byte and replica", LARGE + "-zstd", Metric.DISK_BYTES),
            UNSYNCED,
            new Row("Writes without fsync, p99 latency in ms", LARGE + "-os", Metric.ACK_P99),
            START,
            new Row("Writes in the first minute, p99 latency in ms", "first-minute", Metric.ACK_P99));

    static final PageTable READS = of(
            HOT_RATE,
            HOT_COST,
            COLD_TIME,
            SINGLE_MEMORY,
            MEMORY,
            new Row("Broker memory with 1,000 partitions, MB", COLD, Metric.BROKER_MEGABYTES),
            new Row("An empty cluster, idle CPU ms per second", "idle", Metric.BROKER_CPU_MILLIS));

    static final PageTable SCALE = of(
            MANY_IDLE,
            new Row("10,000 partitions, live heap in MB", MANY, Metric.HEAP_MEGABYTES),
            new Row("10,000 partitions, broker memory in MB", MANY, Metric.BROKER_MEGABYTES),
            MANY_FAILOVER,
            new Row("10,000 partitions, restart in s", MANY, Metric.REJOIN));

    static final PageTable KAFKA_CLIENT =
            of(LARGE_RATE.onPort(), LARGE_COST.onPort(), HOT_RATE.onPort(), HOT_COST.onPort());

    static final PageTable TRANSACTIONS = of(
            new Row("1 loop, transactions/s", "transactions-1", Metric.TRANSACTIONS_PER_SECOND).onPort(),
            new Row("32 loops, transactions/s", "transactions-32", Metric.TRANSACTIONS_PER_SECOND).onPort());

    static final PageTable QUEUES = of(
            new Row("8 workers, records/s", "queue-8", RATE),
            new Row("8 workers, records per CPU second", "queue-8", EFFICIENCY));

    /** One figure of two systems, which {@code ours} and {@code theirs} name as in the results. */
    record Row(String title, String scenario, Metric metric, String ours, String theirs) {
        Row(String title, String scenario, Metric metric) {
            this(title, scenario, metric, "Thalweg", "Kafka");
        }

        Row onPort() {
            return new Row(title + " (Kafka's client)", scenario, metric, ours + " with Kafka's client", theirs);
        }

        /** Returns a ratio that is above 1 if Thalweg is better. */
        Optional<Ratio> advantage(Results results) {
            return (metric.moreIsBetter()
                            ? results.ratio(ours, theirs, scenario, metric)
                            : results.ratio(theirs, ours, scenario, metric))
                    .map(Ratio::new);
        }

        String cell(Results results, String system) {
            return results.spread(system, scenario, metric)
                    .map(Figure::of)
                    .or(() -> results.gap(system, scenario))
                    .orElse("");
        }
    }

    private static PageTable of(Row... rows) {
        return new PageTable(List.of(rows));
    }

    /** Returns the table in Markdown, or a sentence if it has no rows. */
    String text(Results results) {
        return text(results, "Thalweg", "Kafka").orElse("The published run did not include these measurements.");
    }

    /** Returns the table with these titles of its columns, unless it has no rows. */
    Optional<String> text(Results results, String first, String second) {
        StringBuilder body = new StringBuilder();
        for (Row row : rows) {
            String ours = row.cell(results, row.ours);
            String theirs = row.cell(results, row.theirs);
            if (!ours.isEmpty() || !theirs.isEmpty()) {
                body.append(Markdown.row(List.of(
                        row.title,
                        ours,
                        theirs,
                        row.advantage(results).map(Ratio::verdict).orElse(""))));
            }
        }
        return body.isEmpty()
                ? Optional.empty()
                : Optional.of(Markdown.row(List.of("Measurement", first, second, first + " vs. " + second))
                        + "|---|---:|---:|---|\n" + body);
    }
}
