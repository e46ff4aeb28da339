package io.thalweg.broker.app;

import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.metrics.ProcessUsage;
import io.thalweg.broker.metrics.RoomMeters;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns before the process runs out of heap or file descriptors. A warning begins when the usage has stayed at 80% of
 * the limit or above for some time, and ends below 70%. One thread updates it, and any thread may read it.
 */
final class ResourceWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ResourceWatch.class);
    private static final long INTERVAL_SECONDS = 10;
    private static final double WARNING_RATIO = 0.8;
    private static final double RECOVERY_RATIO = 0.7;
    private static final long FILES_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long HEAP_NANOS = TimeUnit.MINUTES.toNanos(3);

    /** G1 needs several collections to free its old regions. An idle broker may keep the garbage of a burst. */
    private static final int HEAP_COLLECTIONS = 10;

    private final Resource heap = new Resource("heap", HEAP_NANOS);
    private final Resource files = new Resource("open files", FILES_NANOS);
    private volatile long heapBytes;
    private long collectionsBeforeHigh;

    void start(ScheduledExecutorService timer, LongSupplier nanos, MetricsRegistry metrics) {
        RoomMeters.heapAfterCollection(metrics, () -> heapBytes);
        RoomMeters.nearLimit(metrics, "heap", () -> heap.warning != null);
        RoomMeters.nearLimit(metrics, "open_files", () -> files.warning != null);
        timer.scheduleWithFixedDelay(
                () -> update(ProcessUsage.measure(), nanos.getAsLong()),
                INTERVAL_SECONDS,
                INTERVAL_SECONDS,
                TimeUnit.SECONDS);
    }

    void update(ProcessUsage usage, long nowNanos) {
        heapBytes = usage.heapBytes();
        if (!heap.high) {
            collectionsBeforeHigh = usage.collections();
        }
        heap.update(
                (double) usage.heapBytes() / usage.maxHeapBytes(),
                usage.collections() - collectionsBeforeHigh >= HEAP_COLLECTIONS,
                nowNanos,
                "the heap is nearly full: " + (usage.heapBytes() >> 20) + " of " + (usage.maxHeapBytes() >> 20)
                        + " MiB are in use after garbage collection, and the broker exits if it runs out; raise -Xmx in"
                        + " THALWEG_JAVA_OPTS or the container's memory, or move partitions to other brokers");
        files.update(
                (double) usage.openFiles() / usage.maxOpenFiles(),
                true,
                nowNanos,
                "file descriptors are running out: " + usage.openFiles() + " of " + usage.maxOpenFiles()
                        + " are in use, and the broker cannot accept connections or open its data at the limit; raise"
                        + " LimitNOFILE= in the systemd unit, --ulimit nofile= of the container, or ulimit -n");
    }

    /** One sentence per resource that is near its limit. */
    List<String> warnings() {
        return Stream.of(heap.warning, files.warning).filter(Objects::nonNull).toList();
    }

    private static final class Resource {
        private final String name;
        private final long patienceNanos;
        private boolean high;
        private long highSinceNanos;
        private volatile @Nullable String warning;

        Resource(String name, long patienceNanos) {
            this.name = name;
            this.patienceNanos = patienceNanos;
        }

        /** @param confirmed whether a high usage may begin a warning */
        void update(double ratio, boolean confirmed, long nowNanos, String message) {
            if (!high) {
                highSinceNanos = nowNanos;
            }
            high = ratio >= WARNING_RATIO;
            if (warning == null) {
                if (high && confirmed && nowNanos - highSinceNanos >= patienceNanos) {
                    warning = message;
                    LOG.warn("On this broker, {}", message);
                }
            } else if (ratio < RECOVERY_RATIO) {
                warning = null;
                LOG.info("The usage of {} is down to {}% of the limit", name, (int) (100 * ratio));
            } else {
                warning = message;
            }
        }
    }
}
