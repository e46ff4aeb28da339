package io.thalweg.broker.storage.rocksdb;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;

/** Counts the work of the thread that creates it, and the allocation of all threads that start later. */
final class WorkMeter {
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    private final Set<Long> others = Arrays.stream(THREADS.getAllThreadIds())
            .filter(id -> id != Thread.currentThread().threadId())
            .boxed()
            .collect(Collectors.toSet());
    private final PerfContext rows;

    /**
     * What an operation has cost.
     *
     * @param keyComparisons of RocksDB, which every lookup and every step of a scan makes
     */
    record Work(long allocatedBytes, long keyComparisons) {
        Work plus(Work other) {
            return new Work(allocatedBytes + other.allocatedBytes, keyComparisons + other.keyComparisons);
        }

        Work per(long units) {
            return new Work(allocatedBytes / units, keyComparisons / units);
        }
    }

    /** @param rocks any open database: RocksDB counts for each thread, in all databases */
    WorkMeter(RocksDB rocks) {
        rocks.setPerfLevel(PerfLevel.ENABLE_COUNT);
        rows = rocks.getPerfContext();
    }

    /** No thread may end during the operation. */
    Work measure(Runnable operation) {
        rows.reset();
        long before = allocatedBytes();
        operation.run();
        return new Work(allocatedBytes() - before, rows.getUserKeyComparisonCount());
    }

    private long allocatedBytes() {
        long[] ids = Arrays.stream(THREADS.getAllThreadIds())
                .filter(id -> !others.contains(id))
                .toArray();
        return Arrays.stream(THREADS.getThreadAllocatedBytes(ids)).sum();
    }
}
