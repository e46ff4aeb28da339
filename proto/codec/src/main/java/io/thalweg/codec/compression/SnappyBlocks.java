package io.thalweg.codec.compression;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Snappy as most of Kafka's clients write it, in the framing of snappy-java: a header, then raw blocks, each behind its
 * length. The library's own stream allocates whatever a length claims.
 */
public final class SnappyBlocks extends InputStream {
    /** The magic, a version, and the oldest version that can read it. */
    public static final int HEADER_BYTES = 16;

    private static final long MAGIC = 0x82534E4150505900L;
    private static final int BLOCK_BYTES = 32 << 10;

    private final ByteBuffer section;
    private final int maxBytes;
    private ByteBuffer block = ByteBuffer.allocate(0);

    /** @param maxBytes bound on one block after decompression */
    public SnappyBlocks(ByteBuffer section, int maxBytes) {
        this.section = section.slice();
        this.maxBytes = maxBytes;
    }

    /** Whether the header begins there. No raw block begins like it. */
    public static boolean isFramed(ByteBuffer bytes, int at) {
        return bytes.limit() - at >= HEADER_BYTES && bytes.getLong(at) == MAGIC;
    }

    /** Compresses a section into a header and blocks. */
    public static byte[] compress(byte[] section) {
        ByteArrayOutputStream framed = new ByteArrayOutputStream(HEADER_BYTES + section.length / 2);
        framed.writeBytes(ByteBuffer.allocate(HEADER_BYTES)
                .putLong(MAGIC)
                .putInt(1)
                .putInt(1)
                .array());
        for (int from = 0; from < section.length; from += BLOCK_BYTES) {
            int to = Math.min(section.length, from + BLOCK_BYTES);
            byte[] raw = Codec.SNAPPY.compress(Arrays.copyOfRange(section, from, to));
            framed.writeBytes(
                    ByteBuffer.allocate(Integer.BYTES).putInt(raw.length).array());
            framed.writeBytes(raw);
        }
        return framed.toByteArray();
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? block.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int at, int most) throws IOException {
        if (most == 0) {
            return 0;
        }
        if (!hasMore()) {
            return -1;
        }
        int count = Math.min(most, block.remaining());
        block.get(into, at, count);
        return count;
    }

    private boolean hasMore() throws IOException {
        while (!block.hasRemaining() && section.hasRemaining()) {
            if (isFramed(section, section.position())) {
                section.position(section.position() + HEADER_BYTES);
                continue;
            }
            int length = section.remaining() < Integer.BYTES ? -1 : section.getInt();
            if (length < 1 || length > section.remaining()) {
                throw new IOException("a snappy block is truncated");
            }
            byte[] compressed = new byte[length];
            section.get(compressed);
            block = ByteBuffer.wrap(Codec.SNAPPY.decompress(compressed, 0, length, maxBytes));
        }
        return block.hasRemaining();
    }
}
