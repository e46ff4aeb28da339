package io.thalweg.codec.compression;

import java.io.IOException;

/** A record section decompresses to more bytes than the reader allows. */
public final class SectionTooLargeException extends IOException {
    public SectionTooLargeException(int maxBytes) {
        super("more than " + maxBytes + " bytes after decompression");
    }
}
