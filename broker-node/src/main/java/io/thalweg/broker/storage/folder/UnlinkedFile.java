package io.thalweg.broker.storage.folder;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.thalweg.broker.log.ScratchFile;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** A file that loses its name as it is opened, so that neither a crash nor a rollback leaves its content behind. */
public final class UnlinkedFile implements ScratchFile {
    /** The JDK keeps a direct buffer of the largest transfer for each thread. */
    private static final int TRANSFER_BYTES = 128 << 10;

    /** A large writeback would delay the journal's syncs. */
    private static final int SYNC_BYTES = 16 << 20;

    private final FileChannel channel;

    public UnlinkedFile(Path path) {
        try {
            channel = FileChannel.open(path, CREATE, READ, WRITE, DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void write(long position, ByteBuffer bytes) {
        try {
            for (int done = 0; done < bytes.remaining(); ) {
                done += channel.write(transfer(bytes, done), position + done);
            }
            if (position / SYNC_BYTES != (position + bytes.remaining()) / SYNC_BYTES) {
                channel.force(false);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public ByteBuffer read(long position, int length) {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        try {
            for (int done = 0; done < length; ) {
                int count = channel.read(transfer(bytes, done), position + done);
                if (count < 0) {
                    throw new EOFException();
                }
                done += count;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes;
    }

    private static ByteBuffer transfer(ByteBuffer bytes, int done) {
        return bytes.slice(bytes.position() + done, Math.min(TRANSFER_BYTES, bytes.remaining() - done));
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
