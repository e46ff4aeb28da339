package io.thalweg.system.doors;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Tls;
import io.thalweg.system.chaos.network.Address;
import io.thalweg.system.chaos.network.Listener;
import io.thalweg.system.doors.rig.JdkTls;
import io.thalweg.system.doors.rig.Methods;
import io.thalweg.system.doors.rig.SecuredCluster;
import io.thalweg.system.doors.rig.SecurityFiles;
import io.thalweg.system.doors.rig.Stub;
import io.thalweg.system.doors.rig.Timing;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Who gets through the handshake of which port. */
abstract class PortDoors {
    private final SecuredCluster cluster;
    private final SecurityFiles files;

    PortDoors(SecuredCluster cluster) {
        this.cluster = cluster;
        this.files = cluster.files();
    }

    @ParameterizedTest
    @EnumSource(names = {"PEER", "RAFT"})
    void shouldAdmitOnlyBrokers(Listener listener) {
        Address port = cluster.port(listener);
        LocalAuthority own = files.authority();
        Map<String, IssuedCertificate> others = Map.of(
                "a client", own.issue(CertificateRequest.client("some-client")),
                "a client named like the brokers", own.issue(CertificateRequest.client(CertificateRequest.BROKER_NAME)),
                "another service of the host",
                        own.issue(CertificateRequest.of(
                                "web",
                                List.of("web.invalid", "127.0.0.1"),
                                CertificateRequest.Usage.SERVER_AND_CLIENT)),
                "an expired broker", own.issue(SecurityFiles.brokerRequest().validFor(Duration.ofMinutes(-1))),
                "a broker of another authority of the same name",
                        LocalAuthority.create("doors").issue(SecurityFiles.brokerRequest()));

        assertThat(cluster.showing(files.broker()).isAdmitted(port))
                .as("a broker")
                .isTrue();
        assertThat(cluster.showing(null).isAdmitted(port)).as("no certificate").isFalse();
        others.forEach(
                (who, certificate) -> assertThat(cluster.showing(certificate).isAdmitted(port))
                        .as(who)
                        .isFalse());
    }

    @Test
    void shouldNotTakeTheAdminSecretForABroker() {
        IssuedCertificate client = files.authority().issue(CertificateRequest.client("some-client"));
        try (Stub peer = new Stub(cluster.showing(client), cluster.port(Listener.PEER))) {
            assertThat(peer.ask("ListVoters", files.adminSecret(), "").code()).isEqualTo(Status.Code.UNAVAILABLE);
        }
        assertThat(Methods.ofBrokers())
                .isNotEmpty()
                .allSatisfy(method -> assertThat(cluster.stub()
                                .ask(method, files.adminSecret(), "")
                                .code())
                        .isEqualTo(Status.Code.UNIMPLEMENTED));
        assertThat(cluster.stub()
                        .ask(Stub.Transport.DIRECT, "Sync", files.adminSecret(), "")
                        .code())
                .isEqualTo(Status.Code.UNIMPLEMENTED);
        assertThat(cluster.stub().ask("ReportReplicas", files.adminSecret(), "").code())
                .isEqualTo(Status.Code.PERMISSION_DENIED);
    }

    @Test
    void shouldServeOnThePeerPortOnlyWhatBrokersNeed() {
        try (Stub peer = new Stub(cluster.showing(files.broker()), cluster.port(Listener.PEER))) {
            assertThat(Methods.ofClients())
                    .filteredOn(method -> peer.ask(method, null, "").code() != Status.Code.UNIMPLEMENTED)
                    .containsExactlyInAnyOrder("DescribePartitions", "ReportReplicas");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT", "PEER", "RAFT"})
    void shouldRefusePlaintextAndTls12(Listener listener) throws IOException {
        Address port = cluster.port(listener);
        try (Socket grpc = new Socket(port.host(), port.port());
                Socket direct = new Socket(port.host(), port.port())) {
            grpc.setSoTimeout((int) Timing.LIMIT.toMillis());
            direct.setSoTimeout((int) Timing.LIMIT.toMillis());
            direct.getOutputStream().write("THALWEG1".getBytes(UTF_8));

            assertThat(JdkTls.speaksHttp2(grpc)).isFalse();
            assertThat(direct.getInputStream().readNBytes(8)).isNotEqualTo("THALWEG1".getBytes(UTF_8));
        }
        assertThatThrownBy(() -> cluster.showing(files.broker()).connect(port, "TLSv1.2"))
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("protocol_version");
    }

    @Test
    void shouldTellAnApplicationWhyTlsFailed() throws IOException {
        LocalAuthority other = LocalAuthority.create("other");
        Tls trustingOther = Tls.trusting(files.write("other.crt", other.certificatePem()));
        Credentials foreign = files.credentials(other.issue(CertificateRequest.client("some-client")));

        assertTlsFails(cluster.builder().tls(trustingOther), "unknown_authority");
        assertTlsFails(
                cluster.builder()
                        .bootstrap("localhost:" + cluster.port(Listener.CLIENT).port()),
                "wrong_name");
        assertTlsFails(ThalwegClient.builder().bootstrap(cluster.brokers().bootstrap()), "tls_required");
        assertTlsFails(cluster.builder().credentials(foreign), "certificate_refused");
    }

    static void assertTlsFails(ThalwegClientBuilder builder, String cause) {
        assertThatThrownBy(() -> builder.connect().close())
                .as(cause)
                .isInstanceOfSatisfying(ThalwegException.class, failure -> {
                    assertThat(failure.reason()).as("%s: %s", cause, failure).isEqualTo(ErrorReason.TLS_FAILED);
                    assertThat(failure.details()).as("%s", failure).containsEntry("cause", cause);
                });
    }
}
