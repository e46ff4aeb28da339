package io.thalweg.serde.json;

import java.util.stream.IntStream;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

/** Checks that a value has lost nothing of the JSON from which it was read, by comparing that with what it writes. */
final class LossCheck {
    private LossCheck() {}

    static boolean isLossless(ObjectMapper mapper, byte[] data, int offset, int length, byte[] rewritten) {
        ObjectReader trees = mapper.readerFor(JsonNode.class).with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);
        return contains(trees.readValue(rewritten), trees.readValue(data, offset, length));
    }

    /** An unknown property counts as lost, because the writer may also omit a property that has kept its default. */
    private static boolean contains(JsonNode rewritten, JsonNode read) {
        if (read.isObject() && rewritten.isObject()) {
            return JacksonApi.propertyNames(read).stream()
                    .allMatch(name -> contains(rewritten.path(name), read.get(name)));
        }
        if (read.isArray() && rewritten.isArray()) {
            return read.size() == rewritten.size()
                    && IntStream.range(0, read.size()).allMatch(i -> contains(rewritten.get(i), read.get(i)));
        }
        if (read.isNumber() && rewritten.isNumber()) {
            return read.decimalValue().compareTo(rewritten.decimalValue()) == 0;
        }
        return read.equals(rewritten) || (read.isNull() && rewritten.isMissingNode());
    }
}
