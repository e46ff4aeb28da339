package io.thalweg.client.api;

import io.thalweg.client.api.serde.Serdes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;

/**
 * A record header: a name and a value. Immutable, provided that the array returned by {@link #value()} is not modified.
 */
public final class Header {
    private final String name;
    private final byte[] value;

    /** Creates a header with a copy of the value. A null value makes the send of the record fail. */
    public Header(String name, byte[] value) {
        this.name = Objects.requireNonNull(name, "the name of a header must not be null");
        this.value = Objects.isNull(value) ? value : value.clone();
    }

    /** Creates a header whose value is a copy of a range of the array. */
    public Header(String name, byte[] source, int from, int length) {
        this.name = Objects.requireNonNull(name, "the name of a header must not be null");
        Objects.checkFromIndexSize(from, length, source.length);
        this.value = Arrays.copyOfRange(source, from, from + length);
    }

    public String name() {
        return name;
    }

    /** Returns the value without copying it. */
    public byte[] value() {
        return value;
    }

    /**
     * Returns the value decoded as UTF-8.
     *
     * @throws IllegalArgumentException if the value is not valid UTF-8
     */
    public String text() {
        try {
            return Serdes.string().deserialize("", ByteBuffer.wrap(value));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("the header " + name + " is not valid UTF-8; read its bytes", e);
        }
    }

    /** Like {@link #text}, but replaces malformed bytes with U+FFFD. */
    public String lenientText() {
        return new String(value, StandardCharsets.UTF_8);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Header that && name.equals(that.name) && Arrays.equals(value, that.value);
    }

    @Override
    public int hashCode() {
        return 31 * name.hashCode() + Arrays.hashCode(value);
    }

    @Override
    public String toString() {
        return name + "=" + (Objects.isNull(value) ? "null" : lenientText());
    }
}
