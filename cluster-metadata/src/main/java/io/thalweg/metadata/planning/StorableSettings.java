package io.thalweg.metadata.planning;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.InertSettings;
import io.thalweg.metadata.model.ThrottledReplicas;
import io.thalweg.metadata.model.TierConfig;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The part of a request's settings that goes into the command. Below {@link FeatureLevel#KAFKA_TOPICS}, the settings of
 * that level are left out if they are valid and change no behavior, so that such a request succeeds during an upgrade.
 * Pure.
 */
record StorableSettings(Map<String, String> config, Set<String> reset, List<String> warnings) {

    static StorableSettings of(ClusterImage image, Map<String, String> config, Set<String> reset) {
        int level = image.counters().featureLevel();
        boolean stores = level >= FeatureLevel.KAFKA_TOPICS;
        Map<String, String> kept = new TreeMap<>(config);
        Set<String> keptReset = new TreeSet<>(reset);
        kept.entrySet().removeIf(entry -> changesNothing(level, entry.getKey(), entry.getValue()));
        keptReset.removeIf(name -> TopicSetting.isAbove(level, name));
        List<String> inert = config.keySet().stream()
                .filter(name -> InertSettings.isOfKafka(name) && !ThrottledReplicas.isSetting(name))
                .filter(name -> !stores || !TierConfig.NAMES.contains(name))
                .sorted()
                .toList();
        String fate =
                stores ? "stored for Kafka's tools" : "not stored below feature level " + FeatureLevel.KAFKA_TOPICS;
        String warning = "These settings have no effect, and are " + fate + ": " + String.join(", ", inert) + ".";
        List<String> warnings = new ArrayList<>(inert.isEmpty() ? List.of() : List.of(warning));
        List<String> ofTier =
                kept.keySet().stream().filter(TierConfig.NAMES::contains).toList();
        if (image.tiering() == null && !ofTier.isEmpty()) {
            warnings.add("These settings have no effect until you run `thalweg cluster tiering enable`: "
                    + String.join(", ", ofTier) + ".");
        }
        return new StorableSettings(kept, keptReset, warnings);
    }

    private static boolean changesNothing(int level, String name, String value) {
        return TopicSetting.isAbove(level, name)
                && !InertSettings.needsRunbooksLevel(name, value)
                && !TierConfig.needsTieringLevel(name, value)
                && TopicConfig.parse(Map.of(name, value))
                        .fold(
                                config -> config.everySetting().equals(TopicConfig.DEFAULT.everySetting()),
                                problem -> false);
    }
}
