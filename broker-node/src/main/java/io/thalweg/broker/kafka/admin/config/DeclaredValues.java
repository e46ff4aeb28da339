package io.thalweg.broker.kafka.admin.config;

import io.thalweg.metadata.model.InertSettings;
import io.thalweg.metadata.model.SchemaValidation;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicConfigParse;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Relates the text that a Kafka client declares for one of Thalweg's settings to the value in effect. Tools such as
 * Terraform compare their text with the described one, and take a setting with the default source for unset. So the
 * text is stored if the value in effect would not reproduce it, and is described while it means that value. Pure.
 */
final class DeclaredValues {

    /** Programs write the largest long for "for ever", and Kafka takes every negative size for "no limit". */
    private static final Pattern ENDLESS_TIME = Pattern.compile("[1-9][0-9]{18}");

    private static final Pattern ENDLESS_SIZE = Pattern.compile("[1-9][0-9]{18}|-[1-9][0-9]{0,18}");
    private static final Pattern COUNT = Pattern.compile("[1-9][0-9]{0,8}");

    /** Kafka's tools parse what is described, so a text with a unit is never described. */
    private static final Pattern KAFKA_FORM = Pattern.compile("[-0-9.eE]+|(compact|delete)(,(compact|delete))?");

    private static final Map<String, String> DEFAULTS = Map.copyOf(TopicConfig.DEFAULT.everySetting());

    private DeclaredValues() {}

    /**
     * The text as Thalweg's parser reads it. As in Kafka, a {@code min.insync.replicas} above the number of replicas
     * means all replicas.
     */
    static String translated(String name, String text, int replicas) {
        return switch (name) {
            case TopicConfig.RETENTION_MS -> ENDLESS_TIME.matcher(text).matches() ? "-1" : text;
            case TopicConfig.RETENTION_BYTES -> ENDLESS_SIZE.matcher(text).matches() ? "-1" : text;
            case TopicConfig.MIN_INSYNC_REPLICAS ->
                COUNT.matcher(text).matches() ? Integer.toString(Math.min(Integer.parseInt(text), replicas)) : text;
            default -> text;
        };
    }

    /** The declaration to store; null if none is needed, or the text is no valid value of one of our settings. */
    static @Nullable String toStore(String name, String text) {
        if (SchemaValidation.isAlias(name)) {
            return Boolean.toString("id".equals(inEffect(SchemaValidation.canonicalName(name), text, 1)));
        }
        String value = DEFAULTS.containsKey(name) ? inEffect(name, text, Short.MAX_VALUE) : null;
        if (value == null) {
            return null;
        }
        boolean plain = text.length() <= InertSettings.MAX_VALUE_LENGTH
                && KAFKA_FORM.matcher(text).matches();
        String declared = plain ? text : value;
        // The default and the maximum of min.insync.replicas depend on the number of replicas.
        boolean reproduced = declared.equals(value)
                && !value.equals(DEFAULTS.get(name))
                && !name.equals(TopicConfig.MIN_INSYNC_REPLICAS);
        return reproduced ? null : declared;
    }

    /** The value that a text results in, in canonical form; null if it is invalid. */
    static @Nullable String inEffect(String name, String text, int replicas) {
        Map<String, String> alone = Map.of(name, translated(name, text, replicas));
        return TopicConfig.parse(alone) instanceof TopicConfigParse.Valid valid
                ? valid.config().everySetting().get(name)
                : null;
    }
}
