package io.thalweg.broker.net.certificate;

import io.thalweg.broker.config.KafkaListenerSettings;
import io.thalweg.broker.config.TlsPaths;
import io.thalweg.broker.config.TlsSettings;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.metrics.TlsMeters;
import io.thalweg.broker.net.certificate.CertificateCheck.Role;
import io.thalweg.stream.tls.TlsFileException;
import io.thalweg.stream.tls.TlsFiles;
import io.thalweg.stream.tls.TlsLibrary;
import io.thalweg.stream.tls.TlsMaterial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The certificates of a broker, and what its ports let in. Thread-safe; one thread calls {@link #poll}. */
public final class BrokerTls {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerTls.class);

    private final TlsSettings settings;
    private final TlsLibrary library = TlsLibrary.best();
    private final PortTls client;
    private final Map<String, PortTls> kafka = new TreeMap<>();

    /** The certificates that only one Kafka listener presents, by their setting. */
    private final Map<String, TlsIdentity> listenerIdentities = new TreeMap<>();

    private final PortTls peer;
    private final PortTls raft;
    private List<String> warned = List.of();

    /**
     * Reads and checks all files.
     *
     * @param clientHosts by which clients dial this broker
     * @param peerHosts by which other brokers do
     */
    public BrokerTls(
            TlsSettings settings,
            List<String> clientHosts,
            List<String> peerHosts,
            List<KafkaListenerSettings> kafkaListeners,
            Instant now)
            throws TlsFileException {
        this.settings = settings;
        boolean plaintext = settings.mode() != TlsSettings.Mode.REQUIRED;
        // One certificate for both sides is taken by both or by neither, so the first check has all names.
        List<String> all =
                Stream.concat(clientHosts.stream(), peerHosts.stream()).toList();
        boolean shared = !hasPeerCertificate();
        TlsIdentity brokers = new TlsIdentity(files(settings.peer()), Role.BROKER, shared ? all : peerHosts, now);
        TlsIdentity clients = new TlsIdentity(files(settings.client()), Role.SERVER, clientHosts, now);
        this.client = new PortTls("client", clients, plaintext);
        for (KafkaListenerSettings listener : kafkaListeners) {
            if (!listener.protocol().isPlaintext()) {
                addKafka(listener, plaintext, now);
            }
        }
        this.peer = new PortTls("peer", brokers, plaintext);
        this.raft = new PortTls("Raft", brokers, plaintext);
        Stream.of(settings.client().key(), settings.peer().key()).distinct().forEach(BrokerTls::warnIfReadable);
        if (library == TlsLibrary.JDK) {
            LOG.warn(
                    "BoringSSL cannot be loaded ({}), so the JDK's TLS is used, which needs more CPU time. BoringSSL"
                            + " requires glibc and a directory that allows execution: -Dio.netty.native.workdir=DIR.",
                    TlsLibrary.whyNotNative());
        }
    }

    private void addKafka(KafkaListenerSettings listener, boolean plaintext, Instant now) throws TlsFileException {
        TlsIdentity identity = client.identity();
        TlsPaths own = listener.certificate();
        if (own != null) {
            identity = new TlsIdentity(
                    files(own),
                    Role.SERVER,
                    List.of(listener.address().advertised().host()),
                    now);
            listenerIdentities.put(own.prefix() + ".certificate", identity);
            warnIfReadable(own.key());
        }
        String label = listener.name().equals("kafka") ? "Kafka" : listener.name();
        kafka.put(
                listener.name(),
                listener.protocol().requiresTls()
                        ? new PortTls(label, identity, false, "the listener's protocol is " + listener.protocol())
                        : new PortTls(label, identity, plaintext));
    }

    private static TlsFiles files(TlsPaths paths) {
        return new TlsFiles(paths.certificate(), paths.key(), paths.authorities());
    }

    private boolean hasPeerCertificate() {
        return !settings.peer().certificate().equals(settings.client().certificate());
    }

    private static void warnIfReadable(Path key) {
        try {
            if (Files.getPosixFilePermissions(key).contains(PosixFilePermission.OTHERS_READ)) {
                LOG.warn("Every user of this machine can read the private key {}. Run chmod o-r on it.", key);
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("Cannot determine the permissions of {}", key, e);
        }
    }

    /** The settings that it was made of. */
    public TlsSettings settings() {
        return settings;
    }

    /** Who does the ciphering, but for Raft. */
    public TlsLibrary library() {
        return library;
    }

    /** The client port. */
    public PortTls client() {
        return client;
    }

    /** The port of a Kafka listener whose protocol allows TLS. */
    public PortTls kafka(String listener) {
        return Objects.requireNonNull(kafka.get(listener));
    }

    /** The peer port. */
    public PortTls peer() {
        return peer;
    }

    /** The Raft port. */
    public PortTls raft() {
        return raft;
    }

    /** Whether a certificate is one that brokers of this cluster show, to each other or to clients. */
    public boolean isBroker(X509Certificate certificate) {
        return Stream.concat(Stream.of(peer, client), kafka.values().stream())
                .anyMatch(port ->
                        BrokerCertificates.isBroker(port.identity().material().certificate(), certificate));
    }

    /** One for each file of certificates, always in the same order. */
    public List<Expiry> expiries() {
        TlsMaterial clients = client.identity().material();
        TlsMaterial brokers = peer.identity().material();
        List<Expiry> all = new ArrayList<>();
        all.add(Expiry.of("tls.certificate", clients.chain()));
        if (hasPeerCertificate()) {
            all.add(Expiry.of("peer.tls.certificate", brokers.chain()));
        }
        if (!clients.authorities().isEmpty()) {
            all.add(Expiry.of("tls.authorities", clients.authorities()));
        }
        if (!Objects.equals(settings.peer().authorities(), settings.client().authorities())) {
            all.add(Expiry.of("peer.tls.authorities", brokers.authorities()));
        }
        listenerIdentities.forEach((setting, identity) ->
                all.add(Expiry.of(setting, identity.material().chain())));
        return all;
    }

    /** Takes renewed files, closes connections that are no longer trusted, and warns of what expires. */
    public void poll(Instant now) {
        peer.identity().poll(now);
        // Shared files are taken for clients only after they have passed the stricter checks for brokers.
        if (hasPeerCertificate() || peer.identity().isUpToDate()) {
            client.identity().poll(now);
        }
        listenerIdentities.values().forEach(identity -> identity.poll(now));
        List<String> warnings = expiries().stream()
                .flatMap(expiry -> Stream.ofNullable(expiry.warning(now)))
                .toList();
        warnings.stream().filter(warning -> !warned.contains(warning)).forEach(LOG::warn);
        warned = warnings;
    }

    /** Registers all meters but that of the mode. */
    public void register(MetricsRegistry metrics) {
        TlsMeters.library(metrics, library == TlsLibrary.BORINGSSL);
        listenerIdentities.forEach(
                (setting, identity) -> TlsMeters.reload(metrics, setting, () -> identity.reloadFailure() != null));
        Map<String, PortTls> ports = new TreeMap<>(kafka);
        ports.putAll(Map.of("client", client, "peer", peer, "raft", raft));
        ports.forEach((name, port) ->
                TlsMeters.port(metrics, name, port, PortTls::plaintextConnections, PortTls::refusedConnections));
        IntStream.range(0, expiries().size())
                .forEach(index -> TlsMeters.expiry(
                        metrics,
                        expiries().get(index).setting(),
                        () -> Duration.between(
                                        Instant.now(), expiries().get(index).end())
                                .toSeconds()));
        TlsMeters.reload(
                metrics, "tls.certificate", () -> isFailing(client) || (!hasPeerCertificate() && isFailing(peer)));
        if (hasPeerCertificate()) {
            TlsMeters.reload(metrics, "peer.tls.certificate", () -> isFailing(peer));
        }
    }

    private static boolean isFailing(PortTls port) {
        return port.identity().reloadFailure() != null;
    }
}
