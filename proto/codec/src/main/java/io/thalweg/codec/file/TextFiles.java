package io.thalweg.codec.file;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads the files that people write. Text is UTF-8, unless a byte-order mark declares UTF-16 or UTF-32. Nothing is
 * guessed or replaced. The result has no byte-order mark, and keeps its line ends.
 */
public final class TextFiles {
    public static final String BYTE_ORDER_MARK = "\uFEFF";

    private TextFiles() {}

    /** Reads a file, which may be a pipe. The caller adds its name to the message of a failure. */
    public static String read(Path file, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new IOException("it is larger than " + maxBytes + " bytes");
            }
            return decode(bytes);
        }
    }

    public static String decode(byte[] bytes) throws UnreadableTextException {
        Charset charset = declaredCharset(bytes).orElse(UTF_8);
        CharBuffer chars = CharBuffer.allocate(bytes.length);
        boolean malformed =
                charset.newDecoder().decode(ByteBuffer.wrap(bytes), chars, true).isError();
        String text = chars.flip().toString();
        int nul = text.indexOf(0);
        if (nul >= 0) {
            throw new UnreadableTextException(
                    lineAfter(text.substring(0, nul)),
                    "contains U+0000, as binary files and UTF-16 without a byte-order mark do");
        }
        if (malformed) {
            throw new UnreadableTextException(lineAfter(text), "is not valid " + charset);
        }
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }

    /** Returns the charset whose byte-order mark the bytes begin with. */
    public static Optional<Charset> declaredCharset(byte[] bytes) {
        // The mark of UTF-16LE is the beginning of the mark of UTF-32LE.
        return Stream.of(UTF_8, UTF_32LE, UTF_32BE, UTF_16LE, UTF_16BE)
                .filter(charset -> {
                    ByteBuffer mark = charset.encode(BYTE_ORDER_MARK);
                    return mark.equals(ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, mark.remaining())));
                })
                .findFirst();
    }

    /** Returns the number of the line in which the next character after this text would be, from 1. */
    public static int lineAfter(String text) {
        return (int) (text + ".").lines().count();
    }
}
