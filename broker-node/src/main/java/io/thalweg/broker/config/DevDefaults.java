package io.thalweg.broker.config;

import static io.thalweg.broker.config.HostPort.LOOPBACK;
import static io.thalweg.broker.config.SettingCatalogue.BROKER_ID;
import static io.thalweg.broker.config.SettingCatalogue.CLIENT_ADVERTISED;
import static io.thalweg.broker.config.SettingCatalogue.CLIENT_BIND;
import static io.thalweg.broker.config.SettingCatalogue.CLUSTER_ID;
import static io.thalweg.broker.config.SettingCatalogue.DATA_DIR;
import static io.thalweg.broker.config.SettingCatalogue.HTTP_BIND;
import static io.thalweg.broker.config.SettingCatalogue.KAFKA_BIND;
import static io.thalweg.broker.config.SettingCatalogue.METADATA_VOTERS;
import static io.thalweg.broker.config.SettingCatalogue.PEER_BIND;
import static io.thalweg.broker.config.SettingCatalogue.RAFT_BIND;
import static io.thalweg.broker.config.SettingCatalogue.SHUTDOWN_TIMEOUT;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The defaults of {@code thalweg server --dev}. The file, the environment and {@code --set} override them. The voter
 * and the advertised addresses follow the bind addresses, so changing a port takes one setting.
 *
 * @param isolated whether the broker has a network of its own, which clients enter through published ports
 */
public record DevDefaults(UUID clusterId, Path dataDirectory, boolean isolated) {
    static final String ORIGIN = "--dev";

    /** Reads the settings like {@link ServerSettings#load}, with these defaults. */
    public ServerSettings load(
            @Nullable Path file, Map<String, String> environment, List<String> assignments, Consumer<String> warnings)
            throws SettingsException {
        Map<String, SettingValue> values =
                new HashMap<>(SettingsSources.collect(file, environment, assignments, warnings));
        SettingValue voters = values.get(METADATA_VOTERS);
        if (voters != null) {
            throw new SettingsException(
                    "--dev cannot be combined with " + METADATA_VOTERS + " (" + voters.origin() + ")",
                    "A development broker is the only voter of its own cluster.",
                    "Remove --dev to start a broker of that cluster, or remove the setting.");
        }
        String host = isolated ? "0.0.0.0" : LOOPBACK;
        add(values, CLUSTER_ID, clusterId.toString());
        add(values, BROKER_ID, "1");
        add(values, DATA_DIR, dataDirectory.toString());
        add(values, CLIENT_BIND, host + ":7400");
        add(values, KAFKA_BIND, host + ":9092");
        add(values, RestPortSettings.REGISTRY_BIND, host + ":8081");
        add(values, RestPortSettings.REST_BIND, host + ":8082");
        add(values, HTTP_BIND, host + ":7480");
        add(values, PEER_BIND, LOOPBACK + ":7401");
        add(values, RAFT_BIND, LOOPBACK + ":7402");
        // Container engines kill a process ten seconds after SIGTERM.
        add(values, SHUTDOWN_TIMEOUT, "5s");
        if (isolated) {
            // A connection through a published port does not come from a loopback address.
            add(values, ConsoleSettings.CHANGES, "anywhere");
            add(values, SecurityCatalogue.INSECURE, "true");
        }
        addKafkaAddresses(values, host);
        addAddresses(values);
        return new SettingsReader(values, warnings).read(environment);
    }

    /** Either address of a Kafka listener implies the other. */
    private static void addKafkaAddresses(Map<String, SettingValue> values, String host) throws SettingsException {
        WrittenSettings written = new WrittenSettings(values);
        for (String listener : written.kafkaListeners()) {
            String bind = KafkaListenerKeys.key(listener, KafkaListenerKeys.BIND);
            String advertised = KafkaListenerKeys.key(listener, KafkaListenerKeys.ADVERTISED);
            if (written.isSet(bind)) {
                add(values, advertised, reachable(written, bind).toString());
            } else if (written.isSet(advertised)) {
                add(values, bind, host + ":" + reachable(written, advertised).port());
            }
        }
    }

    private static void addAddresses(Map<String, SettingValue> values) throws SettingsException {
        WrittenSettings written = new WrittenSettings(values);
        add(values, CLIENT_ADVERTISED, reachable(written, CLIENT_BIND).toString());
        HostPort peer = reachable(written, PEER_BIND);
        int raftPort = reachable(written, RAFT_BIND).port();
        if (peer.port() == 0 || raftPort == 0) {
            throw new SettingsException(
                    (raftPort == 0 ? RAFT_BIND : PEER_BIND) + " has port 0",
                    "The peer and Raft ports of a voter are stored in the cluster metadata.",
                    "Specify a fixed port.");
        }
        add(values, METADATA_VOTERS, written.text(BROKER_ID) + "@" + peer + ":" + raftPort);
    }

    /** The address at which a client on this machine reaches the listener. */
    private static HostPort reachable(WrittenSettings written, String bindKey) throws SettingsException {
        HostPort bind = HostPort.parse(written.text(bindKey));
        if (bind == null) {
            throw written.notAllowed(bindKey);
        }
        return bind.isWildcard() ? new HostPort(LOOPBACK, bind.port()) : bind;
    }

    private static void add(Map<String, SettingValue> values, String key, String text) {
        values.putIfAbsent(key, new SettingValue(text, ORIGIN));
    }
}
