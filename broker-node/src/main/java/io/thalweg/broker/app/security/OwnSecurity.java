package io.thalweg.broker.app.security;

import io.thalweg.broker.config.SecuritySettings;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.TlsSettings;
import io.thalweg.broker.net.certificate.Expiry;
import io.thalweg.proto.v1.BrokerSecurityInfo;
import io.thalweg.proto.v1.CertificateExpiry;
import io.thalweg.proto.v1.TlsMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What this broker says of its own security, for {@code access status} and {@code cluster health}. Pure. */
public final class OwnSecurity {

    private OwnSecurity() {}

    /** From its settings and the certificates that it uses now. */
    public static BrokerSecurityInfo of(ServerSettings settings, List<Expiry> certificates) {
        SecuritySettings security = settings.security();
        BrokerSecurityInfo.Builder info = BrokerSecurityInfo.newBuilder()
                .setTlsMode(mode(security.tls()))
                .setAdminSecret(security.adminSecretFile() != null)
                .setExposed(!settings.listeners().isLoopbackOnly() && !security.insecure());
        for (Expiry expiry : certificates) {
            info.addCertificates(CertificateExpiry.newBuilder()
                    .setSetting(expiry.setting())
                    .setValidFromMillis(expiry.begin().toEpochMilli())
                    .setExpiresMillis(expiry.end().toEpochMilli()));
        }
        return info.build();
    }

    private static TlsMode mode(@Nullable TlsSettings tls) {
        if (tls == null) {
            return TlsMode.TLS_MODE_OFF;
        }
        return switch (tls.mode()) {
            case OPTIONAL -> TlsMode.TLS_MODE_OPTIONAL;
            case PREFERRED -> TlsMode.TLS_MODE_PREFERRED;
            case REQUIRED -> TlsMode.TLS_MODE_REQUIRED;
        };
    }
}
