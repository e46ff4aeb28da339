package io.thalweg.client.api.keys;

import io.thalweg.client.api.Headers;
import io.thalweg.client.api.producer.ProducerRecord;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A record for {@link Keys#appendEntries}, without its key.
 *
 * @param value the value, or null for a tombstone
 * @param headers the headers
 * @param timestamp create time in milliseconds since the epoch, or {@link ProducerRecord#NOW}
 */
public record KeyEntry<V>(@Nullable V value, Headers headers, long timestamp) {
    public KeyEntry {
        Objects.requireNonNull(headers, "the headers of a record must not be null; use Headers.empty()");
    }

    /** Creates an entry without headers, whose create time is the time of the append. */
    public static <V> KeyEntry<V> of(V value) {
        Objects.requireNonNull(value, "the value must not be null; use Keys.delete or KeyEntry.tombstone()");
        return new KeyEntry<>(value, Headers.empty(), ProducerRecord.NOW);
    }

    /** Creates an entry that makes the key absent. */
    public static <V> KeyEntry<V> tombstone() {
        return new KeyEntry<>(null, Headers.empty(), ProducerRecord.NOW);
    }

    /** Returns a copy with this header appended. The value is encoded as UTF-8. */
    public KeyEntry<V> header(String name, String text) {
        return new KeyEntry<>(value, headers.with(name, text), timestamp);
    }

    /** Returns a copy with this create time. */
    public KeyEntry<V> createdAt(Instant time) {
        return new KeyEntry<>(value, headers, time.toEpochMilli());
    }
}
