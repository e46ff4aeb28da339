package io.thalweg.broker.app;

import io.thalweg.broker.config.NodeSettings;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.metrics.TierMeters;
import io.thalweg.broker.runtime.remote.DiskCache;
import io.thalweg.broker.storage.folder.UnlinkedFile;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Builds the disk cache of tiered records. It has its own threads, so that a hung disk blocks no download. */
final class NodeTierCache {
    private static final int READER_THREADS = 4;

    private NodeTierCache() {}

    static DiskCache start(
            NodeSettings node, DiskWatch disk, NodeThreads threads, Assembly assembly, MetricsRegistry metrics) {
        // Added first, so that the files are closed after the threads have ended.
        List<DiskCache> started = new ArrayList<>();
        assembly.add("tier cache", started, () -> started.forEach(DiskCache::close));
        ScheduledExecutorService writer = threads.timer("tier-cache-writer");
        var ports = new DiskCache.Ports(
                () -> new UnlinkedFile(node.dataDirectory().resolve("tier-cache.tmp")),
                writer,
                threads.pool("tier-cache-reader", READER_THREADS),
                disk::freeBytes,
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        var cache = new DiskCache(ports, node.tierLimits().cacheBytes(), node.eraseAfter());
        started.add(cache);
        writer.scheduleWithFixedDelay(cache::trim, 1, 1, TimeUnit.SECONDS);
        disk.exemptFromPressure(cache::usedBytes);
        new TierMeters(metrics).diskCache(cache::usedBytes);
        return cache;
    }
}
