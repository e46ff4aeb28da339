package io.thalweg.stream;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/** Bytes in open files, which were just read into the page cache. Used by one thread at a time. */
public interface FileBytes extends AutoCloseable {
    int length();

    /** Sends bytes from a position on, as many as the socket takes at once, and returns their number. */
    int transferTo(int position, WritableByteChannel socket) throws IOException;

    /** Reads all bytes from a position on. */
    void read(int position, ByteBuffer target) throws IOException;

    /** Closes the files. That may wait for the disk, because it frees the space of a deleted file. */
    @Override
    void close();
}
