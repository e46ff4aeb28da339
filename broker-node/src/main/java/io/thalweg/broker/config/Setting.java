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

    /** The name in release 0.2.0, which is still accepted; null if the key has not been renamed. */
    private @Nullable String formerKey() {
        return key.endsWith(".ca") ? key.replaceFirst("ca$", "authorities") : null;
    }

    /** The key, followed by the former key if there is one. */
    public List<String> names() {
        return Stream.concat(Stream.of(key), Stream.ofNullable(formerKey())).toList();
    }

    /** Returns this setting as it is listed under one of its {@link #names}. */
    Setting named(String name) {
        return name.equals(key) ? this : new Setting(name, defaultValue, allowed, "The former name of " + key + ".");
    }

    static String environmentName(String name) {
        return "THALWEG_" + name.toUpperCase(Locale.ROOT).replace('.', '_');
    }
}
