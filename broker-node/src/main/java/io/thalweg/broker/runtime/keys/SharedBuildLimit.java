package io.thalweg.broker.runtime.keys;

import io.thalweg.broker.keys.BuildLimit;
import io.thalweg.broker.runtime.link.DiskSpace;
import io.thalweg.codec.rate.TokenBucket;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The limit that all index builds of a broker share. Thread-safe. */
public final class SharedBuildLimit implements BuildLimit {
    /** Leaves room for a flush and a compaction of the store above the space that appends need. */
    static final long MIN_FREE_BYTES = 2 * DiskSpace.APPEND_RESERVE_BYTES;

    private final DiskSpace disk;
    private final LongSupplier nanos;
    private final TokenBucket bucket;

    public SharedBuildLimit(DiskSpace disk, long bytesPerSecond, LongSupplier nanos) {
        this.disk = disk;
        this.nanos = nanos;
        this.bucket = new TokenBucket(bytesPerSecond, TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong()));
    }

    @Override
    public boolean hasDiskSpace() {
        return disk.freeBytes() >= MIN_FREE_BYTES;
    }

    @Override
    public boolean isOpen() {
        return bucket.isOpen(TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong()));
    }

    @Override
    public void spend(int bytes) {
        bucket.take(bytes);
    }
}
