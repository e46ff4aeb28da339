package io.thalweg.broker.storage.folder;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Overwrites and syncs one block of a scratch file in the data directory, so that the caller can time the disk. On
 * Unix, the file is deleted as soon as it is open. One thread probes; any thread may close.
 */
public final class DiskProbe implements AutoCloseable {

    private static final int BLOCK_BYTES = 4_096;

    private final Path path;
    private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    private volatile @Nullable FileChannel file;

    /** The first probe creates the file, so a full disk does not prevent a start. */
    public DiskProbe(Path dataDirectory) {
        this.path = dataDirectory.resolve("disk-probe");
    }

    /** Blocks until the block is durable. */
    public void run() {
        try {
            FileChannel channel = file;
            if (channel == null) {
                channel = FileChannel.open(
                        path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
                file = channel;
            }
            channel.write(block.clear(), 0);
            channel.force(false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        FileChannel channel = file;
        if (channel != null) {
            channel.close();
        }
    }
}
