package io.thalweg.broker.net.certificate;

import static io.thalweg.broker.net.certificate.TestCertificates.BROKER;
import static io.thalweg.broker.net.certificate.TestCertificates.HOST;
import static io.thalweg.broker.net.certificate.TestCertificates.OTHERS;
import static io.thalweg.broker.net.certificate.TestCertificates.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.net.certificate.CertificateCheck.Role;
import io.thalweg.broker.net.certificate.CertificateRequest.Usage;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CertificateCheckTest {
    private static String problems(IssuedCertificate own, Role role, String... hosts) {
        return CertificateCheck.problems(TestCertificates.material(own), role, List.of(hosts), Instant.now()).stream()
                .map(problem -> problem.why() + " " + problem.remedy())
                .collect(Collectors.joining());
    }

    private static IssuedCertificate issue(Usage usage, String... names) {
        return OURS.issue(CertificateRequest.of("some, one", List.of(names), usage));
    }

    @Test
    void shouldAcceptAChainOnlyWithItsIntermediateCertificate() {
        IssuedCertificate own = new LocalAuthority(issue(Usage.AUTHORITY)).issue(BROKER);

        assertThat(problems(own, Role.BROKER, HOST)).isEmpty();
        assertThat(problems(new IssuedCertificate(List.of(own.certificate()), own.key()), Role.BROKER))
                .contains("append the intermediate");
    }

    @Test
    void shouldAcceptAPublicCertificateOnlyTowardsClients() {
        IssuedCertificate own = OTHERS.issue(CertificateRequest.of("shop", List.of("shop.example"), Usage.SERVER));

        assertThat(problems(own, Role.SERVER, "shop.example")).isEmpty();
        assertThat(problems(own, Role.BROKER)).contains("not valid for client use", "peer.tls.*");
    }

    @Test
    void shouldNameEachFault() throws GeneralSecurityException {
        Instant later = Instant.now().plusSeconds(3_600);
        KeyPairGenerator weak = KeyPairGenerator.getInstance("RSA");
        weak.initialize(1_024);

        assertThat(problems(OURS.issue(BROKER.validFor(Duration.ofSeconds(-5))), Role.BROKER))
                .contains("expired at");
        assertThat(problems(OURS.issue(BROKER.valid(later, later)), Role.BROKER))
                .contains("not valid before");
        assertThat(problems(OURS.issue(BROKER, weak.generateKeyPair()), Role.BROKER))
                .contains("2048 bits");
        assertThat(problems(OURS.issue(BROKER), Role.BROKER, "192.0.2.1")).contains("IP:192.0.2.1");
        assertThat(problems(OTHERS.issue(BROKER), Role.BROKER)).contains("Add its issuer CN=others");
        assertThat(problems(issue(Usage.CLIENT, "a"), Role.SERVER)).contains("serverAuth");
        assertThat(problems(issue(Usage.SERVER_AND_CLIENT, HOST), Role.BROKER)).contains("one name in common");
    }

    @ParameterizedTest
    @CsvSource({
        "A.example, a.EXAMPLE., true",
        "*.pods, a.pods, true",
        "*.pods, a.b.pods, false",
        "*.pods, pods, false",
        "::1, 0:0:0:0:0:0:0:1, true",
        "localhost, 127.0.0.1, false"
    })
    void shouldMatchHostsAsClientsDo(String name, String host, boolean covered) {
        assertThat(CertificateNames.of(issue(Usage.SERVER, name).certificate()).covers(host))
                .isEqualTo(covered);
    }

    @ParameterizedTest
    @CsvSource({
        "a all, b all, SERVER_AND_CLIENT, true",
        "a spiffe://x/y, spiffe://x/y, SERVER_AND_CLIENT, true",
        "localhost, localhost, SERVER_AND_CLIENT, true",
        "a all, all, CLIENT, false",
        "a all, all, SERVER, false",
        "*.pods, b.pods, SERVER_AND_CLIENT, false",
        "a localhost 127.0.0.1, localhost 127.0.0.1, SERVER_AND_CLIENT, false"
    })
    void shouldKnowABrokerByBothUsesAndASharedName(String own, String other, Usage usage, boolean broker) {
        X509Certificate mine = issue(Usage.SERVER_AND_CLIENT, own.split(" ")).certificate();

        assertThat(BrokerCertificates.isBroker(
                        mine, issue(usage, other.split(" ")).certificate()))
                .isEqualTo(broker);
    }

    @ParameterizedTest
    @CsvSource({"365, 30 14 7 6 5 4 3 2 1", "7, 2 1"})
    void shouldWarnInStepsAndOnlyInTheLastQuarterOfALife(int days, String steps) {
        Expiry expiry = new Expiry("tls.certificate", "CN=a", Instant.EPOCH, Instant.EPOCH.plus(Duration.ofDays(days)));

        Stream<String> warnings = Stream.iterate(expiry.begin(), expiry.end()::isAfter, now -> now.plusSeconds(3_600))
                .flatMap(now -> Stream.ofNullable(expiry.warning(now)))
                .distinct();

        assertThat(warnings.map(text -> text.replaceAll(".*within ([0-9]+).*", "$1")))
                .containsExactly(steps.split(" "));
        assertThat(expiry.warning(expiry.end().plus(Duration.ofDays(2)))).contains("expired 2 day");
    }
}
