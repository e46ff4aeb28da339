package io.thalweg.cli.payload;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.schema.ResolvedSchema;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.client.api.schema.SchemaVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the keys or the values of one topic with the schemas whose ids they carry. Not thread-safe.
 *
 * <p>Other binary data can look like any number of ids. Therefore, unless the user asked for schemas, the lookups are
 * limited, and a registry failure does not fail the command.
 */
public final class SchemaLookup {
    static final int MAX_MISSES = 20;
    static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int MAX_CACHED = 1_000;
    private static final int OPTIONAL_TIMEOUT_SECONDS = 10;

    private final SchemaRegistry registry;
    private final String subject;
    private final boolean required;
    private final Consumer<String> notes;
    private final LongSupplier nanoClock;
    private final Map<Integer, PayloadCodec> codecs = new HashMap<>();
    private final Set<String> notedCauses = new HashSet<>();

    // These three fields are reset after RETRY_NANOS.
    private final Set<Integer> misses = new HashSet<>();
    private @Nullable Set<Integer> ownIds;
    private boolean unavailable;

    private long resetNanos;

    /** @param required whether the user said that the data has schemas */
    public SchemaLookup(
            SchemaRegistry registry, String subject, boolean required, Consumer<String> notes, LongSupplier nanoClock) {
        this.registry = registry;
        this.subject = subject;
        this.required = required;
        this.notes = notes;
        this.nanoClock = nanoClock;
        resetNanos = nanoClock.getAsLong();
    }

    /** Returns JSON, or null if the bytes are not data of a registered schema. */
    public @Nullable String decode(byte[] bytes) {
        int id = PayloadCodec.idOf(bytes);
        if (id == 0) {
            return null;
        }
        try {
            PayloadCodec codec = codecs.containsKey(id) ? codecs.get(id) : fetch(id, bytes.length);
            return codec == null ? null : codec.decode(bytes);
        } catch (IllegalArgumentException e) {
            note("mismatch", "data that starts with schema id " + id + " cannot be decoded: " + e.getMessage());
            return null;
        }
    }

    private @Nullable PayloadCodec fetch(int id, int length) {
        if (nanoClock.getAsLong() - resetNanos >= RETRY_NANOS || misses.size() >= MAX_CACHED) {
            misses.clear();
            ownIds = null;
            unavailable = false;
            resetNanos = nanoClock.getAsLong();
        }
        // A long also starts with a zero, and its next bytes may equal the id of an unrelated schema.
        boolean doubtful = !required && (length == Long.BYTES || misses.size() >= MAX_MISSES);
        if (unavailable || !isCandidate(id, doubtful)) {
            return null;
        }
        misses.add(id);
        ResolvedSchema schema = await(registry.resolve(id));
        if (schema == null) {
            return null;
        }
        var codec = new PayloadCodec(schema, null);
        if (codecs.size() >= MAX_CACHED) {
            codecs.clear();
        }
        codecs.put(id, codec);
        misses.remove(id);
        return codec;
    }

    private boolean isCandidate(int id, boolean doubtful) {
        if (misses.contains(id)) {
            return false;
        }
        if (!doubtful) {
            return true;
        }
        // An existing subject may have gained a version since it was listed.
        if (ownIds == null || (!ownIds.isEmpty() && !ownIds.contains(id) && misses.size() < MAX_MISSES)) {
            List<SchemaVersion> versions = await(registry.versions(subject, true));
            ownIds = versions == null
                    ? Set.of()
                    : versions.stream().map(SchemaVersion::id).collect(Collectors.toSet());
            misses.add(id);
        }
        return ownIds.contains(id);
    }

    private <T> @Nullable T await(CompletableFuture<T> response) {
        try {
            return required
                    ? response.join()
                    : response.copy()
                            .orTimeout(OPTIONAL_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                            .join();
        } catch (CompletionException e) {
            ThalwegException failure = e.getCause() instanceof TimeoutException
                    ? ThalwegException.of(ErrorReason.TIMED_OUT, "the registry does not respond")
                    : ThalwegException.from(e);
            ErrorReason reason = failure.reason();
            if (reason == ErrorReason.SCHEMA_NOT_FOUND) {
                return null;
            }
            if (required) {
                throw failure;
            }
            unavailable = reason != ErrorReason.FORBIDDEN;
            if (reason != ErrorReason.FEATURE_LEVEL_UNSUPPORTED) {
                note(reason.name(), "data that may have a schema is printed undecoded: " + failure.getMessage());
            }
            return null;
        }
    }

    private void note(String cause, String text) {
        if (notedCauses.add(cause)) {
            notes.accept(text);
        }
    }
}
