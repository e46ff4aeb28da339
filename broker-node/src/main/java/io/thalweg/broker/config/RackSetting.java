package io.thalweg.broker.config;

import static io.thalweg.broker.config.SettingCatalogue.BROKER_RACK;
import static io.thalweg.broker.config.SettingCatalogue.BROKER_RACK_FILE;

import io.thalweg.codec.file.TextFiles;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * The rack, as written or from a file that the platform fills. An empty file stops the start: without a rack, all
 * replicas of a partition might come to lie in one zone, and nobody would notice.
 */
final class RackSetting {

    private static final int MOST_BYTES = 256;

    private RackSetting() {}

    static String read(WrittenSettings values) throws SettingsException {
        if (!values.isSet(BROKER_RACK_FILE)) {
            return values.text(BROKER_RACK);
        }
        if (values.isSet(BROKER_RACK)) {
            throw new SettingsException(
                    BROKER_RACK + " and " + BROKER_RACK_FILE + " are both set",
                    "A broker can be in only one rack.",
                    "Remove one of them.");
        }
        String file = values.text(BROKER_RACK_FILE);
        String rack;
        try {
            rack = TextFiles.read(Path.of(file), MOST_BYTES).strip();
        } catch (IOException | InvalidPathException e) {
            String strange = StrayText.inPath(file);
            throw refusal(file, "It cannot be read: " + e + "." + (strange == null ? "" : " " + strange));
        }
        if (rack.chars().anyMatch(Character::isISOControl)) {
            throw refusal(file, "It must contain one line of UTF-8, up to " + MOST_BYTES + " bytes.");
        }
        if (rack.isEmpty()) {
            throw refusal(file, "It is empty.");
        }
        return rack;
    }

    private static SettingsException refusal(String file, String why) {
        return new SettingsException(
                "No rack in " + file + " (" + BROKER_RACK_FILE + ")",
                why,
                "Write the rack name to the file. On Kubernetes the pod needs the label topology.kubernetes.io/zone,"
                        + " which version 1.35 and newer copy from the node; older versions need the component"
                        + " zone-lookup.");
    }
}
