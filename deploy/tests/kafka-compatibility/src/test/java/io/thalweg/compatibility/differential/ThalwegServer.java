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

/** Thalweg broker processes, with defaults except for security. */
final class ThalwegServer extends Server {
    private static final Path HOME = Path.of("../../..").toAbsolutePath().normalize();

    private final SecurityFiles files;
    private final SSLContext tls;
    private final BrokerSet brokers;

    ThalwegServer(int size) throws IOException, GeneralSecurityException {
        super(size);
        files = new SecurityFiles(Files.createDirectories(Scratch.path("differential-security-" + size)));
        tls = trusting(files.caFile());
        brokers = BrokerSet.of(HOME, Scratch.path("differential-" + size), "9s", size, NetworkKind.LOOPBACK)
                .withKafkaPort();
        brokers.all().forEach(broker -> files.variables().forEach(broker::setVariable));
        if (size > 1) {
            brokers.all().forEach(broker -> broker.setVariable("THALWEG_BROKER_RACK", RACK));
        }
        brokers.heal();
        Patience.await("ready brokers", Running.LIMIT, brokers::areReady);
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
    Socket openSocket(int broker) throws IOException {
        return tls.getSocketFactory()
                .createSocket(
                        InetAddress.getLoopbackAddress(),
                        Utils.getPort(brokers.kafkaBootstrap().split(",", -1)[broker - 1]));
    }

    @Override
    String adminPassword() {
        return files.adminSecret();
    }

    /** A broker applies a change before it responds, but the other brokers may lag. */
    @Override
    void awaitMetadata() {
        if (size() > 1) {
            awaitMarker();
        }
    }

    @Override
    void killProcess(int broker) {
        brokers.broker(broker).kill();
    }

    /** Fails if the broker has logged an error, which no request may cause. */
    @Override
    void stop() {
        List<String> alarms = brokers.alarms();
        brokers.close();
        assertThat(alarms).as("errors in the broker's log").isEmpty();
    }
}
