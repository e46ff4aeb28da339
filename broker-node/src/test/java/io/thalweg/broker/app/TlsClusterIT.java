package io.thalweg.broker.app;

import static io.thalweg.broker.app.TestCluster.soon;
import static io.thalweg.broker.net.certificate.TestCertificates.BROKER;
import static io.thalweg.broker.net.certificate.TestCertificates.HOST;
import static io.thalweg.broker.net.certificate.TestCertificates.OTHERS;
import static io.thalweg.broker.net.certificate.TestCertificates.OURS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.broker.net.certificate.TestCertificates;
import io.thalweg.broker.net.certificate.TlsProbe;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two voters, which need each other: one requires TLS, the other is a step before that. */
final class TlsClusterIT {
    private static final int REQUIRED = 1;
    private static final int PREFERRED = 2;
    private static final IssuedCertificate OWN = OURS.issue(BROKER);

    private static TestCertificates files;
    private static TestCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        files = new TestCertificates(folder).write(OWN, OURS, OTHERS);
        cluster = TestCluster.unstarted(folder, 2);
        cluster.set(REQUIRED, settings(files, "required"));
        cluster.set(PREFERRED, settings(files, "preferred"));
        cluster.startAllAgain();
    }

    private static Map<String, String> settings(TestCertificates own, String mode) {
        return Map.of(
                "tls.certificate",
                own.certificate().toString(),
                "tls.key",
                own.key().toString(),
                "tls.authorities",
                own.authorities().toString(),
                "tls.mode",
                mode,
                "http.tls",
                "true");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldReplicate() {
        RawClient client = new RawClient(cluster.channel(PREFERRED));
        client.createTopic("orders", 2, 2);
        int led = client.metadata("orders").getTopics(0).getPartitions(0).getLeader() == PREFERRED ? 0 : 1;

        client.produce("orders", led, "one");

        assertThat(client.values("orders", led, 0)).containsExactly("one");
    }

    @Test
    void shouldTakePlaintextOnEveryPortUntilTlsIsRequired() throws IOException {
        for (int id : List.of(REQUIRED, PREFERRED)) {
            TestCluster.Ports ports = cluster.portsOf(id);
            for (int port : List.of(ports.client(), ports.peer(), ports.raft())) {
                assertThat(TlsProbe.plaintextGetsInto(port))
                        .as("%s of %s", port, ports)
                        .isEqualTo(id == PREFERRED);
            }
        }
    }

    @Test
    void shouldLetOnlyBrokersIntoThePeerAndRaftPortsAndResumeNoSession() throws Exception {
        IssuedCertificate user = OURS.issue(CertificateRequest.client("alice"));
        for (int port : List.of(
                cluster.portsOf(REQUIRED).peer(), cluster.portsOf(REQUIRED).raft())) {
            TlsProbe broker = new TlsProbe(OWN);
            assertThat(broker.getsInto(port)).isTrue();
            assertThat(broker.getsInto(port)).isTrue();
            assertThat(broker.fullHandshakes()).isEqualTo(2);
            assertThat(new TlsProbe(user).getsInto(port)).isFalse();
            assertThat(new TlsProbe(null).getsInto(port)).isFalse();
            assertThat(new TlsProbe(OWN, "TLSv1.2").getsInto(port)).isFalse();
        }
    }

    @Test
    void shouldShowARenewalOnEveryPortAndDropAVoterOfARemovedAuthority() throws Exception {
        TestCluster.Ports ports = cluster.portsOf(REQUIRED);
        IssuedCertificate renewed = OURS.issue(BROKER);
        try (Socket foreign = new TlsProbe(OTHERS.issue(BROKER)).connect(ports.raft())) {
            assertThat(TlsProbe.isServed(foreign)).isTrue();

            files.write(renewed, OURS);

            // Times out unless the broker closes it.
            foreign.getInputStream().readAllBytes();
        }
        for (int port : List.of(
                ports.client(),
                ports.peer(),
                ports.raft(),
                cluster.node(REQUIRED).ports().http())) {
            soon(() -> {
                try (SSLSocket socket = new TlsProbe(OWN).connect(port)) {
                    assertThat(socket.getSession().getPeerCertificates()).containsExactly(renewed.certificate());
                }
            });
        }
    }

    @Test
    void shouldNotAdministerOnThePeerPort() {
        ManagedChannel peer = NettyChannelBuilder.forAddress(
                        HOST, cluster.portsOf(PREFERRED).peer())
                .usePlaintext()
                .build();
        try {
            assertThatThrownBy(() -> new RawClient(peer).createTopic("smuggled", 1, 1))
                    .hasMessageStartingWith("UNIMPLEMENTED");
        } finally {
            peer.shutdownNow();
        }
    }

    @Test
    void shouldServeItsMetersOverHttps() throws Exception {
        try (Socket socket =
                new TlsProbe(null).connect(cluster.node(PREFERRED).ports().http())) {
            socket.getOutputStream().write("GET /metrics HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .contains(
                            "thalweg_tls_mode{mode=\"preferred\"} 1",
                            "thalweg_plaintext_connections{port=\"raft\"}",
                            "thalweg_tls_refused_total{port=\"peer\"}",
                            "thalweg_tls_reload_failing{certificate=\"tls.certificate\"} 0",
                            "thalweg_certificate_expires_seconds{certificate=\"tls.authorities\"} 3.15");
        }
    }

    @Test
    void shouldKeepANewDataFolderToItsOwner() throws IOException {
        for (String name : List.of("broker-1", "broker-1/logs", "broker-1/metadata")) {
            assertThat(Files.getPosixFilePermissions(files.folder().resolve(name)))
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
    }

    @Test
    void shouldNotStartWithACertificateForAnotherHost(@TempDir Path folder) throws IOException {
        TestCertificates wrong =
                new TestCertificates(folder).write(OURS.issue(CertificateRequest.broker(List.of("elsewhere"))), OURS);
        Map<String, String> settings = TestCluster.unstarted(folder, 1).settings(1);
        settings.putAll(settings(wrong, "required"));

        assertThatThrownBy(() -> BrokerNode.start(ServerSettings.of(settings), fault -> {})
                        .kill())
                .isInstanceOfSatisfying(
                        StartRefusal.class,
                        refusal -> assertThat(refusal.remedy()).contains("IP:" + HOST));
    }
}
