package io.thalweg.broker.config;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One key that the operator may set.
 *
 * @param key dotted lower-case name, as in the file
 * @param defaultValue value when nothing is set; null when there is none
 * @param allowed the values that are accepted, for messages and the manual
 * @param meaning one sentence for the manual
 */
public record Setting(String key, @Nullable String defaultValue, String allowed, String meaning) {

    /** Name of the environment variable that overrides the file. */
    public String environmentName() {
        return environmentName(key);
    }

    /** The documented alias of a key that ends in {@code .ca}; null for other keys. */
    private @Nullable String alias() {
        return key.endsWith(".ca") ? key.replaceFirst("ca$", "authorities") : null;
    }

    /** The key, followed by its alias if there is one. */
    public List<String> names() {
        return Stream.concat(Stream.of(key), Stream.ofNullable(alias())).toList();
    }

    static String environmentName(String name) {
        return "THALWEG_" + name.toUpperCase(Locale.ROOT).replace('.', '_');
    }
}
