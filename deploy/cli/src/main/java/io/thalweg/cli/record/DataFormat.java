package io.thalweg.cli.record;

import io.thalweg.client.api.serde.Serdes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** How the bytes of a key or value are written as text. Numbers and UUIDs have the bytes of {@link Serdes}. */
public enum DataFormat {
    TEXT(0, "text"),
    INT(Integer.BYTES, "an int"),
    LONG(Long.BYTES, "a long"),
    UUID(2 * Long.BYTES, "a UUID"),
    HEX(0, "hexadecimal"),
    BASE64(0, "Base64"),
    /** {@link FieldFormat} converts data that has a schema. No bytes fit here, so other data is hexadecimal. */
    SCHEMA(-1, "data of a registered schema");

    /** Marks bytes that do not have the length of a number or UUID, so that printing them loses nothing. */
    static final String OTHER_BYTES = "hex:";

    private static final Pattern INTEGER = Pattern.compile("[+-]?[0-9]+");
    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final int length;
    private final String noun;

    DataFormat(int length, String noun) {
        this.length = length;
        this.noun = noun;
    }

    /** Returns whether the bytes have the length that this format requires. Null, an absent key or value, fits. */
    boolean fits(byte @Nullable [] bytes) {
        return bytes == null || length == 0 || bytes.length == length;
    }

    String noun() {
        return noun;
    }

    /** Describes the valid input, to follow the word "write". */
    String syntax() {
        return switch (this) {
            case TEXT -> "any text";
            case INT -> "an integer from " + Integer.MIN_VALUE + " to " + Integer.MAX_VALUE;
            case LONG -> "an integer from " + Long.MIN_VALUE + " to " + Long.MAX_VALUE;
            case UUID -> "a UUID such as 123e4567-e89b-12d3-a456-426614174000";
            case HEX -> "two hexadecimal digits for each byte, such as 00ff1a";
            case BASE64 -> "standard Base64, such as AP8a";
            case SCHEMA -> "JSON";
        };
    }

    /** Returns the text of the bytes. In {@link #TEXT}, malformed UTF-8 becomes the replacement character. */
    public String format(byte[] bytes) {
        if (!fits(bytes)) {
            return OTHER_BYTES + HEX.format(bytes);
        }
        ByteBuffer data = ByteBuffer.wrap(bytes);
        return switch (this) {
            case TEXT -> new String(bytes, StandardCharsets.UTF_8);
            case INT -> String.valueOf(Serdes.integers().deserialize("", data));
            case LONG -> String.valueOf(Serdes.longs().deserialize("", data));
            case UUID -> String.valueOf(Serdes.uuids().deserialize("", data));
            case HEX, SCHEMA -> HexFormat.of().formatHex(bytes);
            case BASE64 -> Base64.getEncoder().encodeToString(bytes);
        };
    }

    /** Returns what a terminal receives. Text is passed through unchanged, even if it is not UTF-8. */
    byte[] print(byte[] bytes) {
        return this == TEXT ? bytes : format(bytes).getBytes(StandardCharsets.US_ASCII);
    }

    /** The inverse of {@link #print}; empty if the input is not in this format. */
    Optional<byte[]> parse(byte[] input) {
        if (this == TEXT) {
            return Optional.of(input);
        }
        String text = new String(input, StandardCharsets.UTF_8).strip();
        try {
            return Optional.ofNullable(
                    length != 0 && text.startsWith(OTHER_BYTES)
                            ? HEX.encode(text.substring(OTHER_BYTES.length()))
                            : encode(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** The patterns are stricter than Java's parsers, which accept digits of any script and shortened UUIDs. */
    private byte @Nullable [] encode(String text) {
        return switch (this) {
            case TEXT -> text.getBytes(StandardCharsets.UTF_8);
            case INT ->
                INTEGER.matcher(text).matches() ? Serdes.integers().serialize("", Integer.parseInt(text)) : null;
            case LONG -> INTEGER.matcher(text).matches() ? Serdes.longs().serialize("", Long.parseLong(text)) : null;
            case UUID ->
                UUID_TEXT.matcher(text).matches()
                        ? Serdes.uuids().serialize("", java.util.UUID.fromString(text))
                        : null;
            case HEX -> HexFormat.of().parseHex(text.replace(" ", ""));
            case BASE64 -> Base64.getDecoder().decode(text);
            case SCHEMA -> null;
        };
    }

    /**
     * Parses the key or value of an input line.
     *
     * @param part {@code key} or {@code value}
     */
    byte @Nullable [] parseField(String part, byte @Nullable [] input) throws WrongLine {
        if (input == null) {
            return null;
        }
        return parse(input)
                .orElseThrow(() -> new WrongLine(
                        "WRONG_FORMAT",
                        "has a " + part + " that is not " + noun,
                        "write " + syntax() + ", or change --" + part + "-format"));
    }
}
