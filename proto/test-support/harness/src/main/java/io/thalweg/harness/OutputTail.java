package io.thalweg.harness;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** A ring buffer with the last bytes that were written to one or more streams. Thread-safe. */
final class OutputTail {
    private final byte[] ring;
    private long written;

    OutputTail(int capacityBytes) {
        ring = new byte[capacityBytes];
    }

    /** Returns a stream that writes to {@code target} and to this buffer. */
    PrintStream copying(PrintStream target) {
        OutputStream both = new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                append(bytes, offset, length);
                target.write(bytes, offset, length);
            }

            @Override
            public void flush() {
                target.flush();
            }
        };
        return new PrintStream(both, true, StandardCharsets.UTF_8);
    }

    synchronized void clear() {
        written = 0;
    }

    /** Returns the buffered text. After an overflow it begins with the first complete line, if there is one. */
    synchronized String text() {
        byte[] bytes = new byte[(int) Math.min(written, ring.length)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = ring[(int) ((written - bytes.length + i) % ring.length)];
        }
        String text = new String(bytes, StandardCharsets.UTF_8);
        return written > ring.length ? text.substring(text.stripTrailing().indexOf('\n') + 1) : text;
    }

    private synchronized void append(byte[] bytes, int offset, int length) {
        for (int i = 0; i < length; i++) {
            ring[(int) (written++ % ring.length)] = bytes[offset + i];
        }
    }
}
