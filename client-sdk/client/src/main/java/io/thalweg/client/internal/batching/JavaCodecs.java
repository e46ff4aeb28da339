package io.thalweg.client.internal.batching;

import io.airlift.compress.v3.Compressor;
import io.airlift.compress.v3.snappy.SnappyJavaCompressor;
import io.airlift.compress.v3.snappy.SnappyJavaDecompressor;
import io.airlift.compress.v3.zstd.ZstdJavaCompressor;
import io.airlift.compress.v3.zstd.ZstdJavaInputStream;
import io.thalweg.codec.compression.Codec;
import io.thalweg.codec.compression.SectionTooLargeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * Snappy and zstd without native code. The library uses {@code sun.misc.Unsafe}, about which Java warns, so
 * this class is loaded only after a native library has failed. Thread-safe.
 */
final class JavaCodecs {
    private JavaCodecs() {}

    /** As {@link Codec#compressRange}. */
    static byte[] compress(Codec codec, byte[] data, int offset, int length) {
        Compressor compressor = codec == Codec.SNAPPY ? new SnappyJavaCompressor() : new ZstdJavaCompressor();
        byte[] compressed = new byte[compressor.maxCompressedLength(length)];
        return Arrays.copyOf(compressed, compressor.compress(data, offset, length, compressed, 0, compressed.length));
    }

    /** As {@link Codec#decompress}. */
    static byte[] decompress(Codec codec, byte[] data, int offset, int length, int maxBytes) throws IOException {
        if (codec == Codec.SNAPPY) {
            return decompressSnappy(data, offset, length, maxBytes);
        }
        try (InputStream in = new ZstdJavaInputStream(new ByteArrayInputStream(data, offset, length))) {
            byte[] section = in.readNBytes(maxBytes);
            if (section.length == maxBytes && in.read() >= 0) {
                throw new SectionTooLargeException(maxBytes);
            }
            return section;
        }
    }

    private static byte[] decompressSnappy(byte[] data, int offset, int length, int maxBytes) throws IOException {
        var decompressor = new SnappyJavaDecompressor();
        long size = Integer.toUnsignedLong(decompressor.getUncompressedLength(data, offset));
        if (size > maxBytes) {
            throw new SectionTooLargeException(maxBytes);
        }
        if (size > Codec.MAX_SNAPPY_EXPANSION * length) {
            throw new IOException(length + " bytes cannot hold " + size);
        }
        byte[] section = new byte[(int) size];
        decompressor.decompress(data, offset, length, section, 0, section.length);
        return section;
    }
}
