package io.thalweg.client.api.admin.statistics;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One broker's disk, and its traffic since it started. A rate is the difference of two answers with the same
 * {@code startedAt}, divided by the difference of their {@code uptime}.
 */
public final class BrokerStatistics {

    private final int brokerId;
    private final Instant startedAt;
    private final Duration uptime;
    private final long diskFreeBytes;
    private final long diskTotalBytes;
    private final long recordsIn;
    private final long bytesIn;
    private final long recordsOut;
    private final long bytesOut;
    private final LatencyBuckets produceLatency;
    private final @Nullable StoreStatistics store;

    /** Takes the figures that the methods of the same names return. */
    public BrokerStatistics(
            int brokerId,
            Instant startedAt,
            Duration uptime,
            long diskFreeBytes,
            long diskTotalBytes,
            long recordsIn,
            long bytesIn,
            long recordsOut,
            long bytesOut,
            LatencyBuckets produceLatency) {
        this.brokerId = brokerId;
        this.startedAt = startedAt;
        this.uptime = uptime;
        this.diskFreeBytes = diskFreeBytes;
        this.diskTotalBytes = diskTotalBytes;
        this.recordsIn = recordsIn;
        this.bytesIn = bytesIn;
        this.recordsOut = recordsOut;
        this.bytesOut = bytesOut;
        this.produceLatency = produceLatency;
        this.store = null;
    }

    private BrokerStatistics(BrokerStatistics other, StoreStatistics store) {
        this.brokerId = other.brokerId;
        this.startedAt = other.startedAt;
        this.uptime = other.uptime;
        this.diskFreeBytes = other.diskFreeBytes;
        this.diskTotalBytes = other.diskTotalBytes;
        this.recordsIn = other.recordsIn;
        this.bytesIn = other.bytesIn;
        this.recordsOut = other.recordsOut;
        this.bytesOut = other.bytesOut;
        this.produceLatency = other.produceLatency;
        this.store = store;
    }

    /** Returns a copy that also has the statistics of the store. */
    public BrokerStatistics withStore(StoreStatistics statistics) {
        return new BrokerStatistics(this, statistics);
    }

    /** Returns how the store uses the disk; empty for a broker before version 0.3.0. */
    public Optional<StoreStatistics> store() {
        return Optional.ofNullable(store);
    }

    /** Which broker. */
    public int brokerId() {
        return brokerId;
    }

    /** When the counts were 0, by the broker's clock. */
    public Instant startedAt() {
        return startedAt;
    }

    /** Time since the start, by a steady clock. */
    public Duration uptime() {
        return uptime;
    }

    /** Free space of the data folder's file system. */
    public long diskFreeBytes() {
        return diskFreeBytes;
    }

    /** Size of the data folder's file system. */
    public long diskTotalBytes() {
        return diskTotalBytes;
    }

    /** Records acknowledged to producers. */
    public long recordsIn() {
        return recordsIn;
    }

    /** Bytes of batches acknowledged to producers, as compressed. */
    public long bytesIn() {
        return bytesIn;
    }

    /** Records sent to consumers. */
    public long recordsOut() {
        return recordsOut;
    }

    /** Bytes of batches sent to consumers, as compressed. */
    public long bytesOut() {
        return bytesOut;
    }

    /** From the arrival of a batch to its acknowledgement. */
    public LatencyBuckets produceLatency() {
        return produceLatency;
    }
}
