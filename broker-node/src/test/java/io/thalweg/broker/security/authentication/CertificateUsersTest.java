package io.thalweg.broker.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.metadata.image.AccessImage;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CertificateUsersTest {

    private static final LocalAuthority AUTHORITY = LocalAuthority.create("tests");

    private static X509Certificate certificate(String subject, String... names) {
        return AUTHORITY
                .issue(new CertificateRequest(
                        subject,
                        List.of(names),
                        CertificateRequest.Usage.CLIENT,
                        Instant.EPOCH,
                        Instant.ofEpochSecond(60)))
                .certificate();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CN  | CN=alice,O=Shop     | a.test                      | alice
            CN  | CN=a\\,CN\\=b       | a.test                      | a,CN=b
            CN  | O=x\\,CN\\=alice    | a.test                      | ''
            CN  | CN=alice,CN=bob     | a.test                      | ''
            CN  | CN=alice+CN=bob     | a.test                      | ''
            CN  | CN=admin            | a.test                      | ''
            DN  | CN=alice, O=Shop    | a.test                      | CN=alice,O=Shop
            URI | CN=alice            | a.test spiffe://shop/orders | spiffe://shop/orders
            URI | CN=alice            | a.test                      | ''
            URI | CN=alice            | spiffe://a/b spiffe://a/c   | ''
            """)
    void shouldNameAUserByExactlyOnePart(CertificatePart part, String subject, String names, String user) {
        Credential credential =
                new CertificateUsers(part, any -> false).read(certificate(subject, names.split(" ", -1)));

        assertThat(credential.judge(AccessImage.EMPTY, 0).principal().name()).isEqualTo(user);
    }

    @Test
    void shouldFollowTheUsersEntryAndEndWithTheCertificate() {
        Credential alice = new CertificateUsers(CertificatePart.CN, any -> false).read(certificate("CN=alice"));

        assertThat(alice.judge(
                                AccessImage.EMPTY
                                        .edit()
                                        .put(TestUsers.ALICE_SUPER)
                                        .image(1),
                                0)
                        .principal()
                        .superUser())
                .isTrue();
        assertThat(alice.judge(
                                AccessImage.EMPTY
                                        .edit()
                                        .put(TestUsers.ALICE_DISABLED)
                                        .image(1),
                                0)
                        .isAccepted())
                .isFalse();
        assertThat(alice.judge(AccessImage.EMPTY, 60_000).outcome()).isEqualTo(Verdict.Outcome.EXPIRED);
    }
}
