package io.thalweg.broker.storage.cache;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the kernel with {@code mincore}, which Java offers only for mapped files. A mapping is never accessed, so a bad
 * sector or a truncated file causes no signal. It keeps a deleted file on the disk, so it is removed at once, or when
 * its probe is closed.
 *
 * <p>Everything counts as cached if the JVM cannot remove mappings, or if the file system has a cache of its own, as
 * ZFS does.
 */
public final class KernelPageCache implements PageCache {
    private static final Logger LOG = LoggerFactory.getLogger(KernelPageCache.class);
    private static final int MAX_USELESS_LOADS = 16;

    private final @Nullable Unmapper unmapper = Unmapper.find();
    /** The bytes are discarded, so all threads share it. */
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(DiskReads.MAX_READ_BYTES);

    private final AtomicInteger uselessLoads = new AtomicInteger();
    private volatile boolean keepsLoads;

    /** The method is looked up by name, because it is in the optional module {@code jdk.unsupported}. */
    private record Unmapper(Object unsafe, Method invokeCleaner) {
        static @Nullable Unmapper find() {
            try {
                Class<?> type = Class.forName("sun.misc.Unsafe");
                Field instance = type.getDeclaredField("theUnsafe");
                instance.setAccessible(true);
                Unmapper found = new Unmapper(
                        Objects.requireNonNull(instance.get(null)), type.getMethod("invokeCleaner", ByteBuffer.class));
                found.unmap(ByteBuffer.allocateDirect(1));
                return found;
            } catch (ReflectiveOperationException | RuntimeException e) {
                LOG.warn(
                        "This JVM cannot query the page cache, so reads of old records can delay other consumers."
                                + " Add the module jdk.unsupported, and --sun-misc-unsafe-memory-access=allow"
                                + " from Java 24: {}",
                        e.toString());
                return null;
            }
        }

        void unmap(ByteBuffer mapping) throws ReflectiveOperationException {
            invokeCleaner.invoke(unsafe, mapping);
        }
    }

    @Override
    public List<FileRange> missing(List<FileRange> ranges) {
        if (unmapper == null || isBypassed()) {
            return List.of();
        }
        List<FileRange> missing = new ArrayList<>();
        for (int from = 0, to; from < ranges.size(); from = to) {
            FileRange span = ranges.get(from);
            for (to = from + 1; to < ranges.size() && ranges.get(to).file().equals(span.file()); to++) {
                span = span.with(ranges.get(to));
            }
            addMissing(unmapper, span, ranges.subList(from, to), missing);
        }
        return missing;
    }

    private boolean isBypassed() {
        return !keepsLoads && uselessLoads.get() >= MAX_USELESS_LOADS;
    }

    @Override
    public Probe probe(Path file, FileChannel channel) {
        MappedByteBuffer mapping = null;
        try {
            if (unmapper != null && !isBypassed()) {
                mapping = channel.map(FileChannel.MapMode.READ_ONLY, 0, Math.min(channel.size(), Integer.MAX_VALUE));
            }
        } catch (IOException e) {
            LOG.debug("Cannot map {}", file, e);
        }
        return new MappedFile(mapping);
    }

    private final class MappedFile implements Probe {
        private @Nullable MappedByteBuffer mapping;

        MappedFile(@Nullable MappedByteBuffer mapping) {
            this.mapping = mapping;
        }

        @Override
        public Residency residency(long from, long to) {
            if (mapping == null || to > mapping.capacity() || isBypassed()) {
                return Residency.UNKNOWN;
            }
            return mapping.slice((int) from, (int) (to - from)).isLoaded() ? Residency.CACHED : Residency.MISSING;
        }

        @Override
        public void close() {
            try {
                if (mapping != null) {
                    Objects.requireNonNull(unmapper).unmap(mapping);
                }
            } catch (ReflectiveOperationException e) {
                LOG.warn("Cannot remove the mapping of a table", e);
            }
            mapping = null;
        }
    }

    private static void addMissing(Unmapper unmapper, FileRange span, List<FileRange> ranges, List<FileRange> missing) {
        try (FileChannel file = FileChannel.open(span.file())) {
            MappedByteBuffer mapping = file.map(FileChannel.MapMode.READ_ONLY, span.from(), span.bytes());
            try {
                for (FileRange range : ranges) {
                    if (!mapping.slice((int) (range.from() - span.from()), (int) range.bytes())
                            .isLoaded()) {
                        missing.add(range);
                    }
                }
            } finally {
                unmapper.unmap(mapping);
            }
        } catch (IOException | ReflectiveOperationException | IllegalArgumentException e) {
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
