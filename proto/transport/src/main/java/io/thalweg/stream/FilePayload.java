package io.thalweg.stream;

import io.grpc.Context;
import io.netty.channel.FileRegion;
import io.netty.util.AbstractReferenceCounted;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The end of a message, which the kernel sends from the page cache. Release it when it is sent or unwanted.
 *
 * <p>If the peer is slow, {@link UnsentFiles} has the rest {@linkplain #moveToMemory moved to memory}. Otherwise the
 * pages could be evicted, so that the event loop would wait for the disk, and the peer could keep a deleted file alive.
 * The event loop owns the files until then, and the executor from then on.
 */
public final class FilePayload extends AbstractReferenceCounted implements FileRegion {
    /** Whether the current server call can send files, which takes a direct stream without TLS. */
    public static final Context.Key<Boolean> SUPPORTED = Context.keyWithDefault("thalweg-file-payloads", false);

    private final int length;
    private final Executor disk;
    private final Payload.Source memory;
    private int transferred;

    /** Null from the move or the release on. */
    private volatile @Nullable FileBytes files;

    private volatile @Nullable Throwable failure;

    /** The bytes that were unsent at the move. */
    private @Nullable Payload rest;

    /** @param disk threads that may wait for the disk, and have no backlog: the event loop spins until a move ends */
    public FilePayload(FileBytes files, Executor disk, Payload.Source memory) {
        this.files = files;
        this.length = files.length();
        this.disk = disk;
        this.memory = memory;
    }

    @Override
    public long transferTo(WritableByteChannel socket, long position) throws IOException {
        FileBytes open = files;
        int sent = open != null ? open.transferTo(transferred, socket) : writeRest(socket);
        transferred += sent;
        return sent;
    }

    /** Writes nothing while the move is under way; Netty then tries again. */
    private int writeRest(WritableByteChannel socket) throws IOException {
        if (failure != null) {
            throw new IOException("cannot read the rest of a message from its file", failure);
        }
        ByteBuffer bytes = restBytes();
        return bytes == null ? 0 : socket.write(bytes.position(bytes.limit() - (length - transferred)));
    }

    private synchronized @Nullable ByteBuffer restBytes() {
        return rest == null ? null : rest.bytes();
    }

    /** Whether the files are still in use. */
    boolean hasFiles() {
        return files != null;
    }

    /** Reads the unsent bytes into memory and closes the files, in the background. On the event loop. */
    void moveToMemory() {
        FileBytes open = takeFiles();
        int from = transferred;
        if (open != null) {
            onDisk(() -> move(open, from));
        }
    }

    private void move(FileBytes open, int from) {
        Payload copy = null;
        try (open) {
            copy = memory.allocate(length - from);
            open.read(from, copy.bytes().duplicate());
            if (keep(copy)) {
                copy = null;
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            failure = e;
        } finally {
            if (copy != null) {
                copy.close();
            }
        }
    }

    private synchronized boolean keep(Payload copy) {
        rest = refCnt() > 0 ? copy : null;
        return rest != null;
    }

    private synchronized @Nullable FileBytes takeFiles() {
        FileBytes open = files;
        files = null;
        return open;
    }

    private void onDisk(Runnable task) {
        try {
            disk.execute(task);
        } catch (RejectedExecutionException shuttingDown) {
            task.run();
        }
    }

    @Override
    protected void deallocate() {
        FileBytes open = takeFiles();
        if (open != null) {
            onDisk(open::close);
        }
        synchronized (this) {
            if (rest != null) {
                rest.close();
                rest = null;
            }
        }
    }

    @Override
    public long position() {
        return 0;
    }

    @Override
    public long count() {
        return length;
    }

    @Override
    public long transferred() {
        return transferred;
    }

    @Deprecated
    @Override
    @SuppressWarnings("InlineMeSuggester") // Netty still requires its misspelled method.
    public long transfered() {
        return transferred;
    }

    @Override
    public FilePayload retain() {
        super.retain();
        return this;
    }

    @Override
    public FilePayload retain(int increment) {
        super.retain(increment);
        return this;
    }

    @Override
    public FilePayload touch() {
        return this;
    }

    @Override
    public FilePayload touch(Object hint) {
        return this;
    }
}
