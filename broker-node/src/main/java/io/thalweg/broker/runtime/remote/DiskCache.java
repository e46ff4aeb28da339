package io.thalweg.broker.runtime.remote;

import io.thalweg.broker.log.ScratchFile;
import io.thalweg.codec.rate.TokenBucket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps blocks that were evicted from memory. Blocks are appended to scratch files, and the oldest file is dropped
 * first. A disk that is full, slow or faulty causes only cache misses. Thread-safe.
 */
public final class DiskCache implements AutoCloseable {
    /** The cache takes at most a tenth of the space above this. */
    static final long RESERVE_BYTES = 1L << 30;

    static final long MAX_QUEUED_BYTES = 16 << 20;

    /** A fast replay rarely needs a block again, and must leave the disk's bandwidth to the journal. */
    static final long FINISHED_BYTES_PER_SECOND = 8 << 20;

    /** How long the disk is left alone after a failure. */
    static final long PAUSE_MILLIS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(DiskCache.class);
    private static final long READ_TIMEOUT_MILLIS = 1_000;
    private static final int MAX_BLOCKS = 65_536;
    private static final int FILES = 16;

    /**
     * @param writer one thread, which must also call {@link #trim} about once a second
     * @param freeBytes of the file system; must not block
     * @param millis a monotonic clock
     */
    public record Ports(
            Supplier<ScratchFile> files,
            Executor writer,
            Executor readers,
            LongSupplier freeBytes,
            LongSupplier millis) {}

    private record Stored(ScratchFile file, long position, int length, long crc) {}

    private static final class CacheFile {
        final ScratchFile file;
        final long createdMillis;
        final List<Object> keys = new ArrayList<>();
        long bytes;

        CacheFile(ScratchFile file, long createdMillis) {
            this.file = file;
            this.createdMillis = createdMillis;
        }
    }

    private final Ports ports;
    private final long maxBytes;
    private final long lifetimeMillis;
    private final Map<Object, Stored> stored = new ConcurrentHashMap<>();
    private final Semaphore reads = new Semaphore(RemoteReads.MAX_LOADS);
    private final AtomicLong usedBytes = new AtomicLong();
    private volatile long limitBytes;
    private volatile long resumeMillis = Long.MIN_VALUE;

    // Changed only while holding this:
    private final Map<Object, ByteBuffer> queued = new ConcurrentHashMap<>();
    private final TokenBucket finishedRate;
    private long queuedBytes;

    // Of the writer:
    private final ArrayDeque<CacheFile> files = new ArrayDeque<>();

    /**
     * A segment with deleted records is readable for half of {@code eraseAfter}. A block is stored within an eighth of
     * that time after its load, and stays for another eighth.
     */
    public DiskCache(Ports ports, long maxBytes, @Nullable Duration eraseAfter) {
        this.ports = ports;
        this.maxBytes = maxBytes;
        this.lifetimeMillis =
                Math.min(TimeUnit.DAYS.toMillis(1), eraseAfter == null ? Long.MAX_VALUE : eraseAfter.toMillis() / 8);
        this.finishedRate = new TokenBucket(FINISHED_BYTES_PER_SECOND, 1_000, now());
        trim();
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    /** Whether a block that is offered now is likely to be stored. */
    synchronized boolean isWritable() {
        return limitBytes > 0 && now() >= resumeMillis && queuedBytes < MAX_QUEUED_BYTES;
    }

    /**
     * Stores a block in the background, or drops it.
     *
     * @param finished whether no reader is expected to return to the block
     */
    void offer(Object key, ByteBuffer block, long loadedMillis, boolean finished) {
        synchronized (this) {
            if (!isWritable() || queued.containsKey(key) || stored.containsKey(key)) {
                return;
            } else if (finished && (queuedBytes >= MAX_QUEUED_BYTES / 2 || !finishedRate.isOpen(now()))) {
                return;
            }
            finishedRate.take(finished ? block.remaining() : 0);
            queued.put(key, block);
            queuedBytes += block.remaining();
        }
        ports.writer().execute(() -> write(key, block, loadedMillis));
    }

    /** Returns a verified block, or null. Blocks for at most a second. */
    @Nullable
    ByteBuffer read(Object key) {
        ByteBuffer unwritten = queued.get(key);
        Stored at = stored.get(key);
        if (unwritten != null || at == null || now() < resumeMillis || !reads.tryAcquire()) {
            return unwritten;
        }
        try {
            return CompletableFuture.supplyAsync(() -> readVerified(at), ports.readers())
                    .get(READ_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // If the entry is gone, its file was dropped during the read.
            if (stored.remove(key, at)) {
                pause(e.getCause() == null ? e : e.getCause());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return null;
    }

    private ByteBuffer readVerified(Stored at) {
        try {
            ByteBuffer block = at.file().read(at.position(), at.length());
            if (crc(block) != at.crc()) {
                throw new IllegalStateException("a block fails its checksum");
            }
            return block;
        } finally {
            reads.release();
        }
    }

    /** Drops the files that are too old, or for which the disk has no room. */
    public void trim() {
        long spare = Math.max(0, ports.freeBytes().getAsLong() - RESERVE_BYTES);
        limitBytes = spare == 0 ? 0 : Math.min(maxBytes, spare / 10 + usedBytes.get() / 10);
        shrinkTo(limitBytes);
    }

    private void shrinkTo(long bytes) {
        while (!files.isEmpty()
                && (usedBytes.get() > bytes
                        || stored.size() >= MAX_BLOCKS
                        || files.size() > 4 * FILES
                        || now() - files.element().createdMillis >= lifetimeMillis)) {
            CacheFile oldest = files.remove();
            oldest.keys.forEach(stored::remove);
            usedBytes.addAndGet(-oldest.bytes);
            try {
                oldest.file.close();
            } catch (RuntimeException e) {
                pause(e);
            }
        }
    }

    private void write(Object key, ByteBuffer block, long loadedMillis) {
        int length = block.remaining();
        try {
            if (length <= limitBytes && now() >= resumeMillis && now() - loadedMillis < lifetimeMillis) {
                shrinkTo(limitBytes - length);
                CacheFile last = writableFile();
                long position = last.bytes;
                last.bytes += length;
                usedBytes.addAndGet(length);
                last.file.write(position, block);
                last.keys.add(key);
                stored.put(key, new Stored(last.file, position, length, crc(block)));
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            pause(e);
        } finally {
            synchronized (this) {
                queued.remove(key);
                queuedBytes -= length;
            }
        }
    }

    private CacheFile writableFile() {
        CacheFile last = files.peekLast();
        if (last == null || last.bytes >= limitBytes / FILES || last.keys.size() >= MAX_BLOCKS / FILES) {
            last = new CacheFile(ports.files().get(), now());
            files.add(last);
        }
        return last;
    }

    private void pause(Throwable cause) {
        if (now() >= resumeMillis) {
            resumeMillis = now() + PAUSE_MILLIS;
            LOG.warn(
                    "The disk cache of tiered records has failed, so reads use the bucket for {} s. Check the disk of"
                            + " data.dir: {}",
                    PAUSE_MILLIS / 1_000,
                    cause.toString());
        }
    }

    private static long crc(ByteBuffer block) {
        CRC32C crc = new CRC32C();
        crc.update(block.duplicate());
        return crc.getValue();
    }

    private long now() {
        return ports.millis().getAsLong();
    }

    /** Call it after the writer has ended. */
    @Override
    public void close() {
        limitBytes = 0;
        shrinkTo(-1);
    }
}
