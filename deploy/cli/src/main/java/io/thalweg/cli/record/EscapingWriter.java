package io.thalweg.cli.record;

import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.consumer.ConsumerRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Writes for a terminal, which would execute control characters. Those and bytes that are not UTF-8 are escaped. */
record EscapingWriter(RecordWriter raw) implements RecordWriter {
    @Override
    public void write(ConsumerRecord<byte[], byte[]> record, OutputStream out) throws IOException {
        var written = new ByteArrayOutputStream();
        raw.write(record, written);
        ByteBuffer bytes = ByteBuffer.wrap(written.toByteArray());
        CharBuffer chars = CharBuffer.allocate(bytes.remaining());
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        var text = new StringBuilder();
        while (bytes.hasRemaining()) {
            boolean malformed = decoder.decode(bytes, chars.clear(), true).isError();
            text.append(chars.flip());
            if (malformed) {
                text.append("\\x").append(HexFormat.of().toHexDigits(bytes.get()));
            }
        }
        out.write(Words.escapedLines(text.toString()).getBytes(StandardCharsets.UTF_8));
    }
}
