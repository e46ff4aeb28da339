package io.thalweg.cli.payload;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Parses JSON without rounding its numbers. */
public final class ExactJson {
    static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private ExactJson() {}

    /** Throws {@link IllegalArgumentException} unless the bytes are one JSON document. */
    public static JsonNode parse(byte[] json) {
        try {
            return MAPPER.readValue(text(json), JsonNode.class);
        } catch (JacksonException e) {
            throw new IllegalArgumentException(
                    "it is not JSON: " + e.getOriginalMessage().replaceFirst("(?s)\\s*\\(start marker.*", ""), e);
        }
    }

    /** Decodes UTF-8, and rejects malformed input. */
    static String text(byte[] bytes) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("the text is not UTF-8", e);
        }
    }
}
