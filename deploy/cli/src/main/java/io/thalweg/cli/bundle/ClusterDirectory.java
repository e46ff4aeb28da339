package io.thalweg.cli.bundle;

import io.thalweg.broker.config.HostPort;
import io.thalweg.broker.config.KafkaListenerKeys;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.cli.bundle.ClusterPlan.Broker;
import io.thalweg.cli.cert.CertificateFolder;
import io.thalweg.cli.secret.PrivateFiles;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.FileFailure;
import io.thalweg.client.api.security.Profile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The directory that {@code cluster init} writes on the operator's machine.
 *
 * <pre>
 * ca.crt, ca.key          the CA, in the layout of {@code thalweg cert}
 * admin.secret            the secret of the user admin
 * admin.properties        a profile with relative paths
 * cluster.properties      the settings of all brokers
 * hosts/HOST.properties   the id, addresses and rack of each broker
 * cluster.names           further names for all certificates, one per line; optional
 * hosts/HOST.names        the same for one broker
 * HOST.zip                the bundles, which can be written again from the other files
 * </pre>
 */
record ClusterDirectory(Path path) {
    private static final String SHARED_SETTINGS = "cluster.properties";
    private static final String SHARED_NAMES = "cluster.names";
    private static final String HOSTS = "hosts";
    private static final String SUFFIX = ".properties";
    private static final Duration CA_LIFETIME = Duration.ofDays(3650);

    void requireAbsent() {
        FileFailure.requireAbsent(
                path, "for another cluster, choose another --dir; to add a host, use `thalweg cluster bundle --add`");
    }

    /** Creates the directory completely or not at all. Fails if it exists. */
    void create(ClusterPlan plan, List<Broker> brokers, Duration lifetime, List<String> altNames) {
        try {
            Path parent = Objects.requireNonNull(path.toAbsolutePath().getParent());
            Files.createDirectories(parent);
            // A temporary directory has mode 0700.
            Path staging = Files.createTempDirectory(parent, ".new-cluster-");
            try {
                addNames(staging.resolve(SHARED_NAMES), altNames);
                new ClusterDirectory(staging).fill(plan, brokers, lifetime);
                Files.move(staging, path);
            } finally {
                deleteIfExists(staging);
            }
        } catch (IOException e) {
            throw FileFailure.writing(path, e);
        }
    }

    private void fill(ClusterPlan plan, List<Broker> brokers, Duration lifetime) {
        String clusterId = plan.shared().get(BrokerSettings.CLUSTER_ID);
        var unused = new CertificateFolder(path).createAuthority("Thalweg CA " + clusterId, CA_LIFETIME);
        PrivateFiles.writeAdminSecret(path.resolve(Bundle.ADMIN_SECRET));
        String bootstrap = brokers.stream().map(plan::clientAddress).collect(Collectors.joining(","));
        PrivateFiles.write(
                profile(),
                BrokerSettings.text(
                        "The profile of the user admin. Paths are relative to this file.",
                        Map.of(
                                Profile.BOOTSTRAP, bootstrap,
                                Profile.TLS_CA, Bundle.CA,
                                Profile.TOKEN_FILE, Bundle.ADMIN_SECRET)));
        PrivateFiles.write(
                path.resolve(SHARED_SETTINGS),
                BrokerSettings.text("The settings that `thalweg cluster bundle` gives every broker.", plan.shared()));
        brokers.forEach(broker -> writeBundle(plan, broker, lifetime, List.of()));
    }

    ClusterPlan plan() {
        Path file = path.resolve(SHARED_SETTINGS);
        if (!Files.exists(file)) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "CLUSTER_DIRECTORY_NOT_FOUND",
                    file + " does not exist",
                    "use --dir to specify the directory that `thalweg cluster init` wrote");
        }
        return new ClusterPlan(BrokerSettings.read(file, List.of()));
    }

    /** The brokers for which a bundle was written, by id. */
    List<Broker> brokers() {
        try (Stream<Path> files = Files.list(path.resolve(HOSTS))) {
            return files.filter(file -> file.toString().endsWith(SUFFIX))
                    .map(ClusterDirectory::readBroker)
                    .sorted(Comparator.comparingInt(Broker::id))
                    .toList();
        } catch (IOException e) {
            throw FileFailure.reading(path.resolve(HOSTS), e);
        }
    }

    /** Records the broker, and writes its bundle with a new key and certificate. */
    void writeBundle(ClusterPlan plan, Broker broker, Duration lifetime, List<String> altNames) {
        Map<String, String> settings = plan.settingsOf(broker);
        Path ownNames = path.resolve(HOSTS).resolve(fileName(broker) + ".names");
        List<String> names = Stream.of(
                        BrokerSettings.certifiedHosts(BrokerSettings.validate(settings)),
                        readNames(path.resolve(SHARED_NAMES)),
                        readNames(ownNames),
                        altNames)
                .flatMap(List::stream)
                .toList();
        IssuedCertificate issued = new CertificateFolder(path)
                .sign(CertificateRequest.broker(names).validFor(lifetime));
        var bundle = new Bundle(Map.of(
                Bundle.SETTINGS, BrokerSettings.text("Install with `thalweg cluster install`.", settings),
                Bundle.CERTIFICATE, issued.certificatePem(),
                Bundle.KEY, issued.keyPem(),
                Bundle.CA, read(Bundle.CA),
                Bundle.ADMIN_SECRET, read(Bundle.ADMIN_SECRET),
                Bundle.PROFILE, read(Bundle.PROFILE)));
        Map<String, String> own = new TreeMap<>(Map.of(
                BrokerSettings.BROKER_ID, Integer.toString(broker.id()),
                BrokerSettings.CLIENT_ADVERTISED, plan.clientAddress(broker),
                BrokerSettings.RACK, broker.rack()));
        broker.kafkaAddresses()
                .forEach((listener, address) -> own.put(BrokerSettings.advertisedKey(listener), address.toString()));
        // First, so that no bundle exists whose id could be given to another host.
        PrivateFiles.write(
                path.resolve(HOSTS).resolve(fileName(broker) + SUFFIX),
                BrokerSettings.text("Read by `thalweg cluster bundle`.", own));
        addNames(ownNames, altNames);
        bundle.write(bundle(broker));
    }

    private static void addNames(Path file, List<String> names) {
        if (!names.isEmpty()) {
            PrivateFiles.write(
                    file,
                    Stream.concat(readNames(file).stream(), names.stream())
                            .distinct()
                            .collect(Collectors.joining("\n", "", "\n")));
        }
    }

    private static List<String> readNames(Path file) {
        try {
            return Files.exists(file)
                    ? Files.readAllLines(file).stream()
                            .map(String::strip)
                            .filter(name -> !name.isEmpty())
                            .toList()
                    : List.of();
        } catch (IOException e) {
            throw FileFailure.reading(file, e);
        }
    }

    Path bundle(Broker broker) {
        return path.resolve(fileName(broker) + ".zip");
    }

    Path profile() {
        return path.resolve(Bundle.PROFILE);
    }

    /** scp takes a colon for the end of a host name. */
    private static String fileName(Broker broker) {
        return broker.host().replace(':', '_');
    }

    private static Broker readBroker(Path file) {
        Map<String, String> settings = BrokerSettings.read(file, List.of());
        String id = settings.getOrDefault(BrokerSettings.BROKER_ID, "");
        HostPort address = HostPort.parse(settings.getOrDefault(BrokerSettings.CLIENT_ADVERTISED, ""));
        if (address == null || !id.matches("\\d{1,9}")) {
            throw BrokerSettings.invalid(
                    file + " lacks a valid broker.id or listener.client.advertised",
                    "copy both settings from the host's server.properties");
        }
        Map<String, HostPort> kafka = new TreeMap<>();
        for (String listener : KafkaListenerKeys.listenersOf(settings.keySet())) {
            String key = BrokerSettings.advertisedKey(listener);
            HostPort advertised = HostPort.parse(settings.getOrDefault(key, ""));
            if (advertised == null) {
                throw BrokerSettings.invalid(
                        file + " lacks a valid " + key, "copy it from the host's server.properties");
            }
            kafka.put(listener, advertised);
        }
        return new Broker(Integer.parseInt(id), address.host(), settings.getOrDefault(BrokerSettings.RACK, ""), kafka);
    }

    private String read(String name) {
        try {
            return Files.readString(path.resolve(name));
        } catch (IOException e) {
            throw FileFailure.reading(path.resolve(name), e);
        }
    }

    private static void deleteIfExists(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
