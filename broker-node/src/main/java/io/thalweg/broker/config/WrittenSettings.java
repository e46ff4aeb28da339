package io.thalweg.broker.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the operator wrote, with the catalogue's defaults behind it. Immutable. */
final class WrittenSettings {

    private static final int MAX_CONNECTIONS = 1_000_000;

    private final Map<String, SettingValue> values;

    WrittenSettings(Map<String, SettingValue> values) {
        this.values = Map.copyOf(values);
    }

    /** Returns a copy in which the key has another default. */
    WrittenSettings withDefault(String key, String text) {
        Map<String, SettingValue> all = new HashMap<>(values);
        all.putIfAbsent(key, new SettingValue(text, "default"));
        return new WrittenSettings(all);
    }

    /** True when the operator gave the key a value that is not empty. */
    boolean isSet(String key) {
        SettingValue written = values.get(key);
        return written != null && !written.text().isEmpty();
    }

    /** The Kafka listeners of which the operator wrote any key. */
    List<String> kafkaListeners() {
        return KafkaListenerKeys.listenersOf(values.keySet());
    }

    int connections(String key) throws SettingsException {
        int count = VotersSetting.positive(text(key));
        if (count < 1 || count > MAX_CONNECTIONS) {
            throw notAllowed(key);
        }
        return count;
    }

    String text(String key) throws SettingsException {
        return written(key).text();
    }

    <T> T choice(String key, T[] choices) throws SettingsException {
        for (T choice : choices) {
            if (choice.toString().equalsIgnoreCase(text(key))) {
                return choice;
            }
        }
        throw notAllowed(key);
    }

    SettingValue written(String key) throws SettingsException {
        SettingValue value = value(key);
        if (value == null) {
            Setting setting = setting(key);
            throw new SettingsException(
                    key + " is not set",
                    "It has no default. " + setting.meaning(),
                    "Set it in the configuration file, as " + setting.environmentName() + " or with --set " + key
                            + "=…; allowed: " + setting.allowed() + ".");
        }
        return value;
    }

    /** Without the query of a URL, which may hold a key. */
    List<ShownSetting> shown() {
        Stream<Setting> ofListeners =
                kafkaListeners().stream().flatMap(name -> KafkaListenerKeys.settingsOf(name).stream());
        return Stream.concat(SettingCatalogue.ALL.stream(), ofListeners)
                .distinct()
                .map(setting -> {
                    SettingValue value =
                            Objects.requireNonNullElse(value(setting.key()), new SettingValue("", "default"));
                    String text = value.text().replaceFirst("^(https://[^?]*\\?).*", "$1…");
                    return new ShownSetting(setting, text, value.origin());
                })
                .toList();
    }

    private @Nullable SettingValue value(String key) {
        SettingValue written = values.get(key);
        String defaultValue = setting(key).defaultValue();
        if (written != null || defaultValue == null) {
            return written;
        }
        return new SettingValue(defaultValue, "default");
    }

    SettingsException notAllowed(String key) {
        SettingValue value = value(key);
        String written = value == null ? "" : " = " + value.text() + " (" + value.origin() + ")";
        String strange = value == null ? null : StrayText.in(value.text());
        return new SettingsException(
                key + written + " is not allowed",
                "Expected " + setting(key).allowed() + "." + (strange == null ? "" : " " + strange),
                "Correct the value. " + setting(key).meaning());
    }

    static Setting setting(String key) {
        Setting setting = SettingCatalogue.find(key);
        if (setting == null) {
            throw new IllegalArgumentException("no setting " + key);
        }
        return setting;
    }
}
