package io.thalweg.broker.config;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The REST port of the schema registry.
 *
 * @param hosts further names that the port accepts without TLS, in lower case
 * @param required false for the default of {@code --dev}, which must also start beside another registry
 */
public record RegistrySettings(ListenerSettings address, Set<String> hosts, boolean required) {
    static final String BIND = "listener.registry.bind";
    private static final String HOSTS = "listener.registry.hosts";

    static final List<Setting> CATALOGUE = List.of(
            new Setting(
                    BIND,
                    "",
                    HostPort.ALLOWED,
                    "The address on which the broker serves the schema registry's REST API; disabled by default."),
            new Setting(
                    HOSTS,
                    "",
                    "host names without ports, separated by commas",
                    "Host names, besides the advertised ones, that the registry port accepts without TLS."));

    public RegistrySettings {
        hosts = Set.copyOf(hosts);
    }

    /** Returns null if the port is disabled. */
    static @Nullable RegistrySettings read(WrittenSettings values) throws SettingsException {
        if (!values.isSet(BIND)) {
            if (values.isSet(HOSTS)) {
                throw new SettingsException(
                        BIND + " is needed",
                        HOSTS + " is set, but the listener has no bind address.",
                        "Set " + BIND + ", for example to 0.0.0.0:8081.");
            }
            return null;
        }
        HostPort bind = HostPort.parse(values.text(BIND));
        if (bind == null) {
            throw values.notAllowed(BIND);
        }
        return new RegistrySettings(
                new ListenerSettings("registry", bind, bind),
                ConsoleSettings.hostsOf(values, HOSTS),
                !values.written(BIND).origin().equals(DevDefaults.ORIGIN));
    }
}
