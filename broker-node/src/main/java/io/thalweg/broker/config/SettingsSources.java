package io.thalweg.broker.config;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Collects what the operator wrote: the file, overridden by the environment, overridden by {@code --set} flags. An
 * unknown key in any of them stops the start and names the nearest known one.
 */
final class SettingsSources {

    /** Variables with our prefix that other programs of the product read. */
    private static final Set<String> OTHER_VARIABLES = Set.of(
            "THALWEG_COMPILER",
            "THALWEG_CONTAINER",
            "THALWEG_JAVA_HOME",
            "THALWEG_JAVA_OPTS",
            "THALWEG_LIB",
            "THALWEG_CLASSPATH",
            "THALWEG_LOG",
            "THALWEG_BOOTSTRAP",
            "THALWEG_PROFILE",
            "THALWEG_PROFILE_DIR",
            "THALWEG_TOKEN_FILE",
            "THALWEG_CA_FILE",
            "THALWEG_USE_PROXY");

    /** Variables that Kubernetes sets in every pod beside a Service whose name starts with ours. */
    private static final Pattern SERVICE_LINK =
            Pattern.compile("THALWEG_([A-Z0-9_]+_)?(SERVICE_HOST|SERVICE_PORT(_[A-Z0-9_]+)?|PORT(_\\d+_[A-Z0-9_]+)?)");

    private final Map<String, SettingValue> values = new HashMap<>();
    private final Consumer<String> warnings;

    private SettingsSources(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /** Collects all sources. The environment is given, so tests need not change the process. */
    static Map<String, SettingValue> collect(
            @Nullable Path file, Map<String, String> environment, List<String> assignments, Consumer<String> warnings)
            throws SettingsException {
        SettingsSources sources = new SettingsSources(warnings);
        if (file != null) {
            sources.addFile(file);
        }
        sources.addEnvironment(environment);
        for (String assignment : assignments) {
            sources.addAssignment(assignment);
        }
        return Map.copyOf(sources.values);
    }

    private void addFile(Path file) throws SettingsException {
        new ConfigurationFile(file).read((key, value, line) -> {
            SettingValue earlier = values.get(currentName(key));
            add(key, value, "file " + file + ", line " + line);
            if (earlier != null && !earlier.text().equals(value.trim())) {
                warnings.accept(key + " is set twice: " + earlier.text() + " (" + earlier.origin()
                        + ") is overridden by " + value.trim() + " (line " + line + "). Remove one of them.");
            }
        });
    }

    private void addEnvironment(Map<String, String> environment) throws SettingsException {
        Map<String, String> keyByVariable = new HashMap<>();
        SettingCatalogue.ALL.forEach(
                setting -> setting.names().forEach(key -> keyByVariable.put(Setting.environmentName(key), key)));
        for (String name : environment.keySet()) {
            String key =
                    name.replaceFirst("^THALWEG_", "").toLowerCase(Locale.ROOT).replace('_', '.');
            if (KafkaListenerKeys.listenerOf(key) != null) {
                keyByVariable.put(Setting.environmentName(key), key);
            }
        }
        // Sorted, so that a variable ending in _CA overrides its alias, which ends in _AUTHORITIES.
        for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
            String name = variable.getKey();
            String key = keyByVariable.get(name);
            if (key != null) {
                add(key, variable.getValue(), "environment " + name);
            } else if (name.startsWith("THALWEG_") && !isForOthers(name)) {
                String remedy = ForeignSettings.remedy(
                        name.substring("THALWEG_".length()).toLowerCase(Locale.ROOT));
                throw new SettingsException(
                        "Unknown environment variable " + name,
                        "No setting has this name.",
                        remedy != null
                                ? remedy
                                : "Did you mean " + SettingCatalogue.nearestEnvironmentName(name)
                                        + "? Otherwise unset it.");
            }
        }
    }

    private static boolean isForOthers(String name) {
        return OTHER_VARIABLES.contains(name) || SERVICE_LINK.matcher(name).matches();
    }

    private void addAssignment(String assignment) throws SettingsException {
        int equals = assignment.indexOf('=');
        if (equals <= 0) {
            throw new SettingsException(
                    "Cannot parse the flag --set " + assignment,
                    "It is not of the form key=value.",
                    "For example, use --set broker.id=1.");
        }
        add(assignment.substring(0, equals).trim(), assignment.substring(equals + 1), "--set");
    }

    private void add(String key, String text, String origin) throws SettingsException {
        if (SettingCatalogue.find(key) == null) {
            String invisible = StrayText.invisible(key);
            String remedy = ForeignSettings.remedy(key);
            throw new SettingsException(
                    "Unknown setting " + key + " (" + origin + ")",
                    "No broker setting has this name." + (invisible == null ? "" : " " + invisible),
                    remedy != null
                            ? remedy
                            : "Did you mean " + SettingCatalogue.nearest(key) + "? Otherwise remove it.");
        }
        values.put(currentName(key), new SettingValue(text.trim(), origin));
    }

    private static String currentName(String key) {
        Setting setting = SettingCatalogue.find(key);
        return setting == null ? key : setting.key();
    }
}
