package io.thalweg.broker.storage.cache;

import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Has only the pages that were loaded last, and records the reads of its disk. */
public final class SimulatedPageCache implements PageCache {
    private static final int PAGE_BYTES = 4 << 10;

    private final long maxPages;
    private final Set<Page> pages = new LinkedHashSet<>();
    private final List<FileRange> reads = new ArrayList<>();
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

    private record Page(Path file, long number) {}

    public SimulatedPageCache(long bytes) {
        maxPages = bytes / PAGE_BYTES;
    }

    private static Stream<Page> pagesOf(FileRange range) {
        return LongStream.rangeClosed(range.from() / PAGE_BYTES, (range.to() - 1) / PAGE_BYTES)
                .mapToObj(number -> new Page(range.file(), number));
    }

    @Override
    public synchronized List<FileRange> missing(List<FileRange> ranges) {
        return ranges.stream()
                .filter(range -> !pagesOf(range).allMatch(pages::contains))
                .toList();
    }

    @Override
    public Probe probe(Path file, FileChannel channel) {
        return probeOf(this, file);
    }

    /** Returns a probe that asks {@link PageCache#missing}. */
    public static Probe probeOf(PageCache cache, Path file) {
        return new Probe() {
            @Override
            public Residency residency(long from, long to) {
                return cache.missing(List.of(new FileRange(file, from, to))).isEmpty()
                        ? Residency.CACHED
                        : Residency.MISSING;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void load(FileRange range) {
        gate.join();
        synchronized (this) {
            reads.add(range);
            pagesOf(range).forEach(pages::add);
            while (pages.size() > maxPages) {
                pages.remove(pages.iterator().next());
            }
        }
    }

    /** The disk hangs until the result is completed. */
    public CompletableFuture<Void> stall() {
        gate = new CompletableFuture<>();
        return gate;
    }

    /** Forgets the pages and the reads. */
    public synchronized void clear() {
        pages.clear();
        reads.clear();
    }

    public synchronized List<FileRange> reads() {
        return List.copyOf(reads);
    }

    public long readBytes() {
        return reads().stream().mapToLong(FileRange::bytes).sum();
    }
}
