package io.thalweg.metadata.model;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** What a broker needs to repeat the response to a call. Immutable, and opaque to the log that stores it. */
public final class CallResponse {

    public static final int MAX_BYTES = 32 << 10;
    public static final CallResponse EMPTY = new CallResponse(new byte[0]);

    private final byte[] bytes;

    public CallResponse(byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("a response of " + bytes.length + " bytes is too large to store");
        }
        this.bytes = bytes.clone();
    }

    public byte[] toByteArray() {
        return bytes.clone();
    }

    public int length() {
        return bytes.length;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CallResponse that && Arrays.equals(bytes, that.bytes);
    }

    /** Part of the image's digest. */
    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}
