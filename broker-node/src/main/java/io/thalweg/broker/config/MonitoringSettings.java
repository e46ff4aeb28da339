package io.thalweg.broker.config;

import io.thalweg.metadata.model.access.AccessMode;
import java.util.List;
import java.util.Locale;

/**
 * What the broker shows of itself.
 *
 * @param names whether metrics name topics and groups
 * @param mostSeries how many series of one metric may do so
 * @param deprecated whether metrics that have a successor are served
 * @param jsonLog whether each line of the log is a JSON object
 */
public record MonitoringSettings(Names names, int mostSeries, boolean deprecated, boolean jsonLog) {

    private static final String NAMES = "metrics.names";
    private static final String SERIES = "metrics.series";
    private static final String DEPRECATED = "metrics.deprecated";
    private static final String LOG_FORMAT = "log.format";
    private static final int MOST_SERIES = 100_000;

    static final List<Setting> CATALOGUE = List.of(
            new Setting(
                    NAMES,
                    "auto",
                    "auto, true or false",
                    "Whether metrics have topic and group labels; auto enables them unless the access mode is"
                            + " enforce."),
            new Setting(
                    SERIES,
                    "1000",
                    "a whole number from 1 to " + MOST_SERIES,
                    "The maximum number of series per metric with a topic or group label; the rest are summed in one"
                            + " series."),
            new Setting(DEPRECATED, "true", "true or false", "Whether deprecated metrics are still exposed."),
            new Setting(LOG_FORMAT, "text", "text or json", "The format of log lines."));

    /** When metrics, which anybody may read, name topics and groups. */
    public enum Names {
        UNLESS_ENFORCING,
        ALWAYS,
        NEVER
    }

    /** Whether metrics name topics and groups while the cluster has this access mode. */
    public boolean showsNames(AccessMode mode) {
        return names == Names.ALWAYS || (names == Names.UNLESS_ENFORCING && mode != AccessMode.ENFORCE);
    }

    static MonitoringSettings read(WrittenSettings values) throws SettingsException {
        Names names = switch (values.text(NAMES).toLowerCase(Locale.ROOT)) {
            case "auto" -> Names.UNLESS_ENFORCING;
            case "true" -> Names.ALWAYS;
            case "false" -> Names.NEVER;
            default -> throw values.notAllowed(NAMES);
        };
        int series = VotersSetting.positive(values.text(SERIES));
        if (series < 1 || series > MOST_SERIES) {
            throw values.notAllowed(SERIES);
        }
        boolean deprecated = switch (values.text(DEPRECATED).toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw values.notAllowed(DEPRECATED);
        };
        boolean json = switch (values.text(LOG_FORMAT).toLowerCase(Locale.ROOT)) {
            case "text" -> false;
            case "json" -> true;
            default -> throw values.notAllowed(LOG_FORMAT);
        };
        return new MonitoringSettings(names, series, deprecated, json);
    }
}
