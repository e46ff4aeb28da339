package io.thalweg.broker.config;

import io.thalweg.metadata.model.TopicDefaults;
import java.util.List;
import java.util.Map;

/** The keys of the defaults for new topics. They have Kafka's names, such as {@code log.retention.ms}. */
final class TopicDefaultKeys {
    static final List<Setting> CATALOGUE = TopicDefaults.NAMES.stream()
            .map(name -> new Setting(
                    TopicDefaults.brokerName(name),
                    "",
                    "a value of the topic setting " + name,
                    "The " + name + " of new topics, unless the cluster stores a default."))
            .toList();

    private TopicDefaultKeys() {}

    static TopicDefaults read(WrittenSettings values) throws SettingsException {
        TopicDefaults defaults = TopicDefaults.NONE;
        for (Setting setting : CATALOGUE) {
            if (values.isSet(setting.key())) {
                SettingValue written = values.written(setting.key());
                try {
                    defaults = defaults.changed(Map.of(setting.key(), written.text()), List.of());
                } catch (IllegalArgumentException invalid) {
                    throw new SettingsException(
                            setting.key() + " = " + written.text() + " (" + written.origin() + ") is not allowed",
                            "Expected " + setting.allowed() + ": " + invalid.getMessage() + ".",
                            "Correct the value. " + setting.meaning());
                }
            }
        }
        return defaults;
    }
}
