package io.thalweg.broker.log;

import java.nio.ByteBuffer;

/** Disk space that is freed when it is closed or the process ends. Thread-safe; blocks, and throws on I/O errors. */
public interface ScratchFile extends AutoCloseable {

    /** Writes the remaining bytes, and leaves the buffer unchanged. */
    void write(long position, ByteBuffer bytes);

    ByteBuffer read(long position, int length);

    @Override
    void close();
}
