package io.thalweg.client.internal.rpc.security;

import io.grpc.Status;
import io.netty.handler.ssl.NotSslRecordException;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.retry.ConnectionFault;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Why client and broker do not agree on TLS. Only what proves that no call got through counts: a connection that
 * closes or stalls, also within the handshake, may be a broker that restarts.
 */
public enum TlsFailure {
    TLS_REQUIRED(
            "the broker requires TLS, but this client uses plaintext",
            "enable TLS, with the CA that signed the brokers' certificates"),
    TLS_NOT_OFFERED(
            "this client uses TLS, but the broker responds in plaintext",
            "give the broker a certificate, or connect without TLS"),
    UNKNOWN_AUTHORITY(
            "the broker's certificate is not signed by a CA that this client trusts",
            "give the client the cluster's CA file"),
    WRONG_NAME(
            "the broker's certificate does not match the host name",
            "connect with a name in the certificate, or issue a certificate for this name"),
    EXPIRED("the broker's certificate has expired or is not valid yet", "renew it, or correct the system clocks"),
    CERTIFICATE_REFUSED(
            "the broker rejected the client certificate, or requires one",
            "check that this is its client port, and that the certificate is valid, for client use and signed by its tls.ca"),
    UNSUPPORTED_KEY(
            "the broker does not support the type, curve or size of the key in this client's certificate",
            "use an ECDSA P-256 or P-384 key, or an RSA key with at least 2048 bits"),
    CREDENTIAL_NEEDS_TLS("credentials are not sent in plaintext to a non-loopback address", "enable TLS"),
    HANDSHAKE(
            "the TLS handshake failed",
            "check that the address is the client port of a broker, with TLS 1.3 and a certificate for server use");

    private static final int MOST_CAUSES = 20;

    private final String what;
    private final String remedy;

    TlsFailure(String what, String remedy) {
        this.what = what;
        this.remedy = remedy;
    }

    BrokerError error(String detail) {
        return new BrokerError(
                ErrorReason.TLS_FAILED,
                what + (detail.isEmpty() ? "" : " (" + detail + ")") + ": " + remedy,
                Map.of("cause", name().toLowerCase(Locale.ROOT)));
    }

    /** What a status of the transport says about TLS, or null if nothing. */
    public static @Nullable BrokerError in(Status status) {
        List<Throwable> causes = Stream.iterate(status.getCause(), Objects::nonNull, Throwable::getCause)
                .limit(MOST_CAUSES)
                .toList();
        if (causes.isEmpty()) {
            return null;
        }
        String detail = String.valueOf(causes.get(causes.size() - 1).getMessage());
        // The JDK and BoringSSL name alerts in their messages only: "bad_certificate", "SSLV3_ALERT_BAD_CERTIFICATE".
        String text = causes.toString().toLowerCase(Locale.ROOT);
        if (text.contains("first 5 bytes: 1503")) {
            return TLS_REQUIRED.error(""); // A TLS alert came where HTTP/2 begins.
        }
        if (has(causes, CertificateException.class)) {
            TlsFailure failure = ofCertificate(causes, text);
            return failure.error(failure == UNKNOWN_AUTHORITY ? "" : detail);
        }
        if (!has(causes, SSLException.class) && !has(causes, ClosedChannelException.class)) {
            return null;
        }
        if (has(causes, NotSslRecordException.class)) {
            return TLS_NOT_OFFERED.error("");
        }
        if (mentions(text, "no_common_signature_algorithms", "no supported certificateverify signature")) {
            return UNSUPPORTED_KEY.error(detail);
        }
        if (text.contains("alert") && mentions(text, "certificate", "unknown_ca")) {
            return CERTIFICATE_REFUSED.error(detail);
        }
        return mentions(
                        text,
                        "protocol_version",
                        "handshake_failure",
                        "no_application_protocol",
                        "unrecognized_name",
                        "insufficient_security",
                        "illegal_parameter",
                        "decrypt_error",
                        "access_denied",
                        "unsupported_protocol")
                ? HANDSHAKE.error(detail)
                : ConnectionFault.CLOSED.error(
                        ErrorReason.CONNECTION_LOST, "the connection ended (" + causes.get(0) + ")");
    }

    private static TlsFailure ofCertificate(List<Throwable> causes, String text) {
        if (has(causes, CertificateExpiredException.class) || has(causes, CertificateNotYetValidException.class)) {
            return EXPIRED;
        }
        if (has(causes, CertPathBuilderException.class) || has(causes, CertPathValidatorException.class)) {
            return UNKNOWN_AUTHORITY;
        }
        return mentions(text, "subject alternative", "no name matching") ? WRONG_NAME : HANDSHAKE;
    }

    private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
        return causes.stream().anyMatch(type::isInstance);
    }

    private static boolean mentions(String text, String... words) {
        return Stream.of(words).anyMatch(text::contains);
    }
}
