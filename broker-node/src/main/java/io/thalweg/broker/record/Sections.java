package io.thalweg.broker.record;

import io.thalweg.codec.compression.Codec;
import io.thalweg.codec.compression.SectionTooLargeException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Decompresses whole record sections and reports every failure as a malformed batch. */
final class Sections {

    private Sections() {}

    /**
     * Decompresses a record section into a new buffer; {@link Codec#NONE} returns a view of the same bytes.
     *
     * @throws MalformedBatchException if the bytes are not valid for the codec or hold more than {@code maxBytes}
     */
    static ByteBuffer decompress(Codec codec, ByteBuffer section, int maxBytes) {
        if (codec == Codec.NONE) {
            if (section.remaining() > maxBytes) {
                throw new MalformedBatchException(tooLarge(maxBytes));
            }
            return section.slice();
        }
        byte[] compressed = new byte[section.remaining()];
        section.duplicate().get(compressed);
        try {
            return ByteBuffer.wrap(codec.decompress(compressed, 0, compressed.length, maxBytes));
        } catch (SectionTooLargeException e) {
            throw new MalformedBatchException(tooLarge(maxBytes), e);
        } catch (IOException | RuntimeException e) {
            throw new MalformedBatchException("record section is not valid " + codec, e);
        }
    }

    private static String tooLarge(int maxBytes) {
        return "record section holds more than " + maxBytes + " bytes";
    }
}
