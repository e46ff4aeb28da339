package io.thalweg.benchmark.plan;

import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.load.Workload.Span;
import java.util.List;

/** Scenarios that run one after the other on the same brokers, and stand in one table. */
public enum Section {
    PRODUCE("Produce, Kafka's default batching on both sides (16 KB, linger 5 ms)"),
    PRODUCE_LARGE("Produce, 256 KB batches, linger 10 ms"),
    PARTITIONS("Produce with keys, over many partitions and beside them (16 KB, linger 5 ms)"),
    LATENCY("Latency at a fixed rate, linger 0, from when a record was due"),
    CONSUME("Consume, one consumer of twelve partitions"),
    TRANSACTIONS("Consume, transform and produce, with records of 100 B"),
    DAY("A day of data at once: twelve partitions that keep 200 MB each, 256 KB batches"),
    SUSTAINED("The first ten minutes of new brokers: twelve partitions that keep 200 MB each, 256 KB batches"),
    IDLE("Brokers that nobody uses"),
    FAILOVER("Time without an acknowledgement after kill -9 of a broker, 1 000 records/s"),
    RESTART("Kill -9 of a broker that is written to, and start; its partitions have no other replica");

    private final String title;

    Section(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }

    /** What its table shows. */
    public List<Metric> metrics() {
        return switch (this) {
            case PRODUCE, PRODUCE_LARGE ->
                List.of(
                        Metric.RECORDS_PER_SECOND,
                        Metric.MEGABYTES_PER_SECOND,
                        Metric.ACK_P50,
                        Metric.ACK_P99,
                        Metric.CPU_SECONDS_PER_GIGABYTE,
                        Metric.DISK_BYTES,
                        Metric.BROKER_MEGABYTES);
            case PARTITIONS ->
                List.of(
                        Metric.RECORDS_PER_SECOND,
                        Metric.ACK_P99,
                        Metric.CPU_SECONDS_PER_GIGABYTE,
                        Metric.BROKER_MEGABYTES,
                        Metric.CREATE_TOPIC);
            case LATENCY ->
                List.of(
                        Metric.ACK_P50,
                        Metric.ACK_P99,
                        Metric.ACK_P999,
                        Metric.ACK_MAX,
                        Metric.END_TO_END_P50,
                        Metric.END_TO_END_P99,
                        Metric.END_TO_END_P999,
                        Metric.FIRST_ACK_P99,
                        Metric.FIRST_END_TO_END_P99);
            case CONSUME ->
                List.of(Metric.RECORDS_PER_SECOND, Metric.MEGABYTES_PER_SECOND, Metric.RECORDS_PER_CPU_SECOND);
            case TRANSACTIONS ->
                List.of(Metric.TRANSACTIONS_PER_SECOND, Metric.RECORDS_PER_SECOND, Metric.RECORDS_PER_CPU_SECOND);
            case DAY ->
                List.of(
                        Metric.FIRST_GIGABYTE,
                        Metric.LAST_GIGABYTE,
                        Metric.SLOWEST_GIGABYTE,
                        Metric.BROKER_MEGABYTES,
                        Metric.DELETION_ACK_MAX);
            case SUSTAINED ->
                List.of(
                        Metric.RECORDS_PER_SECOND,
                        Metric.ACK_P99,
                        Metric.DISK_BYTES,
                        Metric.FIRST_MINUTE,
                        Metric.LAST_MINUTE,
                        Metric.FIRST_MINUTE_CPU,
                        Metric.LAST_MINUTE_CPU);
            case IDLE -> List.of(Metric.BROKER_MEGABYTES, Metric.IDLE_CORES, Metric.CREATE_TOPIC);
            case FAILOVER -> List.of(Metric.WORST_GAP, Metric.MEDIAN_GAP);
            case RESTART -> List.of(Metric.RESTART);
        };
    }

    /** Whether the brokers are warmed up with plain writes before the first scenario. */
    boolean isWarm() {
        return this != IDLE && this != RESTART && this != SUSTAINED && this != TRANSACTIONS;
    }

    /** How long its scenarios run: as the user asked, unless their length is their subject. */
    Span span(Span asked) {
        return this == SUSTAINED ? new Span(0, 600) : asked;
    }

    /** Whether each scenario needs brokers of its own, as it leaves them in pieces. */
    boolean isDestructive() {
        return this == FAILOVER || this == RESTART;
    }
}
