package io.thalweg.metadata.model;

import java.util.Locale;

/** Whether the keys and the values of a topic's new records must start with a schema id of the topic's subjects. */
public record SchemaValidation(boolean keys, boolean values) {

    public static final String KEY = "key.schema.validation";
    public static final String VALUE = "value.schema.validation";

    /** Confluent's names have this prefix, and the values {@code true} and {@code false}. */
    public static final String ALIAS_PREFIX = "confluent.";

    static final SettingSyntax<Boolean> SYNTAX =
            new SettingSyntax<>(InertSettings.KafkaType.STRING, SchemaValidation::parse, on -> on ? "id" : "none");

    public boolean isEnabled() {
        return keys || values;
    }

    public static boolean isSetting(String name) {
        return name.equals(KEY) || name.equals(VALUE);
    }

    public static boolean isAlias(String name) {
        return name.startsWith(ALIAS_PREFIX) && isSetting(name.substring(ALIAS_PREFIX.length()));
    }

    /** Resolves an alias, and returns the name of any other topic setting unchanged. */
    public static String canonicalName(String name) {
        return isAlias(name) ? name.substring(ALIAS_PREFIX.length()) : name;
    }

    private static boolean parse(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "id", "true" -> true;
            case "none", "false" -> false;
            default -> throw new IllegalArgumentException("must be none or id");
        };
    }
}
