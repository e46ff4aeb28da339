package io.thalweg.broker.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.proto.v1.BrokerSecurityInfo;
import io.thalweg.proto.v1.CertificateExpiry;
import io.thalweg.proto.v1.ReportReplicasResponse;
import io.thalweg.proto.v1.TlsMode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SecurityFindingsTest {

    private static final long DAY = TimeUnit.DAYS.toMillis(1);
    private static final BrokerSecurityInfo EXPOSED =
            BrokerSecurityInfo.newBuilder().setBrokerId(2).setExposed(true).build();

    @Test
    void shouldWarnOfTheExposedBrokersThatAnswer() {
        SecurityCensus census = new SecurityCensus(
                new BrokerId(1),
                () -> EXPOSED,
                (peer, request) -> peer.host().equals("b2") && request.getSecurity()
                        ? CompletableFuture.completedFuture(ReportReplicasResponse.newBuilder()
                                .setSecurity(EXPOSED)
                                .build())
                        : CompletableFuture.failedFuture(new IllegalStateException("unreachable")));

        List<BrokerSecurityInfo> brokers = census.take(new LaggingMetadata(3, FeatureLevel.SUPPORTED).image())
                .join();
        SecurityFindings findings = SecurityFindings.of(brokers, AccessMode.OPEN, 0);

        assertThat(brokers).map(BrokerSecurityInfo::getBrokerId).containsExactly(1, 2, 3);
        assertThat(findings.problems()).isEmpty();
        assertThat(findings.warnings())
                .singleElement()
                .asString()
                .contains("brokers 1, 2 can", "admin.secret.file", "insecure = true");
    }

    @Test
    void shouldWarnOfSecuredBrokersUntilRulesAreEnforced() {
        var brokers = List.of(EXPOSED.toBuilder()
                .setTlsMode(TlsMode.TLS_MODE_REQUIRED)
                .setAdminSecret(true)
                .build());

        assertThat(SecurityFindings.of(brokers, AccessMode.OBSERVE, 0).warnings())
                .singleElement()
                .asString()
                .contains("; run `thalweg access enforce`");
        assertThat(SecurityFindings.of(brokers, AccessMode.ENFORCE, 0).warnings())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "tls.certificate, 365, 8, 0, 0",
        "tls.certificate, 365, 6, 1, 0",
        "tls.certificate, 7, 5, 0, 0",
        "tls.certificate, 7, 1, 1, 0",
        "tls.certificate, 7, -1, 0, 1",
        "tls.authorities, 365, -1, 1, 0"
    })
    void shouldTellOfCertificatesThatAreLate(String setting, int lifeDays, int daysLeft, int warnings, int problems) {
        var broker = BrokerSecurityInfo.newBuilder()
                .addCertificates(
                        CertificateExpiry.newBuilder().setSetting(setting).setExpiresMillis(lifeDays * DAY))
                .build();

        SecurityFindings findings = SecurityFindings.of(List.of(broker), AccessMode.OPEN, (lifeDays - daysLeft) * DAY);

        assertThat(findings.warnings()).hasSize(warnings);
        assertThat(findings.problems()).hasSize(problems);
    }
}
