package io.thalweg.codec.compression;

import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/** The JDK's reader calls itself for each empty member, so some kilobytes of them would overflow the stack. */
final class BoundedGzipStream extends GZIPInputStream {

    private static final int MAX_EMPTY_MEMBERS = 16;

    private int depth;

    BoundedGzipStream(InputStream in, int bufferBytes) throws IOException {
        super(in, bufferBytes);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (depth > MAX_EMPTY_MEMBERS) {
            throw new IOException("more than " + MAX_EMPTY_MEMBERS + " empty gzip members in a row");
        }
        depth++;
        try {
            return super.read(into, offset, length);
        } finally {
            depth--;
        }
    }
}
