package io.thalweg.cli.record;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.codec.file.TextFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Text as editors and shells save it, as UTF-8: a byte-order mark is left out, and UTF-16 and UTF-32 that begin with
 * one are converted. Everything else passes as the bytes it is.
 */
public final class TextInput {
    private static final int LONGEST_MARK = 4;
    private static final int SAMPLE = 64;

    /** A stream whose first bytes were looked at. Reading them again does not wait for further ones. */
    private static final class Peeked extends PushbackInputStream {
        Peeked(InputStream in) {
            super(in, SAMPLE);
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            int seen = buf.length - pos;
            return super.read(target, from, seen > 0 ? Math.min(length, seen) : length);
        }
    }

    private TextInput() {}

    /**
     * The text behind its byte-order mark.
     *
     * @throws CommandFailure if it looks like UTF-16 without a mark
     */
    public static InputStream decode(InputStream in) throws IOException {
        var text = new Peeked(in);
        byte[] head = head(text);
        Charset charset = TextFiles.declaredCharset(head).orElse(null);
        if (charset != null) {
            int length = TextFiles.BYTE_ORDER_MARK.getBytes(charset).length;
            text.unread(head, length, head.length - length);
            return charset.equals(StandardCharsets.UTF_8) ? text : new Utf8Stream(text, charset);
        }
        String unmarked = unmarkedUtf16(head);
        if (unmarked != null) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "NOT_UTF_8",
                    "the input looks like " + unmarked + " without a byte-order mark; nothing was sent",
                    "convert it, for example with `iconv -f " + unmarked
                            + " -t UTF-8`; --raw sends the bytes unchanged");
        }
        text.unread(head);
        return text;
    }

    /** What is there at once, and more only while it may be the beginning of a mark. */
    private static byte[] head(InputStream in) throws IOException {
        byte[] head = new byte[SAMPLE];
        int length = Math.max(0, in.read(head));
        while (length > 0 && length < LONGEST_MARK && mayBeMark(head[0])) {
            int more = in.read(head, length, head.length - length);
            if (more < 0) {
                break;
            }
            length += more;
        }
        return Arrays.copyOf(head, length);
    }

    private static boolean mayBeMark(byte first) {
        return first == 0 || first == (byte) 0xef || first == (byte) 0xfe || first == (byte) 0xff;
    }

    /** Latin text in UTF-16: nearly every other byte is zero, and hardly any between them. */
    private static @Nullable String unmarkedUtf16(byte[] head) {
        int even = 0;
        int odd = 0;
        for (int i = 0; i < head.length; i++) {
            if (head[i] == 0 && i % 2 == 0) {
                even++;
            } else if (head[i] == 0) {
                odd++;
            }
        }
        int most = Math.max(even, odd);
        boolean mixed = Math.min(even, odd) * 8 > most;
        if (head.length < 2 * LONGEST_MARK || mixed || most < head.length * 3 / 8) {
            return null;
        }
        return odd == most ? "UTF-16LE" : "UTF-16BE";
    }
}
