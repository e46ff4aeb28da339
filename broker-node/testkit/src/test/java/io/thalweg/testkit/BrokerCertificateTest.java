package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.FatalException;
import io.thalweg.client.api.security.Tls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The client says what is wrong with a broker's certificate, long before its connect timeout. */
@Timeout(30)
final class BrokerCertificateTest {

    private static final LocalAuthority TRUSTED = LocalAuthority.create("trusted");
    private static final CertificateRequest GOOD = CertificateRequest.broker(List.of("127.0.0.1"));

    static Stream<Arguments> mistakes() {
        Instant now = Instant.now();
        return Stream.of(
                Arguments.of("unknown_authority", LocalAuthority.create("other").issue(GOOD), "TLSv1.3"),
                Arguments.of(
                        "unknown_authority", LocalAuthority.create("trusted").issue(GOOD), "TLSv1.3"),
                Arguments.of("wrong_name", TRUSTED.issue(CertificateRequest.broker(List.of("localhost"))), "TLSv1.3"),
                Arguments.of(
                        "expired", TRUSTED.issue(GOOD.valid(now.minusSeconds(20), now.minusSeconds(10))), "TLSv1.3"),
                Arguments.of("handshake", TRUSTED.issue(CertificateRequest.client("alice")), "TLSv1.3"),
                Arguments.of("handshake", TRUSTED.issue(GOOD), "TLSv1.2"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void shouldNameTheCause(String cause, IssuedCertificate shown, String protocol, @TempDir Path folder)
            throws Exception {
        Tls tls = Tls.trusting(Files.writeString(folder.resolve("ca.crt"), TRUSTED.certificatePem()));
        try (HandshakeServer server = new HandshakeServer(shown, protocol)) {
            ThalwegClientBuilder client =
                    ThalwegClient.builder().bootstrap(server.address()).tls(tls).connectTimeout(Duration.ofMinutes(1));

            assertThatThrownBy(client::connect)
                    .hasMessageContaining(server.address())
                    .isInstanceOfSatisfying(
                            FatalException.class,
                            e -> assertThat(e.details()).as("%s", e).containsEntry("cause", cause));
        }
    }

    @Test
    void shouldNameATlsServerThatDoesNotSpeakHttp2(@TempDir Path folder) throws Exception {
        Tls tls = Tls.trusting(Files.writeString(folder.resolve("ca.crt"), TRUSTED.certificatePem()));
        try (HandshakeServer server = new HandshakeServer(TRUSTED.issue(GOOD), "TLSv1.3")) {
            ThalwegClientBuilder client =
                    ThalwegClient.builder().bootstrap(server.address()).tls(tls).connectTimeout(Duration.ofMillis(500));

            // On a busy machine, the timeout can expire before the first handshake ends.
            Awaitility.await()
                    .atMost(Duration.ofSeconds(25))
                    .untilAsserted(() -> assertThatThrownBy(client::connect)
                            .hasMessageContaining("not the client port")
                            .hasMessageContaining("not HTTP/2"));
        }
    }
}
