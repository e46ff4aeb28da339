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
        assertThat(ClusterFeatures.text(6, levels(8, 8)))
                .startsWith("feature level 8\n")
                .containsSubsequence("level 7 changed no defaults", "level 8 changed:", "unknown -> unknown", "BROKER");
        assertThat(Json.text(ClusterFeatures.json(7, levels(8, 8))))
                .contains("\"changes\":[{\"level\":8,\"name\":\"defaults and limits\",\"before\":\"unknown\"")
                .contains("\"pendingChanges\":[]");
    }

    @Test
    void shouldShowTheChangesBeforeTheyAreIrreversible() {
        assertThat(ClusterFeatures.text(7, levels(7, 8)))
                .contains("level 8 will change:")
                .doesNotContain("changed");
        assertThat(Json.text(ClusterFeatures.json(7, levels(7, 8))))
                .contains("\"changes\":[],\"pendingChanges\":[{\"level\":8");
    }

    @Test
    void shouldPrintNoChangesIfTheLevelStays() {
        assertThat(ClusterFeatures.text(7, levels(7, 7))).startsWith("feature level 7\nBROKER");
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
        for (int level = FeatureLevel.OLDEST_SERVED + 1; level <= FeatureLevel.SUPPORTED; level++) {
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
                .allSatisfy(setting -> assertThat(setting.defaultValue()).isEqualTo(defaults.get(setting.key())));
    }

    private static FeatureLevels levels(int finalized, int supported) {
        return new FeatureLevels(finalized, new TreeMap<>(Map.of(1, supported)));
    }
}
