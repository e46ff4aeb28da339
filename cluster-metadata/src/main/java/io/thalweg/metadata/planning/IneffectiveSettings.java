package io.thalweg.metadata.planning;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.InertSettings;
import io.thalweg.metadata.model.ThrottledReplicas;
import io.thalweg.metadata.model.TierConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Warns of the settings of a request that are stored, but have no effect. Pure. */
final class IneffectiveSettings {

    private IneffectiveSettings() {}

    static List<String> warnings(ClusterImage image, Set<String> names) {
        List<String> warnings = new ArrayList<>();
        List<String> inert = names.stream()
                .filter(name -> InertSettings.isOfKafka(name) && !ThrottledReplicas.isSetting(name))
                .filter(name -> !TierConfig.NAMES.contains(name))
                .sorted()
                .toList();
        if (!inert.isEmpty()) {
            warnings.add("These settings have no effect, and are stored for Kafka's tools: " + String.join(", ", inert)
                    + ".");
        }
        List<String> ofTier =
                names.stream().filter(TierConfig.NAMES::contains).sorted().toList();
        if (image.tiering() == null && !ofTier.isEmpty()) {
            warnings.add("These settings have no effect until you run `thalweg cluster tiering enable`: "
                    + String.join(", ", ofTier) + ".");
        }
        return warnings;
    }
}
