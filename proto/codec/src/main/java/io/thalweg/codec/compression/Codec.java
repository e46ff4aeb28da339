package io.thalweg.codec.compression;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdInputStream;
import com.github.luben.zstd.ZstdOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4FrameInputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.Snappy;

/** The compression codec of a batch's record section. Thread-safe. */
public enum Codec {
    NONE(0),
    GZIP(1),
    SNAPPY(2),
    LZ4(3),
    ZSTD(4);

    /** No element of a Snappy block expands to more than 64 bytes, and each takes at least two. */
    public static final long MAX_SNAPPY_EXPANSION = 32;

    private static final int GZIP_BUFFER_BYTES = 8 << 10;
    private static final Codec[] BY_ID = values();

    private final int id;

    Codec(int id) {
        this.id = id;
    }

    /** Returns the number in bits 0-2 of the batch's attributes. */
    public int id() {
        return id;
    }

    /** Returns the codec with this number, or null if there is none. */
    public static @Nullable Codec ofId(int id) {
        return id >= 0 && id < BY_ID.length ? BY_ID[id] : null;
    }

    /** Compresses a section. A zstd frame does not declare its content size; {@link #NONE} returns the argument. */
    public byte[] compress(byte[] section) {
        try {
            return switch (this) {
                case NONE -> section;
                case SNAPPY -> compressSnappy(section, 0, section.length);
                case GZIP, LZ4, ZSTD -> compressStream(section, 0, section.length);
            };
        } catch (IOException e) {
            throw new UncheckedIOException("compressing with " + this, e);
        }
    }

    /** Compresses part of an array into a new one. A zstd frame is written in one call and declares its size. */
    public byte[] compressRange(byte[] data, int offset, int length) {
        try {
            return switch (this) {
                case NONE -> Arrays.copyOfRange(data, offset, offset + length);
                case SNAPPY -> compressSnappy(data, offset, length);
                case ZSTD -> ZstdStreams.compress(data, offset, length);
                case GZIP, LZ4 -> compressStream(data, offset, length);
            };
        } catch (IOException e) {
            throw new UncheckedIOException("compressing with " + this, e);
        }
    }

    private static byte[] compressSnappy(byte[] data, int offset, int length) throws IOException {
        byte[] compressed = new byte[Snappy.maxCompressedLength(length)];
        return Arrays.copyOf(compressed, Snappy.rawCompress(data, offset, length, compressed, 0));
    }

    private byte[] compressStream(byte[] data, int offset, int length) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream(length / 2 + 64);
        try (OutputStream out = compressor(compressed)) {
            out.write(data, offset, length);
        }
        return compressed.toByteArray();
    }

    /** Returns a compressing stream, which must be closed. Not for {@link #NONE} and {@link #SNAPPY}. */
    public OutputStream compressor(OutputStream out) throws IOException {
        return switch (this) {
            case GZIP -> new GZIPOutputStream(out, GZIP_BUFFER_BYTES);
            case LZ4 -> Lz4Streams.compressor(out);
            case ZSTD -> ZstdStreams.compressor(out);
            case NONE, SNAPPY -> throw new IllegalStateException("not a stream codec: " + this);
        };
    }

    /**
     * Decompresses part of an array into a new one. The libraries may also throw unchecked exceptions for damaged data.
     *
     * @throws SectionTooLargeException if the result would exceed {@code maxBytes}; decompression stops there
     * @throws IOException if the bytes are not valid for this codec
     */
    public byte[] decompress(byte[] data, int offset, int length, int maxBytes) throws IOException {
        return switch (this) {
            case NONE -> {
                requireAtMost(length, maxBytes);
                yield Arrays.copyOfRange(data, offset, offset + length);
            }
            case SNAPPY -> decompressSnappy(data, offset, length, maxBytes);
            case GZIP, LZ4, ZSTD -> readAll(decompressor(new ByteArrayInputStream(data, offset, length)), maxBytes);
        };
    }

    /** As {@link #decompress}, for Kafka records, whose Snappy data may be in {@link SnappyBlocks}. */
    public byte[] decompressKafkaRecords(byte[] data, int offset, int length, int maxBytes) throws IOException {
        ByteBuffer section = ByteBuffer.wrap(data, offset, length);
        return this == SNAPPY && SnappyBlocks.isFramed(section, offset)
                ? readAll(new SnappyBlocks(section, maxBytes), maxBytes)
                : decompress(data, offset, length, maxBytes);
    }

    private static byte[] decompressSnappy(byte[] data, int offset, int length, int maxBytes) throws IOException {
        int size = Snappy.uncompressedLength(data, offset, length);
        requireAtMost(Integer.toUnsignedLong(size), maxBytes);
        if (size > MAX_SNAPPY_EXPANSION * length) {
            throw new IOException(length + " bytes cannot hold " + size);
        }
        byte[] section = new byte[size];
        int written = Snappy.rawUncompress(data, offset, length, section, 0);
        return written == size ? section : Arrays.copyOf(section, written);
    }

    private static byte[] readAll(InputStream in, int maxBytes) throws IOException {
        try (in) {
            byte[] section = in.readNBytes(maxBytes);
            if (section.length == maxBytes && in.read() >= 0) {
                throw new SectionTooLargeException(maxBytes);
            }
            return section;
        }
    }

    /** Returns a decompressing stream, whose reader must limit the size. Not for {@link #NONE} and {@link #SNAPPY}. */
    public InputStream decompressor(InputStream in) throws IOException {
        return switch (this) {
            case GZIP -> new BoundedGzipStream(in, GZIP_BUFFER_BYTES);
            case LZ4 -> Lz4Streams.decompressor(in);
            case ZSTD -> ZstdStreams.decompressor(in);
            case NONE, SNAPPY -> throw new IllegalStateException("not a stream codec: " + this);
        };
    }

    private static void requireAtMost(long bytes, int maxBytes) throws SectionTooLargeException {
        if (bytes > maxBytes) {
            throw new SectionTooLargeException(maxBytes);
        }
    }

    /** A separate class, so that the JVM can verify {@link Codec} without the library's jar. */
    private static final class Lz4Streams {
        /** For frame headers. In a fat jar, the default would use {@code sun.misc.Unsafe}, about which Java warns. */
        private static final XXHash32 HASH = XXHashFactory.safeInstance().hash32();

        static OutputStream compressor(OutputStream out) throws IOException {
            // The writer allocates buffers of the block size for every batch, and the default is 4 MiB.
            return new LZ4FrameOutputStream(
                    out,
                    LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB,
                    -1,
                    LZ4Factory.fastestInstance().fastCompressor(),
                    HASH,
                    LZ4FrameOutputStream.FLG.Bits.BLOCK_INDEPENDENCE);
        }

        static InputStream decompressor(InputStream in) throws IOException {
            return new LZ4FrameInputStream(in, LZ4Factory.fastestInstance().safeDecompressor(), HASH);
        }
    }

    /** Separate for the same reason as {@link Lz4Streams}. */
    private static final class ZstdStreams {
        /**
         * What the default level uses for a stream. For most known sizes up to 256 KiB it would use 4, which takes
         * longer and compresses JSON worse.
         */
        private static final int MIN_MATCH_BYTES = 5;

        static byte[] compress(byte[] data, int offset, int length) {
            byte[] compressed = new byte[(int) Zstd.compressBound(length)];
            try (ZstdCompressCtx context = new ZstdCompressCtx()) {
                try {
                    context.setMinMatch(MIN_MATCH_BYTES);
                } catch (NoSuchMethodError olderLibrary) {
                    // The application chooses the version of zstd-jni, and the default works too.
                }
                return Arrays.copyOf(
                        compressed, context.compressByteArray(compressed, 0, compressed.length, data, offset, length));
            }
        }

        static OutputStream compressor(OutputStream out) throws IOException {
            return new ZstdOutputStream(out);
        }

        static InputStream decompressor(InputStream in) throws IOException {
            return new ZstdInputStream(in);
        }
    }
}
