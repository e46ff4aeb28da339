package io.thalweg.broker.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.List;

/**
 * Consecutive batches in open files, which were just found in the page cache. Their lengths, offsets and stamped
 * fields are verified, <b>but not their checksums</b>: the receiver must verify those. They stay readable if the store
 * deletes the files. Used by one thread at a time.
 */
public interface BatchFiles extends AutoCloseable {
    /** The offset after the last batch. */
    long nextOffset();

    /** The number of records, without control records. */
    int records();

    int bytes();

    /** The stored header of each batch, from index 0. */
    List<ByteBuffer> headers();

    /** Sends as many of the bytes between two positions as the socket takes, without a copy; returns their number. */
    int transferTo(int from, int to, WritableByteChannel socket) throws IOException;

    /** Reads all bytes between two positions. */
    void read(int from, int to, ByteBuffer target) throws IOException;

    /** May wait for the disk, because it frees the space of a deleted file. */
    @Override
    void close();
}
