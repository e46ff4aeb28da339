package io.thalweg.broker.record;

import io.thalweg.codec.compression.Codec;
import io.thalweg.codec.compression.SnappyBlocks;
import io.thalweg.codec.varint.Varints;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Compresses a record section piece by piece, so that it is never in memory uncompressed. For one thread; close it,
 * since a codec may hold native memory.
 */
final class SectionCompressor implements AutoCloseable {
    private final Codec codec;
    private final boolean kafkaRecords;
    private final ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    private final @Nullable OutputStream stream;
    private int plainBytes;
    private boolean closed;

    SectionCompressor(Codec codec, boolean kafkaRecords) {
        this.codec = codec;
        this.kafkaRecords = kafkaRecords;
        try {
            this.stream = switch (codec) {
                case NONE -> compressed;
                case SNAPPY -> null;
                case GZIP, LZ4, ZSTD -> codec.compressor(compressed);
            };
        } catch (IOException e) {
            throw failed(codec, e);
        }
    }

    void write(byte[] piece) {
        if (stream != null) {
            try {
                stream.write(piece);
            } catch (IOException e) {
                throw failed(codec, e);
            }
        } else if (kafkaRecords) {
            byte[] framed = SnappyBlocks.compress(piece);
            int from = plainBytes == 0 ? 0 : SnappyBlocks.HEADER_BYTES;
            compressed.write(framed, from, framed.length - from);
        } else {
            // A raw block is its length and elements that only refer backward, so blocks join without their lengths.
            byte[] block = codec.compress(piece);
            int from = Varints.size(piece.length);
            compressed.write(block, from, block.length - from);
        }
        plainBytes += piece.length;
    }

    /** The bytes of the result so far; a codec may hold back one block. */
    int size() {
        return compressed.size();
    }

    int plainBytes() {
        return plainBytes;
    }

    /** The section in a new buffer, behind room for a batch's header. */
    ByteBuffer finish() {
        close();
        int lengthBytes = stream == null && !kafkaRecords ? Varints.size(plainBytes) : 0;
        ByteBuffer section = ByteBuffer.allocate(BatchHeader.BYTES + lengthBytes + compressed.size())
                .position(BatchHeader.BYTES);
        return (lengthBytes == 0 ? section : Varints.write(section, plainBytes))
                .put(compressed.toByteArray())
                .flip();
    }

    @Override
    public void close() {
        try {
            if (stream != null && !closed) {
                closed = true;
                stream.close();
            }
        } catch (IOException e) {
            throw failed(codec, e);
        }
    }

    private static UncheckedIOException failed(Codec codec, IOException cause) {
        return new UncheckedIOException("compressing with " + codec, cause);
    }
}
