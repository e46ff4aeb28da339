package io.thalweg.cli.record;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Text of another charset as UTF-8. Not thread-safe. */
final class Utf8Stream extends InputStream {
    private static final int CHARS = 8 << 10;

    private final InputStream source;
    private final Reader reader;
    private final Charset charset;
    /** One more than is read at once, for the second half of a character. */
    private final char[] chars = new char[CHARS + 1];

    private byte[] bytes = {};
    private int position;

    Utf8Stream(InputStream source, Charset charset) {
        this.source = source;
        this.charset = charset;
        // A decoder of its own reports what is no text, where one by name would replace it.
        this.reader = new InputStreamReader(source, charset.newDecoder());
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        if (position == bytes.length && !fill()) {
            return -1;
        }
        int count = Math.min(length, bytes.length - position);
        System.arraycopy(bytes, position, target, from, count);
        position += count;
        return count;
    }

    @Override
    public int available() throws IOException {
        int left = bytes.length - position;
        return left > 0 ? left : source.available();
    }

    private boolean fill() throws IOException {
        try {
            int count = reader.read(chars, 0, CHARS);
            if (count < 0) {
                return false;
            }
            if (Character.isHighSurrogate(chars[count - 1])) {
                count += Math.max(0, reader.read(chars, count, 1));
            }
            bytes = new String(chars, 0, count).getBytes(StandardCharsets.UTF_8);
            position = 0;
            return true;
        } catch (CharacterCodingException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "NOT_TEXT",
                    "the input starts as " + charset + ", but contains bytes that are invalid in that encoding",
                    "convert it to UTF-8, or send the bytes unchanged with --raw");
        }
    }
}
