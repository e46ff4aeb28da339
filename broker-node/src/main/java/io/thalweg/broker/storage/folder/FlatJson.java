package io.thalweg.broker.storage.folder;

import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;

/**
 * One JSON object with a checksum: the folder's small files. Version 0.6.0 reads only whole numbers, and strings
 * without escapes.
 */
final class FlatJson {
    private static final Pattern SUM = Pattern.compile(",?\\s*\"sum\"\\s*:\\s*\"([0-9a-f]*)\"");
    private static final JsonFactory JSON = new JsonFactory();
    private static final ObjectWriteContext INDENTED = new ObjectWriteContext.Base() {
        @Override
        public PrettyPrinter getPrettyPrinter() {
            return new DefaultPrettyPrinter(
                            Separators.createDefaultInstance().withObjectNameValueSpacing(Separators.Spacing.AFTER))
                    .withObjectIndenter(new DefaultIndenter("  ", "\n"));
        }
    };

    private FlatJson() {}

    /** The object with a checksum of everything else as its last field. */
    static String sealed(Consumer<JsonGenerator> fields) {
        return write(fields.andThen(json -> json.writeStringProperty("sum", sum(write(fields)))));
    }

    private static String write(Consumer<JsonGenerator> fields) {
        var text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(INDENTED, text)) {
            fields.accept(json.writeStartObject());
            json.writeEndObject();
        }
        return text + "\n";
    }

    /**
     * The fields of a sealed object; empty if anything in it has changed. One that was never sealed is taken as it is.
     */
    static Map<String, String> readSealed(String text) {
        Matcher sum = SUM.matcher(text);
        if (sum.find()) {
            String rest = text.substring(0, sum.start()) + text.substring(sum.end());
            return sum(rest).equals(sum.group(1)) ? read(rest) : Map.of();
        }
        return read(text);
    }

    /** White space does not count. */
    private static String sum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.replaceAll("\\s", "").getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }

    /** The fields of the object; empty if the text is none. */
    private static Map<String, String> read(String text) {
        Map<String, String> fields = new HashMap<>();
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), text)) {
            if (json.nextToken() == JsonToken.START_OBJECT) {
                for (String name = json.nextName(); name != null; name = json.nextName()) {
                    json.nextToken();
                    fields.put(name, json.skipChildren().getString());
                }
            }
            return json.nextToken() == null ? fields : Map.of();
        } catch (JacksonException e) {
            return Map.of();
        }
    }
}
