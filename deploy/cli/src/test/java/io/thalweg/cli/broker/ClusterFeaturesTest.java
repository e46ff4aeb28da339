package io.thalweg.cli.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.config.SettingCatalogue;
import io.thalweg.cli.terminal.Json;
import io.thalweg.client.api.admin.FeatureLevels;
import io.thalweg.metadata.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ClusterFeaturesTest {

    @Test
    void shouldPrintTheChangesOfEveryLevelThatWasFinalized() {
        assertThat(ClusterFeatures.text(1, levels(4, 4)))
                .startsWith("feature level 4\n")
                .containsSubsequence(
                        "level 2 changed no defaults",
                        "level 3 changed:",
                        "level 4 changed:",
                        "session.timeout: 6s -> 2s",
                        "BROKER");
        assertThat(Json.text(ClusterFeatures.json(3, levels(4, 4))))
                .contains("\"changes\":[{\"level\":4,\"name\":\"session.timeout\",\"before\":\"6s\",\"after\":\"2s\"")
                .contains("\"pendingChanges\":[]");
    }

    @Test
    void shouldShowTheChangesBeforeTheyAreIrreversible() {
        assertThat(ClusterFeatures.text(3, levels(3, 4)))
                .contains("level 4 will change:")
                .doesNotContain("changed");
        assertThat(Json.text(ClusterFeatures.json(3, levels(3, 4))))
                .contains("\"changes\":[],\"pendingChanges\":[{\"level\":4");
    }

    @Test
    void shouldPrintNoChangesIfTheLevelStays() {
        assertThat(ClusterFeatures.text(4, levels(4, 4))).startsWith("feature level 4\nBROKER");
    }

    @Test
    void shouldSayThatItDoesNotKnowALaterLevel() {
        int later = FeatureLevel.SUPPORTED + 1;

        assertThat(ClusterFeatures.text(later - 1, levels(later, later))).contains("older than the level");
    }

    @Test
    void shouldAgreeWithTheManualAndTheSettingsAtEveryLevel() throws IOException {
        String manual =
                Files.readString(Path.of("../../docs/operations/upgrade.md")).replace("`", "");
        Map<String, String> defaults = new HashMap<>();
        for (int level = 1; level <= FeatureLevel.SUPPORTED; level++) {
            for (LevelChange change : LevelChange.of(level)) {
                assertThat(change).as("level %d", level).isNotEqualTo(LevelChange.UNKNOWN);
                assertThat(manual)
                        .contains(String.join(
                                " | ", "| " + level, change.name(), change.before(), change.after(), change.note()));
                defaults.put(change.name(), change.after());
            }
        }

        assertThat(SettingCatalogue.ALL)
                .filteredOn(setting -> defaults.containsKey(setting.key()))
                .hasSizeGreaterThanOrEqualTo(4)
                .allSatisfy(setting -> assertThat(setting.defaultValue()).isEqualTo(defaults.get(setting.key())));
    }

    private static FeatureLevels levels(int finalized, int supported) {
        return new FeatureLevels(finalized, new TreeMap<>(Map.of(1, supported)));
    }
}
