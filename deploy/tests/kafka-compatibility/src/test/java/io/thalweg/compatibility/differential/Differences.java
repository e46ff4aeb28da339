package io.thalweg.compatibility.differential;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Finds the differences between two responses, and checks them against the list of intended differences. A difference
 * is a line of the form {@code API vN | step | field: Kafka's value -> Thalweg's value}. In the list, {@code *} stands
 * for any text and {@code #} for a number without a sign.
 */
final class Differences {
    private static final String ERROR_CODE = "errorCode";

    private final Map<String, Pattern> intended = new LinkedHashMap<>();
    private final Set<String> observed = new LinkedHashSet<>();

    /** @param list entries with a {@code reason} and its {@code differences} */
    Differences(JsonNode list) {
        for (JsonNode entry : list) {
            if (entry.path("reason").asString("").isBlank()) {
                throw new IllegalArgumentException("an intended difference needs a reason: " + entry);
            }
            entry.required("differences").forEach(line -> intended.put(line.asString(), pattern(line.asString())));
        }
    }

    /** Also accepts the differences of another list, which need not occur. */
    void tolerate(Differences other) {
        intended.putAll(other.intended);
        observed.addAll(other.intended.keySet());
    }

    private static Pattern pattern(String line) {
        return Pattern.compile(Pattern.quote(line).replace("*", "\\E.*\\Q").replace("#", "\\E\\d+\\Q"));
    }

    /** Returns the differences that are not intended. */
    List<String> unintended(String step, JsonNode kafka, JsonNode thalweg) {
        List<String> lines = new ArrayList<>();
        compare(step + " | ", kafka, thalweg, lines);
        lines.removeIf(this::markIfIntended);
        return lines;
    }

    /** Returns the entries of the list that no compared response has shown. */
    List<String> disappeared() {
        return intended.keySet().stream()
                .filter(line -> !observed.contains(line))
                .toList();
    }

    private boolean markIfIntended(String line) {
        List<String> matching = intended.entrySet().stream()
                .filter(entry -> entry.getValue().matcher(line).matches())
                .map(Map.Entry::getKey)
                .toList();
        observed.addAll(matching);
        return !matching.isEmpty();
    }

    /** Where the error codes differ, the other fields differ as a consequence and are not reported. */
    private static void compare(String prefix, JsonNode kafka, JsonNode thalweg, List<String> lines) {
        Set<String> names = new LinkedHashSet<>();
        if (kafka.path(ERROR_CODE).equals(thalweg.path(ERROR_CODE))) {
            names.addAll(kafka.propertyNames());
            names.addAll(thalweg.propertyNames());
        } else {
            names.add(ERROR_CODE);
        }
        for (String name : names) {
            JsonNode expected = kafka.path(name);
            JsonNode actual = thalweg.path(name);
            if (expected.isObject() && actual.isObject()) {
                compare(prefix + name + ".", expected, actual, lines);
            } else if (!expected.equals(actual)) {
                lines.add(prefix + name + ": " + show(expected) + " -> " + show(actual));
            }
        }
    }

    private static String show(JsonNode value) {
        if (value.isObject()) {
            return value.has(ERROR_CODE)
                    ? "present with " + value.path(ERROR_CODE).asString()
                    : "present";
        }
        return value.asString("absent");
    }
}
