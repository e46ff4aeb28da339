package io.thalweg.broker.security.audit;

import java.io.StringWriter;
import java.util.HexFormat;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/** Escapes the characters with which a client's text could start a log line, reorder it or control a terminal. Pure. */
public final class LogText {
    private static final JsonFactory JSON =
            JsonFactory.builder().disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE).build();
    private static final JsonFactory ASCII_JSON =
            JSON.rebuild().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    private LogText() {}

    /** Returns one JSON object, escaped as by {@link #escape}; with {@code ascii}, in printable ASCII. */
    public static String jsonObject(boolean ascii, Consumer<JsonGenerator> properties) {
        var text = new StringWriter();
        try (JsonGenerator json = (ascii ? ASCII_JSON : JSON).createGenerator(ObjectWriteContext.empty(), text)) {
            properties.accept(json.writeStartObject());
            json.writeEndObject();
        }
        return escape(text.toString());
    }

    /**
     * Replaces control characters, line and paragraph separators, format characters such as bidirectional overrides,
     * and unpaired surrogates with their JSON escape sequences. The content of a JSON string keeps its meaning.
     */
    public static String escape(String text) {
        if (text.codePoints().noneMatch(LogText::needsEscape)) {
            return text;
        }
        StringBuilder escaped = new StringBuilder();
        text.codePoints().forEach(point -> {
            if (!needsEscape(point)) {
                escaped.appendCodePoint(point);
            } else if (point == '\n') {
                escaped.append("\\n");
            } else {
                for (char unit : Character.toChars(point)) {
                    escaped.append("\\u").append(HexFormat.of().toHexDigits(unit));
                }
            }
        });
        return escaped.toString();
    }

    private static boolean needsEscape(int point) {
        return switch (Character.getType(point)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE -> true;
            default -> false;
        };
    }
}
