package io.thalweg.cli.bundle;

import io.thalweg.broker.app.DataDirectoryOwner;
import io.thalweg.broker.config.NodeSettings;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.net.certificate.CertificateNames;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.FileFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The installation of one bundle in a configuration directory.
 *
 * <p>Every check precedes the first write. The installation is refused if the configuration file contradicts the
 * bundle, if the data directory belongs to another broker, or if a certificate, key or secret with other content
 * exists. The configuration file is written last, so an interrupted installation can be repeated.
 */
final class Installation {
    private static final List<String> FILES =
            List.of(Bundle.CA, Bundle.ADMIN_SECRET, Bundle.KEY, Bundle.CERTIFICATE, Bundle.PROFILE);
    private static final Set<String> SECRETS = Set.of(Bundle.ADMIN_SECRET, Bundle.KEY);
    private static final List<String> RENEWED = List.of(Bundle.KEY, Bundle.CERTIFICATE);
    private static final String COMMENT = """
            Broker configuration, written by `thalweg cluster install`. Reference: docs/operations/configuration.md
            Validate changes with: sudo -u thalweg thalweg server --check --config server.properties""";

    private final Bundle bundle;
    private final Path directory;
    private final Map<String, String> wanted;
    private final Map<String, String> present;

    Installation(Bundle bundle, Path directory) {
        this.bundle = bundle;
        this.directory = directory.toAbsolutePath().normalize();
        HostFiles.requireWritable(this.directory);
        wanted = bundle.settings();
        wanted.putAll(BrokerSettings.securityFiles(this.directory));
        present = Files.exists(configFile()) ? BrokerSettings.read(configFile(), List.of()) : Map.of();
    }

    Path configFile() {
        return directory.resolve(Bundle.SETTINGS);
    }

    /** Whether this broker was already configured, with the bundle's files, when this object was created. */
    boolean isInstalled() {
        return Stream.concat(
                        Stream.of(BrokerSettings.CLUSTER_ID, BrokerSettings.BROKER_ID),
                        BrokerSettings.securityFiles(directory).keySet().stream())
                .allMatch(key -> Objects.equals(wanted.get(key), present.get(key)));
    }

    /** The keys of the bundle that an installed configuration file does not have with the same value. */
    List<String> changedSettings() {
        return wanted.keySet().stream()
                .filter(key -> !Objects.equals(wanted.get(key), present.get(key)))
                .toList();
    }

    /** Installs what is missing. An installed configuration file is kept, with any changes made to it. */
    void install(HostFiles files) {
        Map<String, String> settings = isInstalled() ? present : merged();
        ServerSettings validated = BrokerSettings.validate(settings);
        requireOwnData(validated.node());
        FILES.forEach(this::requireAbsentOrSame);
        requireAdvertisedNames(validated);

        files.prepareDataDirectory(validated.node().dataDirectory());
        for (String name : FILES) {
            if (Files.exists(directory.resolve(name))) {
                files.restrict(directory.resolve(name), SECRETS.contains(name));
            } else {
                files.write(directory.resolve(name), bundle.text(name), SECRETS.contains(name));
            }
        }
        if (!isInstalled()) {
            files.write(configFile(), BrokerSettings.text(COMMENT, settings), false);
        }
    }

    /** Replaces the broker's key and certificate, and nothing else. */
    void renew(HostFiles files, boolean dropNames) {
        if (!isInstalled()) {
            requireNoConflict();
            throw BrokerSettings.invalid(
                    "this broker is not installed in " + directory + ", so there is no certificate to renew",
                    "run the command without --renew");
        }
        String trusted = read(Bundle.CA).replaceAll("\\s", "");
        if (!trusted.contains(bundle.text(Bundle.CA).replaceAll("\\s", ""))) {
            throw BrokerSettings.invalid(
                    "the CA of this bundle is not in " + directory.resolve(Bundle.CA),
                    "follow the steps to rotate the CA in docs/operations/security.md");
        }
        requireAdvertisedNames(BrokerSettings.validate(present));
        if (!dropNames && Files.exists(directory.resolve(Bundle.CERTIFICATE))) {
            CertificateNames installed = Bundle.namesIn(read(Bundle.CERTIFICATE));
            requireNames(
                    Stream.concat(installed.dns().stream(), installed.addresses().stream()),
                    "the installed certificate covers",
                    "; if no client uses these names, add --drop-names");
        }
        RENEWED.forEach(name -> files.write(directory.resolve(name), bundle.text(name), SECRETS.contains(name)));
    }

    private void requireAdvertisedNames(ServerSettings settings) {
        requireNames(BrokerSettings.certifiedHosts(settings).stream(), "this broker advertises", "");
    }

    private void requireNames(Stream<String> hosts, String source, String alternative) {
        CertificateNames names = Bundle.namesIn(bundle.text(Bundle.CERTIFICATE));
        String missing = hosts.filter(host -> !names.covers(host)).distinct().collect(Collectors.joining(","));
        if (!missing.isEmpty()) {
            throw BrokerSettings.invalid(
                    "the certificate in this bundle does not cover " + missing + ", which " + source,
                    "write a new bundle with `thalweg cluster bundle HOST --alt-name " + missing + "`" + alternative);
        }
    }

    private Map<String, String> merged() {
        requireNoConflict();
        Map<String, String> merged = new TreeMap<>(present);
        merged.putAll(wanted);
        merged.putIfAbsent(BrokerSettings.DATA_DIR, BrokerSettings.DEFAULT_DATA_DIR);
        return merged;
    }

    private void requireNoConflict() {
        List<String> conflicts = new ArrayList<>();
        for (String key : changedSettings()) {
            String value = present.getOrDefault(key, "");
            boolean packaged = key.equals(BrokerSettings.DATA_DIR) && value.equals(BrokerSettings.DEFAULT_DATA_DIR);
            if (!value.isEmpty() && !packaged) {
                conflicts.add(key + " is " + value + " instead of " + wanted.get(key));
            }
        }
        if (!conflicts.isEmpty()) {
            throw configured(
                    configFile() + " does not match this bundle: " + String.join("; ", conflicts),
                    "check that this is the right bundle; to reuse the host, stop its broker and move " + directory
                            + " and the data directory away");
        }
    }

    private static void requireOwnData(NodeSettings node) {
        HostFiles.requireWritable(node.dataDirectory());
        String conflict = DataDirectoryOwner.conflict(node);
        if (conflict != null) {
            throw configured(
                    conflict,
                    "check that this is the right bundle; to reuse the host, move " + node.dataDirectory() + " away");
        }
    }

    private void requireAbsentOrSame(String name) {
        Path file = directory.resolve(name);
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS) && !read(name).equals(bundle.text(name))) {
            throw configured(
                    file + " exists, and differs from the file in this bundle",
                    isInstalled() && RENEWED.contains(name)
                            ? "add --renew to replace the broker's key and certificate"
                            : "if no broker needs that file, move it away");
        }
    }

    private String read(String name) {
        try {
            return new String(Files.readAllBytes(directory.resolve(name)), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw FileFailure.reading(directory.resolve(name), e);
        }
    }

    private static CommandFailure configured(String message, String remedy) {
        return new CommandFailure(ExitCode.REFUSED, "ALREADY_CONFIGURED", message, remedy);
    }
}
