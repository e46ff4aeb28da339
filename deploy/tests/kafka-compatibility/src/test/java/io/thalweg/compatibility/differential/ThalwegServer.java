package io.thalweg.compatibility.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.Scratch;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.chaos.network.NetworkKind;
import io.thalweg.system.doors.rig.SecurityFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.utils.Utils;

/** A Thalweg broker process, with defaults except for security. */
final class ThalwegServer extends Server {
    private static final Path HOME = Path.of("../../..").toAbsolutePath().normalize();

    private final SecurityFiles files;
    private final SSLContext tls;
    private final BrokerSet brokers;

    ThalwegServer() throws IOException, GeneralSecurityException {
        files = new SecurityFiles(Files.createDirectories(Scratch.path("differential-security")));
        tls = trusting(files.caFile());
        brokers = BrokerSet.of(HOME, Scratch.path("differential"), "9s", 1, NetworkKind.LOOPBACK)
                .withKafkaPort();
        files.variables().forEach(brokers.broker(1)::setVariable);
        brokers.heal();
        Patience.await("a ready broker", Running.LIMIT, brokers::areReady);
    }

    private static SSLContext trusting(Path caFile) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(caFile)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    @Override
    Socket openSocket() throws IOException {
        return tls.getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), Utils.getPort(brokers.kafkaBootstrap()));
    }

    @Override
    String adminPassword() {
        return files.adminSecret();
    }

    /** A broker applies a change before it responds. */
    @Override
    void awaitMetadata() {}

    /** Fails if the broker has logged an error, which no request may cause. */
    @Override
    public void close() {
        List<String> alarms = brokers.alarms();
        brokers.close();
        assertThat(alarms).as("errors in the broker's log").isEmpty();
    }
}
