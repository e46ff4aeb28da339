package io.thalweg.client.api.admin.statistics;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A broker's disk usage, and its traffic since it started. To compute a rate, take two samples with the same
 * {@code startedAt}, and divide their difference by the difference in {@code uptime}.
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
    private final @Nullable TierStatistics tier;

    /** Creates the statistics. The accessors of the same names describe the parameters. */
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
        this.tier = null;
    }

    private BrokerStatistics(BrokerStatistics other, @Nullable StoreStatistics store, @Nullable TierStatistics tier) {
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
        this.tier = tier;
    }

    /** Returns a copy that also has the statistics of the store. */
    public BrokerStatistics withStore(StoreStatistics statistics) {
        return new BrokerStatistics(this, statistics, tier);
    }

    /** Returns a copy that also has the statistics of tiered storage. */
    public BrokerStatistics withTier(TierStatistics statistics) {
        return new BrokerStatistics(this, store, statistics);
    }

    /** Returns the broker's share of tiered storage; empty unless tiering is enabled. */
    public Optional<TierStatistics> tier() {
        return Optional.ofNullable(tier);
    }

    /** Returns how the store uses the disk, if the broker reports it. */
    public Optional<StoreStatistics> store() {
        return Optional.ofNullable(store);
    }

    /** Returns the broker id. */
    public int brokerId() {
        return brokerId;
    }

    /** Returns the time at which the counters were 0, by the broker's clock. */
    public Instant startedAt() {
        return startedAt;
    }

    /** Returns the time since the broker started, measured with a monotonic clock. */
    public Duration uptime() {
        return uptime;
    }

    /** Returns the free space of the data directory's file system. */
    public long diskFreeBytes() {
        return diskFreeBytes;
    }

    /** Returns the size of the data directory's file system. */
    public long diskTotalBytes() {
        return diskTotalBytes;
    }

    /** Records acknowledged to producers. */
    public long recordsIn() {
        return recordsIn;
    }

    /** Compressed size of the batches acknowledged to producers. */
    public long bytesIn() {
        return bytesIn;
    }

    /** Records sent to consumers. */
    public long recordsOut() {
        return recordsOut;
    }

    /** Compressed size of the batches sent to consumers. */
    public long bytesOut() {
        return bytesOut;
    }

    /** Returns the histogram of the time from the arrival of a batch to its acknowledgement. */
    public LatencyBuckets produceLatency() {
        return produceLatency;
    }
}
