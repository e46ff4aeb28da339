package io.thalweg.cli.bundle;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads, validates and formats broker settings. The broker's own code decides what is valid. */
final class BrokerSettings {
    static final String CLUSTER_ID = "cluster.id";
    static final String BROKER_ID = "broker.id";
    static final String RACK = "broker.rack";
    static final String VOTERS = "metadata.voters";
    static final String DATA_DIR = "data.dir";
    static final String CLIENT_ADVERTISED = "listener.client.advertised";
    static final String KAFKA_BIND = "listener.kafka.bind";

    /** The value in the configuration file of the packages. */
    static final String DEFAULT_DATA_DIR = "/var/lib/thalweg";

    static final String DEFAULT_CONFIG_DIR = "/etc/thalweg";

    private BrokerSettings() {}

    static String advertisedKey(String listener) {
        return "listener." + listener + ".advertised";
    }

    static String bindKey(String listener) {
        return "listener." + listener + ".bind";
    }

    /** The settings that name the files of a bundle, once it is installed in this directory. */
    static Map<String, String> securityFiles(Path directory) {
        return Map.of(
                "tls.certificate", directory.resolve(Bundle.CERTIFICATE).toString(),
                "tls.key", directory.resolve(Bundle.KEY).toString(),
                "tls.ca", directory.resolve(Bundle.CA).toString(),
                "admin.secret.file", directory.resolve(Bundle.ADMIN_SECRET).toString());
    }

    static Map<String, String> read(@Nullable Path file, List<String> assignments) {
        try {
            return ServerSettings.writtenIn(file, assignments);
        } catch (SettingsException e) {
            throw failure(e);
        }
    }

    /** Validates the settings of one broker, with the defaults of an installation for the paths that they omit. */
    static ServerSettings validate(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(securityFiles(Path.of(DEFAULT_CONFIG_DIR)));
        all.put(DATA_DIR, DEFAULT_DATA_DIR);
        all.putAll(settings);
        if (!all.getOrDefault(DATA_DIR, "").startsWith("/")) {
            throw invalid(DATA_DIR + " = " + all.get(DATA_DIR) + " is not an absolute path", "use an absolute path");
        }
        try {
            return ServerSettings.of(all);
        } catch (SettingsException e) {
            throw failure(e);
        }
    }

    /** The hosts that {@code tls.certificate} must cover for the broker to start. */
    static List<String> certifiedHosts(ServerSettings settings) {
        List<String> hosts = new ArrayList<>(settings.clientHosts());
        var tls = settings.security().tls();
        if (tls != null && tls.peer().certificate().equals(tls.client().certificate())) {
            hosts.addAll(settings.peerHosts());
        }
        return hosts;
    }

    /** Formats the settings as a properties file, sorted by key. */
    static String text(String comment, Map<String, String> settings) {
        var text = new StringBuilder();
        comment.lines().forEach(line -> text.append("# ").append(line).append('\n'));
        new TreeMap<>(settings)
                .forEach((key, value) -> text.append(key)
                        .append(" = ")
                        .append(value.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r"))
                        .append('\n'));
        return text.toString();
    }

    static CommandFailure invalid(String message, String remedy) {
        return new CommandFailure(ExitCode.REFUSED, "INVALID_CONFIG", message, remedy);
    }

    private static CommandFailure failure(SettingsException cause) {
        return invalid(cause.getMessage() + ". " + cause.why(), cause.remedy());
    }
}
