package io.thalweg.broker.config;

import io.thalweg.harness.ReferenceTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfigurationPageTest {

    private static final Path PAGE = Path.of("../docs/operations/configuration.md");

    @Test
    void shouldListEveryKeyOfTheCatalogueAndNoOther() throws IOException {
        new ReferenceTable(PAGE, "settings", List.of("Key", "Default", "Allowed", "Meaning"))
                .assertCurrent(SettingCatalogue.ALL.stream()
                        .map(ConfigurationPageTest::row)
                        .toList());
    }

    private static List<String> row(Setting setting) {
        String defaultValue = setting.defaultValue();
        String shown = defaultValue == null ? "must be set" : defaultValue.isEmpty() ? "" : "`" + defaultValue + "`";
        return List.of("`" + setting.key() + "`", shown, allowed(setting), setting.meaning());
    }

    /** The page explains the common kinds of values once, above the table. */
    private static String allowed(Setting setting) {
        return setting.allowed()
                .replace(", an IPv6 address in brackets, port 0 to 65535 (0 = any free port)", "")
                .replace("a whole number from ", "")
                .replace("a duration such as 500ms, 6s or 5m, from ", "")
                .replace("the path of a PEM file", "a PEM file");
    }
}
