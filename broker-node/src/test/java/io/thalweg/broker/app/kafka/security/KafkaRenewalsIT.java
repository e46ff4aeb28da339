package io.thalweg.broker.app.kafka.security;

import static io.thalweg.broker.app.TestCluster.soon;
import static io.thalweg.broker.net.certificate.TestCertificates.BROKER;
import static io.thalweg.broker.net.certificate.TestCertificates.OTHERS;
import static io.thalweg.broker.net.certificate.TestCertificates.OURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.app.kafka.KafkaCluster;
import io.thalweg.broker.app.kafka.RawKafka;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.broker.net.certificate.TestCertificates;
import io.thalweg.broker.net.certificate.TlsProbe;
import io.thalweg.broker.security.authentication.jwt.TestIssuer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What takes time on the Kafka port: new certificates, and credentials that run out. */
@Timeout(180)
final class KafkaRenewalsIT {

    private static void assertServed(RawKafka raw) {
        assertThat(raw.ask(new MetadataRequestData(), 12, MetadataResponseData.class)
                        .clusterId())
                .isNotNull();
    }

    @Test
    void shouldTakePlaintextBesideTlsAndFollowTheFiles(@TempDir Path folder) throws Exception {
        TestCertificates files = new TestCertificates(folder.resolve("tls")).write(OURS.issue(BROKER), OURS, OTHERS);
        Map<String, String> settings = Map.of(
                "tls.mode", "optional",
                "tls.certificate", files.certificate().toString(),
                "tls.key", files.key().toString(),
                "tls.authorities", files.authorities().toString());
        TlsProbe ofOthers = new TlsProbe(OTHERS.issue(CertificateRequest.client("guest")), "TLSv1.2");
        IssuedCertificate renewed = OURS.issue(BROKER);
        try (KafkaCluster cluster = KafkaCluster.start(folder, 1, id -> settings);
                RawKafka guest = new RawKafka(ofOthers.connect(cluster.port(1)));
                RawKafka plaintext = cluster.raw(1)) {
            assertServed(guest);
            assertServed(plaintext);

            files.write(renewed, OURS);

            assertThat(guest.awaitEnd()).isEmpty();
            assertServed(plaintext);
            soon(() -> {
                try (SSLSocket socket = new TlsProbe(null).connect(cluster.port(1))) {
                    assertThat(socket.getSession().getPeerCertificates()[0]).isEqualTo(renewed.certificate());
                }
            });
        }
    }

    @Test
    void shouldLetKafkasClientLogInAgainBeforeItsCredentialExpires(@TempDir Path folder) throws Exception {
        try (SecuredKafka kafka = new SecuredKafka(folder)) {
            String token = TestIssuer.FIRST.token(Instant.now().getEpochSecond() + 50);
            try (Admin client = kafka.cluster.admin(SecuredKafka.bearer(token));
                    RawKafka idle = kafka.rawWith(token)) {
                soon(() -> {
                    client.describeCluster().nodes().get();
                    assertThat(client.metrics()).anySatisfy((name, metric) -> {
                        assertThat(name.name()).isEqualTo("successful-reauthentication-total");
                        assertThat((Double) metric.metricValue()).isPositive();
                    });
                });

                assertThat(idle.awaitEnd()).isEmpty();
            }
        }
    }
}
