package io.thalweg.benchmark.load;

import java.util.List;

/** A figure of a run. 1 KB is 1 000 bytes, 1 MB and 1 GB are 10^6 and 10^9; bytes are those of values. */
public enum Metric {
    RECORDS_PER_SECOND("records/s", true),
    MEGABYTES_PER_SECOND("MB/s", true),
    TRANSACTIONS_PER_SECOND("transactions/s", true),
    /** The rate of a queue's workers, divided by that of the same number of threads that only do the work. */
    SHARE_OF_CEILING("share of the rate without a broker", true),
    /** Of all brokers and the load generator. */
    CPU_SECONDS_PER_GIGABYTE("CPU-s/GB", false),
    RECORDS_PER_CPU_SECOND("records per CPU-s", true),
    /** Of a whole process, including its start. */
    PROGRAM_SECONDS("program s", false),
    PROGRAM_CPU_SECONDS("program CPU-s", false),
    PROGRAM_CPU("program CPU-s/GB", false),
    CREATE_CPU("create CPU-s/GB", false),
    VERIFY_CPU("verify CPU-s/GB", false),
    RESTORE_CPU("restore CPU-s/GB", false),
    BROKER_CPU_MICROS("broker CPU microseconds per record", false),
    /** The part of all CPU time that the store used after the last write. */
    DEFERRED_SHARE("share of CPU time after the last write", false),
    /** Written to the disk for each byte of a value and each of its replicas. */
    DISK_BYTES("bytes on disk per byte", false),
    ACK_P50("ack p50 ms", false),
    ACK_P99("ack p99 ms", false),
    ACK_P999("ack p99.9 ms", false),
    ACK_MAX("ack max ms", false),
    CALL_P50("call p50 ms", false),
    CALL_P99("call p99 ms", false),
    /** From the last acknowledgement until every replica has indexed every record. */
    INDEX_CATCH_UP("ms until the index is complete", false),
    END_TO_END_P50("end to end p50 ms", false),
    END_TO_END_P99("end to end p99 ms", false),
    END_TO_END_P999("end to end p99.9 ms", false),
    /** Read from the disk for each byte of a value that was consumed. */
    DISK_READ_BYTES("disk bytes read per byte", false),
    PARTITION_READ("ms to read one partition", false),
    BROKER_CPU_MILLIS("broker CPU ms per second", false),
    CLIENT_CPU_MILLIS("client CPU ms per second", false),
    /** Sent and received by the client. */
    NETWORK_BYTES("network bytes per second", false),
    /** Of the partition that waited longest. */
    WORST_GAP("worst partition ms", false),
    MEDIAN_GAP("median partition ms", false),
    FIRST_MINUTE("records/s, first minute", true),
    LAST_MINUTE("records/s, last minute", true),
    FIRST_MINUTE_CPU("CPU-s/GB, first minute", false),
    LAST_MINUTE_CPU("CPU-s/GB, last minute", false),
    FIRST_PART("records/s, first 5% of the data", true),
    LAST_PART("records/s, last 5%", true),
    SLOWEST_PART("records/s, slowest 5%", true),
    /** Of records of another topic, at a fixed rate, while one is deleted. */
    DELETION_ACK_MAX("ack max ms in another topic during the deletion", false),
    /** From the kill to the first record that the broker acknowledges again. */
    RESTART("first record after s", false),
    /** From the kill until every partition has acknowledged a new record. */
    FAILOVER("failover s", false),
    /** From the start of a killed broker until all its replicas are in sync. */
    REJOIN("restart s", false),
    HEAP_MEGABYTES("live heap MB", false),
    STORED_BYTES("stored bytes per record and replica", false),
    SHARE_OF_UNTIERED("share of the untiered rate", true),
    /** If it is low, the uploads have not kept up, and the write rate is not sustainable. */
    UPLOADED_SHARE("share uploaded at the last ack", true),
    FIRST_COLD_RECORD("first cold record ms", false),
    REPLAY("replay of one partition MB/s", true),
    PUTS_PER_GIB("PUTs per GiB", false),
    GETS_PER_GIB("GETs per GiB", false),
    IDLE_PUTS("PUTs of idle partitions", false),
    SEGMENTS("segments", true),
    CREATE_TOPIC("create the topic ms", false),
    /** Resident, of the broker that has most. */
    BROKER_MEGABYTES("MB per broker", false),
    BUSY_CORES("CPUs, brokers and client", false),
    IDLE_CORES("CPUs, all brokers", false),
    /** Used by the JIT compilers of the brokers and the load generator. Near zero after a sufficient warm-up. */
    COMPILER_CORES("CPUs of JIT compilers", false),
    /** Used by the other systems, which wait for their turn. */
    STANDBY_CORES("CPUs of idle systems", false),
    /** Used by everything else, including the kernel's writeback. */
    FOREIGN_CORES("CPUs of other processes", false),
    /** The rate of {@link FreeMemory#touch} before the measurement. */
    MEMORY_WARM_UP("MB/s of the memory warm-up", true),
    DISK_READS("disk reads", false),
    DISK_READS_PER_MEGABYTE("disk reads per MB", false),
    DISK_READS_PER_THOUSAND_RECORDS("disk reads per 1,000 records", false),
    DISK_READS_PER_SECOND("disk reads/s", false),
    DISK_WRITES_PER_SECOND("disk writes/s", false),
    DISK_READ_RATE("disk MB/s read", false),
    DISK_WRITE_RATE("disk MB/s written", false),
    DEMOTED_BROKERS("demoted brokers", false),
    PEAK_DISK_MEGABYTES("peak disk use MB", false),
    /** The peak disk use, divided by the size that the manual recommends. */
    SHARE_OF_FORMULA("share of the sizing formula", false),
    KIB_PER_ROUND_TRIP("KiB per round trip", true),
    FAILED_RECORDS("failed records", false);

    private final String title;
    private final boolean moreIsBetter;

    Metric(String title, boolean moreIsBetter) {
        this.title = title;
        this.moreIsBetter = moreIsBetter;
    }

    /** Returns the metrics that show whether a measurement was disturbed. */
    public static List<Metric> conditions() {
        return List.of(COMPILER_CORES, STANDBY_CORES, FOREIGN_CORES, MEMORY_WARM_UP);
    }

    /** Name and unit. */
    public String title() {
        return title;
    }

    public boolean moreIsBetter() {
        return moreIsBetter;
    }
}
