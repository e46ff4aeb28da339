package io.thalweg.broker.metrics;

import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.GcInfo;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;

/**
 * A measurement of the heap and the file descriptors of this process.
 *
 * @param heapBytes the heap in use after the latest collection, which may include garbage of the old generation
 * @param collections the number of garbage collections so far
 * @param maxOpenFiles {@link Long#MAX_VALUE} if the system does not report a limit
 */
public record ProcessUsage(long heapBytes, long maxHeapBytes, long collections, long openFiles, long maxOpenFiles) {

    /** Lists the open files, so it must not run on a thread that serves requests. */
    public static ProcessUsage measure() {
        long collections = 0;
        GcInfo latest = null;
        for (GarbageCollectorMXBean collector : ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class)) {
            collections += Math.max(0, collector.getCollectionCount());
            GcInfo last = collector.getLastGcInfo();
            // The pauses of concurrent collectors report an empty heap.
            if (last != null && heapAfter(last) > 0 && (latest == null || last.getEndTime() > latest.getEndTime())) {
                latest = last;
            }
        }
        Runtime runtime = Runtime.getRuntime();
        // A concurrent cycle may have freed more since that collection.
        long heapBytes = latest == null ? 0 : Math.min(heapAfter(latest), runtime.totalMemory() - runtime.freeMemory());
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? new ProcessUsage(heapBytes, runtime.maxMemory(), collections, openFiles(system), maxOpenFiles(system))
                : new ProcessUsage(heapBytes, runtime.maxMemory(), collections, 0, Long.MAX_VALUE);
    }

    private static long heapAfter(GcInfo collection) {
        long bytes = 0;
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            MemoryUsage usage = collection.getMemoryUsageAfterGc().get(pool.getName());
            bytes += pool.getType() == MemoryType.HEAP && usage != null ? usage.getUsed() : 0;
        }
        return bytes;
    }

    private static long openFiles(UnixOperatingSystemMXBean system) {
        try {
            return system.getOpenFileDescriptorCount();
        } catch (InternalError e) {
            // Counting needs a descriptor too.
            return system.getMaxFileDescriptorCount();
        }
    }

    private static long maxOpenFiles(UnixOperatingSystemMXBean system) {
        long limit = system.getMaxFileDescriptorCount();
        return limit > 0 ? limit : Long.MAX_VALUE;
    }
}
