package io.thalweg.broker.storage.cache;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the kernel with {@code mincore}, which Java offers only for mapped files. A mapping is never accessed, so a bad
 * sector or a truncated file causes no signal. It keeps a deleted file on the disk, so it is removed at once, or when
 * its probe is closed.
 *
 * <p>Everything counts as cached if the file system has a cache of its own, as ZFS does.
 */
public final class KernelPageCache implements PageCache {
    private static final Logger LOG = LoggerFactory.getLogger(KernelPageCache.class);
    private static final int MAX_USELESS_LOADS = 16;

    /** The bytes are discarded, so all threads share it. */
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(DiskReads.MAX_READ_BYTES);

    private final AtomicInteger uselessLoads = new AtomicInteger();
    private volatile boolean keepsLoads;

    @Override
    public List<FileRange> missing(List<FileRange> ranges) {
        List<FileRange> missing = new ArrayList<>();
        if (isBypassed()) {
            return missing;
        }
        for (int from = 0, to; from < ranges.size(); from = to) {
            FileRange span = ranges.get(from);
            for (to = from + 1; to < ranges.size() && ranges.get(to).file().equals(span.file()); to++) {
                span = span.with(ranges.get(to));
            }
            addMissing(span, ranges.subList(from, to), missing);
        }
        return missing;
    }

    private boolean isBypassed() {
        return !keepsLoads && uselessLoads.get() >= MAX_USELESS_LOADS;
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // The probe closes the arena.
    public Probe probe(Path file, FileChannel channel) {
        // A probe moves between threads. Closing a shared arena briefly interrupts every thread of the JVM.
        Arena arena = Arena.ofShared();
        MemorySegment mapping = MemorySegment.NULL;
        try {
            if (!isBypassed()) {
                mapping = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            }
        } catch (IOException e) {
            LOG.debug("Cannot map {}", file, e);
        }
        return new MappedFile(arena, mapping);
    }

    private final class MappedFile implements Probe {
        private final Arena arena;
        /** Empty if the file is not mapped. */
        private MemorySegment mapping;

        MappedFile(Arena arena, MemorySegment mapping) {
            this.arena = arena;
            this.mapping = mapping;
        }

        @Override
        public Residency residency(long from, long to) {
            if (!mapping.isMapped() || to > mapping.byteSize() || isBypassed()) {
                return Residency.UNKNOWN;
            }
            return mapping.asSlice(from, to - from).isLoaded() ? Residency.CACHED : Residency.MISSING;
        }

        @Override
        public void close() {
            if (mapping.isMapped()) {
                mapping = MemorySegment.NULL;
                arena.close();
            }
        }
    }

    private static void addMissing(FileRange span, List<FileRange> ranges, List<FileRange> missing) {
        try (FileChannel file = FileChannel.open(span.file());
                Arena arena = Arena.ofConfined()) {
            MemorySegment mapping = file.map(FileChannel.MapMode.READ_ONLY, span.from(), span.bytes(), arena);
            for (FileRange range : ranges) {
                if (!mapping.asSlice(range.from() - span.from(), range.bytes()).isLoaded()) {
                    missing.add(range);
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.debug("Cannot find out whether {} is cached", span, e);
        }
    }

    @Override
    public void load(FileRange range) {
        try (FileChannel file = FileChannel.open(range.file())) {
            int read = file.read(scratch.slice(0, (int) range.bytes()), range.from());
            if (!keepsLoads && read == range.bytes() && uselessLoads.get() < MAX_USELESS_LOADS) {
                checkKept(range);
            }
        } catch (IOException e) {
            LOG.debug("Cannot load {}", range, e);
        }
    }

    private void checkKept(FileRange range) {
        if (missing(List.of(range)).isEmpty()) {
            keepsLoads = uselessLoads.get() < MAX_USELESS_LOADS;
        } else if (uselessLoads.incrementAndGet() == MAX_USELESS_LOADS) {
            LOG.warn(
                    "The file system of {} does not use the page cache, so reads of old records can delay other"
                            + " consumers. Use ext4 or XFS to avoid that.",
                    range.file().getParent());
        }
    }
}
