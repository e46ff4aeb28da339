package io.thalweg.broker.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/**
 * Consecutive batches in open files, which were just read into the page cache. Their lengths, offsets and stamped
 * fields are verified, <b>but not their checksums</b>: the receiver must verify those. They stay readable if the store
 * deletes the files. Used by one thread at a time.
 */
public interface BatchFiles extends AutoCloseable {
    /** The offset after the last batch. */
    long nextOffset();

    /** The number of records, without control records. */
    int records();

    int bytes();

    /** Sends bytes from a position on without copying them, as many as the socket takes, and returns their number. */
    int transferTo(int position, WritableByteChannel socket) throws IOException;

    /** Reads all bytes from a position on. */
    void read(int position, ByteBuffer target) throws IOException;

    /** May wait for the disk, because it frees the space of a deleted file. */
    @Override
    void close();
}
