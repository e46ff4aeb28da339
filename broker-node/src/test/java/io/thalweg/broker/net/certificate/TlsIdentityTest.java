package io.thalweg.broker.net.certificate;

import static io.thalweg.broker.net.certificate.TestCertificates.BROKER;
import static io.thalweg.broker.net.certificate.TestCertificates.OTHERS;
import static io.thalweg.broker.net.certificate.TestCertificates.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.net.certificate.CertificateCheck.Role;
import io.thalweg.broker.net.certificate.CertificateRequest.Usage;
import io.thalweg.stream.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which changes of the files are taken. */
final class TlsIdentityTest {
    private final IssuedCertificate first = OURS.issue(BROKER);
    private TestCertificates files;
    private TlsIdentity identity;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        files = new TestCertificates(folder).write(first, OURS);
        identity = files.identity(Role.BROKER);
    }

    @Test
    void shouldTakeARenewalWithTheSameKeyOnceTheFilesAreSteady() throws IOException {
        IssuedCertificate renewed = OURS.issue(BROKER, first.keyPair());
        files.write(renewed, OURS);

        identity.poll(Instant.now());
        assertThat(identity.material().chain()).isEqualTo(first.chain());
        identity.poll(Instant.now());
        assertThat(identity.material().chain()).isEqualTo(renewed.chain());
    }

    @Test
    void shouldKeepTheOldCertificateUntilTheNewKeyHasComeToo() throws IOException {
        ClientTls client = ClientTls.of(files.files());
        IssuedCertificate renewed = OURS.issue(BROKER);

        Files.writeString(files.certificate(), renewed.certificatePem());
        assertKept("does not belong");
        assertThat(client.material().chain()).isEqualTo(first.chain());

        Files.writeString(files.key(), renewed.keyPem());
        TestCertificates.reload(identity);
        assertThat(identity.reloadFailure()).isNull();
        assertThat(identity.material().chain()).isEqualTo(renewed.chain());
        assertThat(client.material().chain()).isEqualTo(renewed.chain());
    }

    @Test
    void shouldRefuseWhatWouldCutTheBrokerOff() throws IOException {
        files.trust(OTHERS);
        assertKept("not accepted by the trusted CAs");

        files.write(OURS.issue(CertificateRequest.of("b", List.of("renamed"), Usage.SERVER_AND_CLIENT)), OURS);
        assertKept("other brokers would reject");

        Files.delete(files.authorities());
        assertKept("does not exist");
    }

    @Test
    void shouldRehearseAWholeHandshake() {
        assertThat(HandshakeRehearsal.run(identity)).isTrue();
    }

    private void assertKept(String why) {
        TestCertificates.reload(identity);
        assertThat(identity.reloadFailure()).contains(why);
        assertThat(identity.material()).isEqualTo(TestCertificates.material(first));
    }
}
