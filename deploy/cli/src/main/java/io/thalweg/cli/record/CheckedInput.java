package io.thalweg.cli.record;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.channels.FileChannel;
import java.util.function.Function;

/**
 * An input whose lines are looked at before the first one is sent, so that a mistake in one is found while nothing is
 * done.
 */
final class CheckedInput {
    private static final int MOST_AHEAD = 4 << 20;

    private final InputStream in;
    private final boolean raw;
    private final Function<InputStream, RecordSource> reader;

    /**
     * @param raw take the bytes as they are, whatever charset they are in
     * @param reader makes records of text
     */
    CheckedInput(InputStream in, boolean raw, Function<InputStream, RecordSource> reader) {
        this.in = in;
        this.raw = raw;
        this.reader = reader;
    }

    /** The records, unseen. */
    RecordSource records() throws IOException {
        return reader.apply(text());
    }

    /**
     * The records after a look at all of a file, or at what a pipe has by then, up to 4 MiB.
     *
     * @throws WrongLine if a line is no record
     */
    RecordSource lookThrough() throws IOException, WrongLine {
        FileChannel file = in instanceof FileInputStream stream ? stream.getChannel() : null;
        if (file != null && file.size() > 0) {
            long begin = file.position();
            readAll(records());
            file.position(begin);
            return records();
        }
        InputStream text = text();
        byte[] ahead = ahead(text);
        readAll(reader.apply(new ByteArrayInputStream(ahead, 0, wholeLines(ahead))));
        return reader.apply(new SequenceInputStream(new ByteArrayInputStream(ahead), text));
    }

    private InputStream text() throws IOException {
        return raw ? in : TextInput.decode(in);
    }

    private static void readAll(RecordSource source) throws IOException, WrongLine {
        while (source.next() != null) {
            // The source checks each line.
        }
    }

    private static byte[] ahead(InputStream text) throws IOException {
        var ahead = new ByteArrayOutputStream();
        while (ahead.size() < MOST_AHEAD && text.available() > 0) {
            byte[] some = new byte[Math.min(text.available(), MOST_AHEAD)];
            ahead.write(some, 0, Math.max(0, text.read(some)));
        }
        return ahead.toByteArray();
    }

    private static int wholeLines(byte[] text) {
        int end = text.length;
        while (end > 0 && text[end - 1] != '\n') {
            end--;
        }
        return end;
    }
}
