package io.thalweg.cli.record;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;

/** Text of another charset as UTF-8. Not thread-safe. */
final class Utf8Stream extends InputStream {
    private static final int CHARS = 8 << 10;

    private final InputStream source;
    private final CharsetDecoder decoder;
    private final ByteBuffer input = ByteBuffer.allocate(CHARS);
    private final CharBuffer chars = CharBuffer.allocate(CHARS);

    private byte[] bytes = {};
    private int position;
    private long line = 1;

    Utf8Stream(InputStream source, Charset charset) {
        this.source = source;
        this.decoder = charset.newDecoder();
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
        int count = 0;
        for (chars.clear(); chars.position() == 0 && count >= 0; input.compact()) {
            count = source.read(input.array(), input.position(), input.remaining());
            input.limit(input.position() + Math.max(0, count)).rewind();
            boolean malformed = decoder.decode(input, chars, count < 0).isError();
            line += chars.duplicate()
                    .flip()
                    .chars()
                    .filter(each -> each == '\n')
                    .count();
            if (malformed) {
                throw new CommandFailure(
                        ExitCode.FAILED,
                        "NOT_TEXT",
                        "the input starts as " + decoder.charset() + ", but line " + line
                                + " is invalid in that encoding",
                        "convert it to UTF-8, or send the bytes unchanged with --raw");
            }
        }
        bytes = chars.flip().toString().getBytes(StandardCharsets.UTF_8);
        position = 0;
        return bytes.length > 0;
    }
}
