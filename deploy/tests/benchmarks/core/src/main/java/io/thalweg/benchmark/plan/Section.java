package io.thalweg.benchmark.plan;

import io.thalweg.benchmark.load.Metric;
import java.util.List;

/** Scenarios that have the same figures and the same warm-up, and share a table. */
public enum Section {
    SINGLE("Produce one record at a time, linger 0"),
    LONG_SINGLE("Produce one record at a time for five minutes, which includes the deferred work of the store"),
    PRODUCE("Produce with Kafka's default batching (16 KB, linger 5 ms)"),
    PRODUCE_LARGE("Produce with 256 KB batches, linger 10 ms"),
    PARTITIONS("Produce with keys, to many partitions and beside them (16 KB, linger 5 ms)"),
    LATENCY("Latency at a fixed rate, linger 0"),
    CONSUME("Consume with one consumer"),
    TRANSACTIONS("Consume, transform and produce, with records of 100 B"),
    QUEUES("Share groups without order, with a backlog of records of 100 B in 3 partitions"),
    KEY_CALLS("Calls by key from 16 threads, with records of 1 KB unless noted"),
    KEY_INDEX("Produce with 100,000 keys, with and without the key index (16 KB, linger 5 ms)"),
    NODE("A Node.js process, with records of 100 B; the rate excludes its start"),
    COMMANDS("The commands produce and consume, with lines of 100 B"),
    COPIES("Commands that copy a topic with one replica and records of 1 KB"),
    CALLS("One record of 100 B per transaction, or per call of a queue"),
    BUSY("Latency of 100 records/s beside saturated consumers in the same process, linger 0"),
    RETENTION("Produce with 256 KB batches while retention deletes records"),
    DAY("A long write with 256 KB batches to 12 partitions that keep 200 MB each"),
    IDLE_CONSUMER("A consumer of partitions without writes"),
    FAILOVER("Write pause after kill -9 of a broker, at 1,000 records/s"),
    SUSTAINED("The first ten minutes of new brokers, with 256 KB batches and 12 partitions that keep 200 MB each"),
    START("The first minute of new brokers and a new client (16 KB, linger 5 ms)"),
    STORED("Disk space at rest"),
    SCALE("Many partitions with three replicas"),
    TIER_TRANSFER("Tiered storage, with 50 ms per request to the bucket"),
    TIER_SEGMENTS("Heap and restart of a broker, by the number of segments in the bucket"),
    IDLE("Brokers without clients"),
    RESTART("Restart after kill -9 of a broker whose partitions have no other replica");

    private static final List<Metric> PRODUCE_METRICS = List.of(
            Metric.RECORDS_PER_SECOND,
            Metric.MEGABYTES_PER_SECOND,
            Metric.ACK_P50,
            Metric.ACK_P99,
            Metric.CPU_SECONDS_PER_GIGABYTE,
            Metric.DEFERRED_SHARE,
            Metric.DISK_BYTES,
            Metric.BROKER_MEGABYTES);
    private static final List<Metric> SINGLE_METRICS = List.of(
            Metric.RECORDS_PER_SECOND,
            Metric.RECORDS_PER_CPU_SECOND,
            Metric.BROKER_CPU_MICROS,
            Metric.DEFERRED_SHARE,
            Metric.ACK_P50,
            Metric.ACK_P99,
            Metric.DISK_BYTES,
            Metric.BROKER_MEGABYTES);
    private static final List<Metric> LATENCY_METRICS = List.of(
            Metric.ACK_P50,
            Metric.ACK_P99,
            Metric.ACK_P999,
            Metric.ACK_MAX,
            Metric.END_TO_END_P50,
            Metric.END_TO_END_P99,
            Metric.END_TO_END_P999);
    private static final List<Metric> SUSTAINED_METRICS = List.of(
            Metric.RECORDS_PER_SECOND,
            Metric.ACK_P99,
            Metric.DISK_BYTES,
            Metric.FIRST_MINUTE,
            Metric.LAST_MINUTE,
            Metric.FIRST_MINUTE_CPU,
            Metric.LAST_MINUTE_CPU);

    private static final List<Metric> KEY_CALL_METRICS = List.of(
            Metric.RECORDS_PER_SECOND,
            Metric.CALL_P50,
            Metric.CALL_P99,
            Metric.RECORDS_PER_CPU_SECOND,
            Metric.BROKER_CPU_MICROS,
            Metric.BROKER_MEGABYTES);
    private static final List<Metric> KEY_INDEX_METRICS = List.of(
            Metric.RECORDS_PER_SECOND,
            Metric.ACK_P99,
            Metric.CPU_SECONDS_PER_GIGABYTE,
            Metric.BROKER_CPU_MICROS,
            Metric.DISK_BYTES,
            Metric.INDEX_CATCH_UP);
    private static final List<Metric> PROGRAM_METRICS = List.of(
            Metric.PROGRAM_CPU_SECONDS, Metric.PROGRAM_SECONDS, Metric.RECORDS_PER_SECOND, Metric.BROKER_CPU_MICROS);
    private static final List<Metric> COPY_METRICS = List.of(
            Metric.PROGRAM_CPU,
            Metric.CREATE_CPU,
            Metric.VERIFY_CPU,
            Metric.RESTORE_CPU,
            Metric.PROGRAM_SECONDS,
            Metric.BROKER_CPU_MICROS);
    private static final List<Metric> TIER_METRICS = List.of(
            Metric.RECORDS_PER_SECOND,
            Metric.SHARE_OF_UNTIERED,
            Metric.UPLOADED_SHARE,
            Metric.FIRST_COLD_RECORD,
            Metric.REPLAY,
            Metric.PUTS_PER_GIB,
            Metric.GETS_PER_GIB,
            Metric.IDLE_PUTS);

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
            case PRODUCE, PRODUCE_LARGE, RETENTION, START -> PRODUCE_METRICS;
            case SINGLE, LONG_SINGLE -> SINGLE_METRICS;
            case PARTITIONS ->
                List.of(
                        Metric.RECORDS_PER_SECOND,
                        Metric.ACK_P99,
                        Metric.CPU_SECONDS_PER_GIGABYTE,
                        Metric.BROKER_MEGABYTES,
                        Metric.CREATE_TOPIC);
            case LATENCY, BUSY -> LATENCY_METRICS;
            case CONSUME ->
                List.of(
                        Metric.RECORDS_PER_SECOND,
                        Metric.RECORDS_PER_CPU_SECOND,
                        Metric.CPU_SECONDS_PER_GIGABYTE,
                        Metric.PARTITION_READ,
                        Metric.DISK_READ_BYTES,
                        Metric.BROKER_MEGABYTES);
            case IDLE_CONSUMER ->
                List.of(Metric.BROKER_CPU_MILLIS, Metric.CLIENT_CPU_MILLIS, Metric.NETWORK_BYTES, Metric.CREATE_TOPIC);
            case TRANSACTIONS ->
                List.of(Metric.TRANSACTIONS_PER_SECOND, Metric.RECORDS_PER_SECOND, Metric.RECORDS_PER_CPU_SECOND);
            case QUEUES ->
                List.of(
                        Metric.RECORDS_PER_SECOND,
                        Metric.SHARE_OF_CEILING,
                        Metric.RECORDS_PER_CPU_SECOND,
                        Metric.BUSY_CORES);
            case KEY_CALLS, CALLS -> KEY_CALL_METRICS;
            case NODE, COMMANDS -> PROGRAM_METRICS;
            case COPIES -> COPY_METRICS;
            case KEY_INDEX -> KEY_INDEX_METRICS;
            case DAY ->
                List.of(
                        Metric.FIRST_PART,
                        Metric.LAST_PART,
                        Metric.SLOWEST_PART,
                        Metric.BROKER_MEGABYTES,
                        Metric.DELETION_ACK_MAX);
            case SUSTAINED -> SUSTAINED_METRICS;
            case STORED -> List.of(Metric.STORED_BYTES);
            case SCALE ->
                List.of(
                        Metric.BROKER_CPU_MILLIS,
                        Metric.HEAP_MEGABYTES,
                        Metric.BROKER_MEGABYTES,
                        Metric.FAILOVER,
                        Metric.REJOIN);
            case TIER_TRANSFER -> TIER_METRICS;
            case TIER_SEGMENTS -> List.of(Metric.SEGMENTS, Metric.HEAP_MEGABYTES, Metric.RESTART);
            case IDLE ->
                List.of(Metric.BROKER_MEGABYTES, Metric.IDLE_CORES, Metric.BROKER_CPU_MILLIS, Metric.CREATE_TOPIC);
            case FAILOVER -> List.of(Metric.WORST_GAP, Metric.MEDIAN_GAP);
            case RESTART -> List.of(Metric.RESTART);
        };
    }

    /** Whether its scenarios use calls or programs that only Thalweg's load generator has. */
    boolean needsThalweg() {
        return switch (this) {
            case NODE, COMMANDS, COPIES, CALLS, BUSY -> true;
            default -> false;
        };
    }

    /** Whether each try starts a process. It never becomes steady, so its warm-up is one run with a small input. */
    public boolean runsPrograms() {
        return this == NODE || this == COMMANDS || this == COPIES;
    }

    /** Whether its scenarios write gigabytes during the measurement. */
    boolean fillsPageCache() {
        return switch (this) {
            case PRODUCE, PRODUCE_LARGE, PARTITIONS, KEY_INDEX, RETENTION, DAY, SUSTAINED, START, TIER_TRANSFER -> true;
            default -> false;
        };
    }

    /** Whether its scenarios measure brokers that have just started. */
    public boolean needsNewBrokers() {
        return switch (this) {
            case SUSTAINED, IDLE, RESTART, START, STORED, SCALE, TIER_TRANSFER, TIER_SEGMENTS -> true;
            default -> false;
        };
    }
}
