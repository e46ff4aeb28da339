package io.thalweg.broker.app;

import io.thalweg.broker.config.DevDefaults;
import io.thalweg.broker.config.HostPort;
import io.thalweg.broker.config.KafkaListenerSettings;
import io.thalweg.broker.config.ListenersSettings;
import io.thalweg.broker.config.RestPortSettings;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.storage.folder.DataFolder;
import io.thalweg.codec.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code thalweg server --dev}: a single broker without security that needs no configuration.
 *
 * <p>It listens on loopback, except in a container of the image that has a network of its own, where published ports
 * would not reach a loopback listener. It opens only data directories that it created, so it cannot serve the data of
 * another broker without that broker's security settings.
 */
final class DevMode {
    /** Set by the image. The marker files of container engines also exist in development containers. */
    private static final String IMAGE_VARIABLE = "THALWEG_CONTAINER";

    private final Map<String, String> environment;
    private final Path interfaces;

    DevMode(Map<String, String> environment) {
        this(environment, Path.of("/sys/class/net"));
    }

    /** @param interfaces the directory in which Linux lists the network interfaces */
    DevMode(Map<String, String> environment, Path interfaces) {
        this.environment = environment;
        this.interfaces = interfaces;
    }

    /** Reads the settings, with the cluster id of the data directory if it has one. Writes nothing. */
    ServerSettings settings(@Nullable Path config, List<String> assignments, Consumer<String> warnings)
            throws SettingsException {
        boolean inImage = "true".equals(environment.get(IMAGE_VARIABLE));
        boolean isolated = inImage && hasOwnNetwork();
        if (inImage && !isolated) {
            warnings.accept(
                    "This container may share the network of its host, so --dev listens on 127.0.0.1 by"
                            + " default. If published ports do not reach the broker, set insecure to true, and listener.client.bind,"
                            + " listener.kafka.bind, listener.registry.bind, listener.rest.bind and http.bind to 0.0.0.0:PORT.");
        }
        if (isolated) {
            warnings.accept(
                    "Anyone who can reach this container can read, write and delete all data. Publish its ports only on 127.0.0.1.");
        }
        Path defaultDirectory = inImage ? Path.of("/var/lib/thalweg/dev") : stateDirectory();
        UUID newId = UUID.randomUUID();
        Path directory = new DevDefaults(newId, defaultDirectory, isolated)
                .load(config, environment, assignments, warning -> {})
                .node()
                .dataDirectory();
        UUID storedId = DataFolder.clusterOf(directory);
        if (storedId != null && !Files.exists(marker(directory, storedId))) {
            throw new SettingsException(
                    "--dev cannot use the data directory " + directory,
                    "It belongs to a broker of cluster " + storedId + " that was started without --dev.",
                    "Start that broker with its own configuration, or choose another data.dir.");
        }
        return new DevDefaults(storedId == null ? newId : storedId, defaultDirectory, isolated)
                .load(config, environment, assignments, warnings);
    }

    /** Creates and marks the data directory, before the broker first opens it. */
    static void claim(Path directory, UUID clusterId) throws StartRefusal {
        try {
            DurableFiles.createPrivateFolder(directory);
            // The broker syncs the directory, and with it this name, when it stores its identity.
            Files.write(marker(directory, clusterId), new byte[0]);
        } catch (IOException e) {
            throw new StartRefusal(
                    "Cannot write to the data directory " + directory,
                    e.toString(),
                    "Make it writable for this user, or choose another directory with --set data.dir=DIR.");
        }
    }

    /**
     * An empty file that marks a cluster as created by this mode. It is named after the cluster, so that it is none of
     * the user's files, and does not apply to a cluster that uses the directory after a failed start.
     */
    private static Path marker(Path directory, UUID clusterId) {
        return directory.resolve("dev-" + clusterId);
    }

    /** Tells the user how to connect. */
    static List<String> summary(ServerSettings settings, NodePorts ports) {
        ListenersSettings listeners = settings.listeners();
        List<String> lines = new ArrayList<>();
        lines.add("Thalweg clients: " + listeners.client().advertisedWhenBound(ports.client()));
        for (KafkaListenerSettings kafka : listeners.forKafkaClients()) {
            lines.add("Kafka clients:   " + kafka.address().advertisedWhenBound(ports.kafka(kafka.name()))
                    + (kafka.name().equals("kafka") ? "" : " (listener." + kafka.name() + ")"));
        }
        RestPortSettings registry = listeners.registry();
        if (registry != null && ports.registry() != 0) {
            lines.add("Schema registry: " + url(settings, registry, ports.registry()));
        }
        RestPortSettings rest = listeners.rest();
        if (rest != null && ports.rest() != 0) {
            lines.add("HTTP clients:    " + url(settings, rest, ports.rest()));
        }
        if (settings.console().enabled()) {
            HostPort bind = listeners.http().bind();
            var tls = settings.security().tls();
            lines.add("Console:         " + (tls != null && tls.http() ? "https://" : "http://")
                    + new HostPort(bind.isWildcard() ? "127.0.0.1" : bind.host(), ports.http()) + "/");
        }
        lines.add("Data directory:  " + settings.node().dataDirectory());
        return lines;
    }

    private static String url(ServerSettings settings, RestPortSettings listener, int port) {
        HostPort bind = listener.address().bind();
        return (settings.security().tls() == null ? "http://" : "https://")
                + new HostPort(bind.isWildcard() ? "127.0.0.1" : bind.host(), port);
    }

    private Path stateDirectory() {
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        String home = environment.getOrDefault("HOME", "");
        return state.startsWith("/")
                ? Path.of(state, "thalweg", "dev")
                : Path.of(home.isEmpty() ? System.getProperty("user.home") : home, ".local/state/thalweg/dev");
    }

    /** A container on the host's network sees the host's network cards or bridges. If in doubt, returns false. */
    private boolean hasOwnNetwork() {
        try (Stream<Path> listed = Files.list(interfaces)) {
            List<Path> all = listed.toList();
            return !all.isEmpty()
                    && all.stream()
                            .noneMatch(each ->
                                    Files.exists(each.resolve("device")) || Files.exists(each.resolve("bridge")));
        } catch (IOException e) {
            return false;
        }
    }
}
