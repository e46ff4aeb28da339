package io.thalweg.broker.config;

import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.harness.ReleasedList;
import io.thalweg.metadata.model.TopicConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Configurations written for a release keep working: every key still exists and has the same default. */
final class ReleasedSettingsTest {

    @Test
    void shouldKeepEveryReleasedBrokerSettingAndItsDefault() throws IOException {
        ReleasedList.assertKept(
                "settings",
                SettingCatalogue.ALL.stream()
                        .flatMap(setting -> setting.names().stream().map(name -> line(name, setting.defaultValue())))
                        .toList());
    }

    @Test
    void shouldKeepEveryReleasedTopicSettingAndItsDefault() throws IOException {
        ReleasedList.assertKept(
                "topic-settings",
                TopicConfig.DEFAULT.everySetting().entrySet().stream()
                        .map(setting -> line(setting.getKey(), setting.getValue()))
                        .toList());
    }

    @Test
    void shouldKeepEveryReleasedQueueSettingAndItsDefaultsForBothProtocols() throws IOException {
        List<String> lines = new ArrayList<>();
        ShareSettingCatalogue.effective(ShareSettingCatalogue.NATIVE_DEFAULTS)
                .forEach((key, value) -> lines.add(line("native " + key, value)));
        ShareSettingCatalogue.effective(Map.of()).forEach((key, value) -> lines.add(line("kafka " + key, value)));

        ReleasedList.assertKept("queue-settings", lines);
    }

    private static String line(String key, @Nullable String defaultValue) {
        return defaultValue == null ? key + " (no default)" : (key + " = " + defaultValue).strip();
    }
}
