package io.thalweg.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.cli.payload.ExactJson;
import io.thalweg.cli.payload.PayloadCodec;
import io.thalweg.cli.payload.SchemaLookup;
import io.thalweg.client.api.schema.SchemaRegistry;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The format of keys or of values, together with the schemas that it needs. Not thread-safe. */
public final class FieldFormat {
    public static final FieldFormat TEXT = of(DataFormat.TEXT);

    private final DataFormat kind;
    private final @Nullable SchemaLookup lookup;
    private final @Nullable PayloadCodec encoder;

    // The last result of the lookup, because printing a record asks about the same array several times.
    private byte @Nullable [] lastBytes;
    private @Nullable String lastJson;

    private FieldFormat(DataFormat kind, @Nullable SchemaLookup lookup, @Nullable PayloadCodec encoder) {
        this.kind = kind;
        this.lookup = lookup;
        this.encoder = encoder;
    }

    static FieldFormat of(DataFormat kind) {
        return new FieldFormat(kind, null, null);
    }

    static FieldFormat encoding(PayloadCodec encoder) {
        return new FieldFormat(DataFormat.SCHEMA, null, encoder);
    }

    /**
     * Returns a format for printing.
     *
     * @param chosen null prints data with a registered schema as JSON, and other data as text
     * @param scripted whether a program reads the output, which must not change when a schema is registered
     */
    public static FieldFormat decoding(
            @Nullable DataFormat chosen,
            boolean scripted,
            SchemaRegistry registry,
            String subject,
            Consumer<String> notes) {
        if (chosen == null && scripted) {
            return TEXT;
        }
        if (chosen != null && chosen != DataFormat.SCHEMA) {
            return of(chosen);
        }
        var lookup = new SchemaLookup(registry, subject, chosen != null, notes, System::nanoTime);
        return new FieldFormat(chosen == null ? DataFormat.TEXT : chosen, lookup, null);
    }

    DataFormat kind() {
        return kind;
    }

    private @Nullable String json(byte[] bytes) {
        if (lookup != null && bytes != lastBytes) {
            lastJson = lookup.decode(bytes);
            lastBytes = bytes;
        }
        return lastJson;
    }

    boolean fits(byte @Nullable [] bytes) {
        return bytes == null || kind.fits(bytes) || json(bytes) != null;
    }

    /** Returns whether the bytes are printed unchanged. */
    public boolean isVerbatim(byte[] bytes) {
        return kind == DataFormat.TEXT && json(bytes) == null;
    }

    public String format(byte[] bytes) {
        String json = json(bytes);
        return json == null ? kind.format(bytes) : json;
    }

    byte[] print(byte[] bytes) {
        String json = json(bytes);
        return json == null ? kind.print(bytes) : json.getBytes(UTF_8);
    }

    /** Returns the test of {@code --key}. Keys with a schema are compared as JSON, because their ids may differ. */
    Predicate<byte[]> keyMatcher(String key) {
        byte[] text = key.getBytes(UTF_8);
        byte[] stored = kind.parse(text).orElse(null);
        if (stored == null && kind != DataFormat.SCHEMA) {
            throw new IllegalArgumentException("--key is not " + kind.noun() + "; write " + kind.syntax());
        }
        Object document = stored == null ? ExactJson.parse(text) : null;
        return bytes -> {
            String json = json(bytes);
            return json != null && document != null
                    ? document.equals(ExactJson.parse(json.getBytes(UTF_8)))
                    : key.equals(json) || Arrays.equals(bytes, stored);
        };
    }

    /** Parses the {@code key} or {@code value} of an input line. */
    byte @Nullable [] parseField(String part, byte @Nullable [] input) throws WrongLine {
        if (encoder == null || input == null || kind.parse(input).isPresent()) {
            return kind.parseField(part, input);
        }
        try {
            return encoder.encode(input);
        } catch (IllegalArgumentException e) {
            throw new WrongLine(
                    "WRONG_FORMAT",
                    "has a " + part + " that does not match the schema: " + e.getMessage(),
                    "correct the " + part + ", or select another version with --" + part + "-schema");
        }
    }
}
