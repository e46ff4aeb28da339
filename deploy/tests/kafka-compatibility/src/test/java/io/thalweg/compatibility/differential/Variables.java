package io.thalweg.compatibility.differential;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The variables of one run of a scenario on one server. {@code $x} is a value that was saved from a response, or else a
 * name that is unique to the run. {@code $x+1} is a saved number plus 1.
 */
final class Variables {
    private static final Pattern REFERENCE = Pattern.compile("\\$([a-z][a-zA-Z]*)([+-]\\d+)?");
    private static final Pattern RUN_SUFFIX = Pattern.compile("-run\\d{4}");

    private final String suffix;
    private final Map<String, String> saved = new HashMap<>();
    private final Map<String, String> generatedIds = new LinkedHashMap<>();

    Variables(int run) {
        suffix = "-run%04d".formatted(run);
    }

    void save(String name, String value) {
        saved.put(name, value);
    }

    String expand(String text) {
        return REFERENCE.matcher(text).replaceAll(reference -> Matcher.quoteReplacement(value(reference)));
    }

    private String value(MatchResult reference) {
        String value = saved.getOrDefault(reference.group(1), reference.group(1) + suffix);
        return reference.group(2) == null
                ? value
                : Long.toString(Long.parseLong(value) + Long.parseLong(reference.group(2)));
    }

    /** Returns a placeholder for an id that the server generated. Equal ids have equal placeholders. */
    String placeholder(String kind, String id) {
        long earlier = generatedIds.keySet().stream()
                .filter(key -> key.startsWith(kind + " "))
                .count();
        return generatedIds.computeIfAbsent(kind + " " + id, key -> "<" + kind + " " + (earlier + 1) + ">");
    }

    /** Returns the id behind a placeholder, and any other text unchanged. */
    String actual(String shown) {
        return generatedIds.entrySet().stream()
                .filter(id -> id.getValue().equals(shown))
                .map(id -> id.getKey().substring(id.getKey().indexOf(' ') + 1))
                .findFirst()
                .orElse(shown);
    }

    String withoutSuffix(String text) {
        return text.replace(suffix, "");
    }

    /** Returns whether the text contains a name that another run created. */
    boolean isOfOtherRun(String text) {
        return RUN_SUFFIX.matcher(withoutSuffix(text)).find();
    }
}
