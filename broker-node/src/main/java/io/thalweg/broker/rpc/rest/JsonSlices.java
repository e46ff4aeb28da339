package io.thalweg.broker.rpc.rest;

import com.google.protobuf.ByteString;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/**
 * Validates JSON, and returns its values as slices of the body. It builds no tree, and numbers, escapes and repeated
 * fields stay as they were sent. Not thread-safe.
 */
final class JsonSlices {
    static final int MAX_DEPTH = 500;

    /** @param field the text of the requested top-level field; null if that is absent or null */
    record Slice(ByteString json, @Nullable ByteString field) {}

    private final ByteString text;
    private final JsonParser parser;

    private JsonSlices(ByteString text, JsonParser parser) {
        this.text = text;
        this.parser = parser;
    }

    /** Invalid input throws a {@link RestException}. */
    static <T> T read(ByteString body, Function<JsonSlices, T> reader) {
        ByteString text = RestJson.utf8(body);
        // A shared factory would keep the field names of all senders.
        JsonFactory factory = JsonFactory.builder()
                .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(MAX_DEPTH)
                        .build())
                .build();
        try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), text.newInput())) {
            return reader.apply(new JsonSlices(text, parser));
        } catch (StreamConstraintsException e) {
            throw RestException.invalid("The JSON is too complex; simplify the event. " + e.getOriginalMessage());
        } catch (JacksonException e) {
            String line =
                    e.getLocation() == null ? "" : " in line " + e.getLocation().getLineNr();
            throw RestException.invalid("The request body is not valid JSON" + line + ": " + e.getOriginalMessage());
        }
    }

    /** Returns null at the end of the body. */
    @Nullable
    JsonToken next() {
        return parser.nextToken();
    }

    /** Moves to the value of the current object's next field with that name. Returns false at the object's end. */
    boolean nextField(String name) {
        while (next() == JsonToken.PROPERTY_NAME) {
            boolean found = name.equals(parser.currentName());
            next();
            if (found) {
                return true;
            }
            parser.skipChildren();
        }
        return false;
    }

    /** Consumes the value that starts at the current token. */
    Slice slice(@Nullable String field) {
        int start = (int) parser.currentTokenLocation().getByteOffset();
        ByteString found = null;
        if (field != null && parser.currentToken() == JsonToken.START_OBJECT) {
            while (nextField(field)) {
                found = fieldText();
            }
        } else {
            parser.skipChildren().finishToken();
        }
        int end = (int) parser.currentLocation().getByteOffset();
        // The parser also consumes the separator after a top-level number.
        while (Character.isWhitespace(text.byteAt(end - 1) & 0xff)) {
            end--;
        }
        return new Slice(text.substring(start, end), found);
    }

    private @Nullable ByteString fieldText() {
        return switch (parser.currentToken()) {
            case VALUE_NULL -> null;
            case VALUE_STRING -> ByteString.copyFromUtf8(parser.getString());
            default -> slice(null).json();
        };
    }
}
