package io.thalweg.broker.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes whole pages of the journal with direct I/O, which saves the kernel from allocating, clearing and filling page
 * cache. A direct write is optional: the caller writes through the page cache whatever is left. Both kinds of write
 * survive a process crash when they return, and a power failure only after a sync.
 *
 * <p>A direct write blocks the writer until the disk has taken it. Direct writes may therefore take at most a quarter
 * of the elapsed time, so a slow or distant disk is still written by the kernel, in the background and in parallel.
 *
 * <p>Only for the appending thread, except {@link #writtenBytes}.
 */
public final class DirectWrites {
    /** The alignment of file positions, lengths and memory addresses. */
    static final int PAGE_BYTES = 4096;

    /** Below this size, the additional disk request costs as much as the page cache. */
    static final int MIN_BYTES = 128 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(DirectWrites.class);

    /** These file systems keep direct and buffered I/O on one file coherent. */
    private static final Set<String> FILE_SYSTEMS = Set.of("ext4", "xfs");

    /** With half of the time, a saturated disk lost 15% of its throughput; with a quarter it lost none. */
    private static final int TIME_SHARE_DIVISOR = 4;

    private static final long MAX_CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Opener opener;
    private final LongSupplier nanoClock;
    private final AtomicLong writtenBytes = new AtomicLong();
    private boolean enabled;
    private long creditNanos = MAX_CREDIT_NANOS;
    private long creditedAtNanos;
    private @Nullable FileChannel channel;

    /** Opens an existing file for direct writes. */
    @FunctionalInterface
    interface Opener {
        FileChannel open(Path file) throws IOException;
    }

    DirectWrites(Opener opener, LongSupplier nanoClock, boolean enabled) {
        this.opener = opener;
        this.nanoClock = nanoClock;
        this.enabled = enabled;
        this.creditedAtNanos = nanoClock.getAsLong();
    }

    /** Returns an instance that never writes. */
    public static DirectWrites disabled() {
        return new DirectWrites(DirectWrites::open, () -> 0, false);
    }

    /** Returns an instance that writes if the file system of an existing directory supports direct I/O. */
    public static DirectWrites ifSupported(Path directory, LongSupplier nanoClock) {
        return new DirectWrites(DirectWrites::open, nanoClock, isSupported(directory));
    }

    /** Whether the file system of an existing directory supports direct I/O. */
    public static boolean isSupported(Path directory) {
        try {
            FileStore store = Files.getFileStore(directory);
            return FILE_SYSTEMS.contains(store.type()) && PAGE_BYTES % store.getBlockSize() == 0;
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("Cannot determine the file system of {}", directory, e);
            return false;
        }
    }

    /** The option is looked up by name, because it is in the optional module {@code jdk.unsupported}. */
    private static FileChannel open(Path file) throws IOException {
        try {
            Object direct = Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
            return FileChannel.open(file, StandardOpenOption.WRITE, (OpenOption) direct);
        } catch (ReflectiveOperationException | UnsupportedOperationException e) {
            throw new IOException("the JVM does not support direct I/O", e);
        }
    }

    /** Whether the next write should be direct. */
    boolean isAvailable() {
        if (!enabled) {
            return false;
        }
        long now = nanoClock.getAsLong();
        creditNanos = Math.min(MAX_CREDIT_NANOS, creditNanos + (now - creditedAtNanos) / TIME_SHARE_DIVISOR);
        creditedAtNanos = now;
        return creditNanos > 0;
    }

    /**
     * Writes pages, and advances the buffer's position by what was written. A failure disables direct writes; if the
     * disk is at fault, the caller's buffered write or the next sync reports that.
     *
     * @param file the same in all calls until {@link #closeFile}
     */
    void write(Path file, ByteBuffer pages, long place) throws ClosedChannelException {
        long start = nanoClock.getAsLong();
        try {
            FileChannel open = channel == null ? opener.open(file) : channel;
            channel = open;
            writtenBytes.addAndGet(open.write(pages, place));
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            enabled = false;
            LOG.warn("A direct write to {} failed, so the journal uses the page cache: {}", file, e.getMessage());
        }
        creditNanos -= nanoClock.getAsLong() - start;
    }

    /** Closes the file after its last write. */
    void closeFile() throws IOException {
        FileChannel open = channel;
        channel = null;
        if (open != null) {
            open.close();
        }
    }

    /** Returns the bytes that were written with direct I/O. */
    public long writtenBytes() {
        return writtenBytes.get();
    }
}
