package io.thalweg.client.api.keys;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The version that a key must have for an append of {@link Keys} to succeed. */
public final class Expected {
    private static final Expected ABSENT = new Expected(OptionalLong.empty());

    private final OptionalLong lastOffset;

    private Expected(OptionalLong lastOffset) {
        this.lastOffset = lastOffset;
    }

    /** The key has no record, or its last record is a tombstone. */
    public static Expected absent() {
        return ABSENT;
    }

    /** The key's last record has this offset. It may be a tombstone that the log still has. */
    public static Expected last(long offset) {
        if (offset < 0) {
            throw new IllegalArgumentException(
                    "the offset must not be negative, but is " + offset + "; for a new key, use Expected.absent()");
        }
        return new Expected(OptionalLong.of(offset));
    }

    /** Returns the expected offset, or empty if the key must be absent. */
    public OptionalLong lastOffset() {
        return lastOffset;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Expected expected && lastOffset.equals(expected.lastOffset);
    }

    @Override
    public int hashCode() {
        return lastOffset.hashCode();
    }

    @Override
    public String toString() {
        return lastOffset.isPresent() ? "last offset " + lastOffset.getAsLong() : "absent";
    }
}
